/**
 * The audience's side of a poll: reads the question, answers it, and increments the shared counter. An answer is a
 * persistent znode that only its author can change and only the speaker's pages can read.
 */

import { bytesToHex } from '@noble/hashes/utils.js';
import { Op, type ZooKeeper } from '../../client/zooKeeper.ts';
import type { Clock } from '../../core/ports/clock.ts';
import { deriveSecret } from '../membership/invites/derive.ts';
import { generateDigest } from '../../core/tree/passwordDigest.ts';
import { CreateMode } from '../../core/wire/createModes.ts';
import { type ACL, Perms } from '../../core/wire/dataRecords.ts';
import { ErrorCode, KeeperError } from '../../core/wire/errorCodes.ts';
import { EventType } from '../../core/wire/watchTypes.ts';
import { COUNTER_PATH, DEMO_PATH, QUESTION_PATH, STEP } from '../../events/recording/index.ts';
import { DEMO_READ_INTERVAL_MS } from '../demo/layout.ts';
import { NodeFollower } from './nodeFollower.ts';
import { answersPath, type PollQuestion, readQuestion, RECEIPT_SUFFIX } from './question.ts';

/** Minimum time between reads of the counter. Otherwise 200 people would each read every tap. */
const COUNTER_INTERVAL_MS = 1_000;

/** The answer that this device has stored. */
export interface GivenAnswer {
  readonly question: string;
  readonly option: number;
}

export class Answerer {
  /** The total number of taps, or null until a speaker's page has created the counter. */
  count: number | null = null;
  given: GivenAnswer | null;
  readonly #zk: ZooKeeper;
  readonly #secret: Uint8Array;
  readonly #changed: () => void;
  readonly #followers: readonly NodeFollower[];
  #isWriting = false;
  #question: PollQuestion | null = null;
  #questionZxid = 0n;
  /** When the demo last moved on to another suggestion. */
  #stepZxid = 0n;

  /**
   * `secret` must be random and stable across reloads, so that each device has only one answer. `given` is the device's
   * previous answer. `changed` is called whenever a public field changes.
   */
  constructor(
    zk: ZooKeeper,
    clock: Clock,
    secret: Uint8Array,
    given: GivenAnswer | null,
    changed: () => void,
  ) {
    this.#zk = zk;
    this.#secret = secret;
    this.given = given;
    this.#changed = changed;
    this.#followers = [
      new NodeFollower(zk, clock, QUESTION_PATH, 0, (node) => {
        this.#question = node === null ? null : readQuestion(node.text);
        this.#questionZxid = node?.mzxid ?? 0n;
        this.#changed();
        void this.#write();
      }),
      new NodeFollower(zk, clock, COUNTER_PATH, COUNTER_INTERVAL_MS, (node) => {
        this.count = node?.version ?? null;
        this.#changed();
      }),
      new NodeFollower(zk, clock, DEMO_PATH + STEP, DEMO_READ_INTERVAL_MS, (node) => {
        this.#stepZxid = node?.mzxid ?? this.#stepZxid;
        this.#changed();
      }),
    ];
  }

  /** Null until a question is asked, once it is cleared, and from the first suggestion after its verdict. */
  get question(): PollQuestion | null {
    return this.#question?.outcome && this.#questionZxid < this.#stepZxid ? null : this.#question;
  }

  /** The option chosen on this device, or null. */
  get chosen(): number | null {
    return this.given !== null && this.given.question === this.question?.id
      ? this.given.option
      : null;
  }

  answer(option: number): void {
    if (this.question === null || this.question.outcome !== null) return;
    this.adopt({ question: this.question.id, option });
  }

  /** Takes over an answer, such as one that another tab of this browser has given. */
  adopt(given: GivenAnswer | null): void {
    this.given = given;
    this.#changed();
    void this.#write();
  }

  /** Increments the shared counter. Rejects if the write fails. */
  async tap(): Promise<void> {
    const { version } = await this.#zk.setData(COUNTER_PATH, '');
    this.count = Math.max(this.count ?? 0, version);
    this.#changed();
  }

  stop(): void {
    for (const follower of this.#followers) follower.stop();
  }

  /** Writes the answer until the servers have the latest one. */
  async #write(): Promise<void> {
    if (this.#isWriting) return;
    this.#isWriting = true;
    let finished: GivenAnswer | null = null;
    while (finished !== this.given) {
      const { question, chosen, given } = this;
      if (question === null || chosen === null || question.outcome !== null) break;
      const result = await this.#put(question, String(chosen));
      if (result !== 'retry') finished = given;
    }
    this.#isWriting = false;
  }

  async #put(question: PollQuestion, text: string): Promise<WriteResult> {
    const name = bytesToHex(deriveSecret(this.#secret, `answer ${question.id}`, 16));
    const credential = `${name}:${bytesToHex(deriveSecret(this.#secret, `sign ${question.id}`, 16))}`;
    const path = `${answersPath(question)}/${name}`;
    const acl = answerAcl(generateDigest(credential), question.reader);
    try {
      await this.#zk.addAuth('digest', credential);
      const stored = await this.#read(path);
      if (stored === null) {
        const receipt = Op.create(path + RECEIPT_SUFFIX, '', { mode: CreateMode.EPHEMERAL, acl });
        const created = this.#zk.multi([receipt, Op.create(path, text, { acl })]);
        // Another tab of this browser may have been faster.
        if (await succeeds(created, ErrorCode.NodeExists)) return 'written';
      }
      if (stored !== text) await this.#zk.setData(path, text);
      return 'written';
    } catch (error) {
      if (!(error instanceof KeeperError)) throw error;
      return error.code === ErrorCode.ConnectionLoss ? this.#whenConnected() : 'abandoned';
    }
  }

  /** Null if this device has no answer yet. A refused write would tell that too, but appear in every log. */
  async #read(path: string): Promise<string | null> {
    const stat = await this.#zk.exists(path);
    if (stat === null) return null;
    if (stat.ephemeralOwner !== 0n) {
      // A room's disks can hold an answer in the earlier format, which ends with its session.
      const left = await this.#zk.exists(path, ({ type }) => {
        if (type === EventType.NodeDeleted) void this.#write();
      });
      if (left === null) return null;
    }
    const { data } = await this.#zk.getData(path);
    return new TextDecoder().decode(data ?? new Uint8Array());
  }

  #whenConnected(): Promise<WriteResult> {
    return this.#zk.connected().then(
      () => 'retry',
      () => 'abandoned',
    );
  }
}

/** `abandoned` means that the question or the session is gone. A new session gets a new `Answerer`. */
type WriteResult = 'written' | 'retry' | 'abandoned';

/** Resolves to false if the promise rejects with `code`. Other errors are rethrown. */
const succeeds = (promise: Promise<unknown>, code: number): Promise<boolean> =>
  promise.then(
    () => true,
    (error: unknown) => {
      if (error instanceof KeeperError && error.code === code) return false;
      throw error;
    },
  );

/** The author can read and change the answer, and the speaker's pages can read it. Nobody else has access. */
const answerAcl = (own: string, reader: string): readonly ACL[] => [
  { perms: Perms.READ | Perms.WRITE, id: { scheme: 'digest', id: own } },
  { perms: Perms.READ, id: { scheme: 'digest', id: reader } },
];
