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
import { COUNTER_PATH, DEMO_PATH, QUESTION_PATH, STEP } from '../../events/recording/index.ts';
import { DEMO_READ_INTERVAL_MS } from '../demo/layout.ts';
import { NodeFollower } from './nodeFollower.ts';
import {
  answersPath,
  MAX_CHILD_COUNT,
  type PollQuestion,
  readQuestion,
  RECEIPT_SUFFIX,
} from './question.ts';

/** Minimum time between reads of the counter. Otherwise 200 people would each read every tap. */
const COUNTER_INTERVAL_MS = 1_000;

/** The option that was chosen last on this device. */
export interface GivenAnswer {
  readonly question: string;
  readonly option: number;
  /** The servers have acknowledged the answer, so it counts. */
  readonly isStored?: boolean | undefined;
}

/**
 * `unconfirmed`: no server has acknowledged the answer yet. `full` and `refused`: the leader has
 * not accepted the answer.
 */
export type AnswerState = 'unconfirmed' | 'stored' | 'full' | 'refused';

export interface OwnAnswer {
  readonly option: number;
  readonly state: AnswerState;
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
  #questionVersion = -1;
  /** Why the leader has rejected the answer in `given`, or null if it has not. */
  #refusal: 'full' | 'refused' | null = null;
  /**
   * The zxid at which the demo last moved to its next step. A finished poll that is older than this
   * is hidden.
   */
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
        this.#questionVersion = node?.version ?? -1;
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

  /**
   * Null until a question is asked, and after it is cleared. Also null once the poll has finished
   * and the demo has moved to its next step.
   */
  get question(): PollQuestion | null {
    return this.#question?.outcome && this.#questionZxid < this.#stepZxid ? null : this.#question;
  }

  /** This device's answer to the question, or null. */
  get own(): OwnAnswer | null {
    const { given } = this;
    if (given === null || given.question !== this.question?.id) return null;
    const state = given.isStored === true ? 'stored' : (this.#refusal ?? 'unconfirmed');
    return { option: given.option, state };
  }

  answer(option: number): void {
    if (!isOpen(this.question)) return;
    this.adopt({ question: this.question.id, option });
  }

  /** Takes over an answer, such as one that another tab of this browser has given. */
  adopt(given: GivenAnswer | null): void {
    this.given = given;
    this.#refusal = null;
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
    let finishedZxid = 0n;
    while (finished !== this.given || finishedZxid !== this.#questionZxid) {
      const { question, given } = this;
      const zxid = this.#questionZxid;
      if (!isOpen(question) || given?.question !== question.id) break;
      const result = await this.#put(question, this.#questionVersion, String(given.option));
      if (result === 'retry' || given !== this.given) continue;
      if (result !== 'abandoned') this.#conclude(given, result);
      [finished, finishedZxid] = [this.given, zxid];
    }
    this.#isWriting = false;
  }

  #conclude(given: GivenAnswer, state: Exclude<AnswerState, 'unconfirmed'>): void {
    const isStored = state === 'stored';
    this.#refusal = isStored ? null : state;
    if (isStored !== (given.isStored === true)) this.given = { ...given, isStored };
    this.#changed();
  }

  /**
   * Stores the answer. Each write checks the question's `version`, so that no answer is
   * acknowledged after the final count has started.
   */
  async #put(question: PollQuestion, version: number, text: string): Promise<WriteResult> {
    const name = bytesToHex(deriveSecret(this.#secret, `answer ${question.id}`, 16));
    const credential = `${name}:${bytesToHex(deriveSecret(this.#secret, `sign ${question.id}`, 16))}`;
    const path = `${answersPath(question)}/${name}`;
    const acl = answerAcl(generateDigest(credential), question.reader);
    const check = Op.check(QUESTION_PATH, version);
    try {
      await this.#zk.addAuth('digest', credential);
      const stored = await this.#read(path);
      if (stored === null) {
        if (await this.#isFull(question)) return 'full';
        const receipt = Op.create(path + RECEIPT_SUFFIX, '', { mode: CreateMode.EPHEMERAL, acl });
        const created = this.#zk.multi([check, receipt, Op.create(path, text, { acl })]);
        // Another tab of this browser may have created the answer first.
        if (await succeeds(created, ErrorCode.NodeExists)) return 'stored';
      }
      if (stored !== text) await this.#zk.multi([check, Op.setData(path, text)]);
      return 'stored';
    } catch (error) {
      if (!(error instanceof KeeperError)) throw error;
      if (error.code === ErrorCode.ConnectionLoss) return this.#whenConnected();
      return error.code === ErrorCode.NoAuth ? 'refused' : 'abandoned';
    }
  }

  /**
   * Reads this device's answer, or returns null if it has none. A failed write would reveal the
   * same, but would appear in every server's log.
   */
  async #read(path: string): Promise<string | null> {
    // This server may lack an earlier write whose reply was lost.
    await this.#zk.sync(path);
    if ((await this.#zk.exists(path)) === null) return null;
    const { data } = await this.#zk.getData(path);
    return new TextDecoder().decode(data ?? new Uint8Array());
  }

  /**
   * Whether the poll has no room for another answer. Each answer takes two znodes: the answer
   * itself and its receipt.
   */
  async #isFull(question: PollQuestion): Promise<boolean> {
    const parent = await this.#zk.exists(answersPath(question));
    return (parent?.numChildren ?? 0) + 2 > MAX_CHILD_COUNT;
  }

  #whenConnected(): Promise<WriteResult> {
    return this.#zk.connected().then(
      () => 'retry',
      () => 'abandoned',
    );
  }
}

/** `abandoned` means that the question has changed, or the session is gone. A new session gets a new `Answerer`. */
type WriteResult = Exclude<AnswerState, 'unconfirmed'> | 'retry' | 'abandoned';

const isOpen = (question: PollQuestion | null): question is PollQuestion =>
  question?.outcome === null && question.closing === null;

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
