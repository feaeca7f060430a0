/**
 * The speaker's side of a poll: asks a question, counts the answers, and publishes the outcome. Every page with a
 * voting link runs an `Asker`, so the results remain available after the tab that asked is closed.
 */

import { bytesToHex } from '@noble/hashes/utils.js';
import { Op, type ZooKeeper } from '../../client/zooKeeper.ts';
import type { Clock, Timer } from '../../core/ports/clock.ts';
import type { Random } from '../../core/ports/random.ts';
import { deriveSecret } from '../membership/invites/derive.ts';
import type { RoomSecret } from '../membership/invites/roomLink.ts';
import { newId } from '../membership/signalling/signalling.ts';
import { votingSecret } from '../membership/invites/votingRight.ts';
import { generateDigest } from '../../core/tree/passwordDigest.ts';
import { type ACL, ANYONE_ID, Perms } from '../../core/wire/dataRecords.ts';
import { ErrorCode, hasCode, KeeperError } from '../../core/wire/errorCodes.ts';
import type { MultiOp } from '../../core/wire/multiRecords.ts';
import { NodeFollower } from './nodeFollower.ts';
import {
  ANSWERS_PREFIX,
  AUDIENCE_PATH,
  COUNTER_PATH,
  QUESTION_PATH,
} from '../../events/recording/index.ts';
import { answersPath, type PollQuestion, serializeQuestion, readQuestion } from './question.ts';
import { AnswerTally, ignoreKeeperError } from './tally.ts';

export type QuestionDraft = Pick<PollQuestion, 'text' | 'options' | 'leaderAfter'>;

/** A poll is open, or another page has changed the question since this page last read it. */
export class PollConflictError extends Error {}

/** The other pages settle a question only if the leader's page has not, and one after the other. */
const FALLBACK_DELAY_MS = 2_000;
const FALLBACK_STEP_MS = 250;
const FALLBACK_STEP_COUNT = 16;
const MAX_LEADER_COUNT = 8;

export class Asker {
  /** Null until a question is asked. */
  question: PollQuestion | null = null;
  readonly #zk: ZooKeeper;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #credential: string;
  readonly #reader: string;
  readonly #changed: () => void;
  readonly #authenticated: Promise<void>;
  readonly #follower: NodeFollower;
  readonly #stopListening: () => void;
  #tally: AnswerTally | null = null;
  /** The latest leaders, oldest first. Another election can end before a question is settled. */
  #leaders: readonly { readonly sid: number; readonly epoch: number }[] = [];
  /** How long this page leaves it to others to settle a question about that leader. */
  #delayMs = 0;
  #fallback: Timer | null = null;
  /** The question that this page is settling or has settled. Its znode is read again only afterwards. */
  #settledId: string | null = null;
  /** Of the question's znode, or -1 if it does not exist. */
  #version = -1;
  /** Resolves once that znode has been read. */
  readonly #loaded: Promise<void>;

  /**
   * `secret` comes from the invite link; audience links do not include it. `changed` is called when the view must
   * update.
   */
  constructor(
    zk: ZooKeeper,
    clock: Clock,
    random: Random,
    secret: RoomSecret,
    changed: () => void,
  ) {
    this.#zk = zk;
    this.#clock = clock;
    this.#random = random;
    this.#changed = changed;
    this.#credential = `speaker:${bytesToHex(deriveSecret(votingSecret(secret).seed, 'hall', 16))}`;
    this.#reader = generateDigest(this.#credential);
    this.#authenticated = zk.addAuth('digest', this.#credential);
    this.#stopListening = zk.on('state', (state) => {
      if (state === 'connected') void this.#settleLeaderQuestion();
    });
    let onloaded = (): void => {};
    this.#loaded = new Promise((resolve) => (onloaded = resolve));
    this.#follower = new NodeFollower(zk, clock, QUESTION_PATH, 0, (node) => {
      this.#version = node?.version ?? -1;
      this.#setQuestion(node === null ? null : readQuestion(node.text));
      onloaded();
    });
  }

  /** The number of answers for each option. */
  get counts(): readonly number[] {
    return this.question?.outcome?.counts ?? this.#tally?.counts ?? [];
  }

  /** Creates the shared znodes if they do not exist. */
  async open(): Promise<void> {
    await this.#authenticated;
    await this.#ensure(AUDIENCE_PATH, Perms.READ);
    await this.#ensure(COUNTER_PATH, Perms.READ | Perms.WRITE);
  }

  /** @throws PollConflictError instead of replacing an open poll, or a question that this page has not seen */
  async ask(draft: QuestionDraft): Promise<void> {
    // Unlike `#loaded`, this fails if the session ends.
    await Promise.all([this.#loaded, this.open()]);
    if (this.question?.outcome === null) throw new PollConflictError('Another poll is open.');
    const question: PollQuestion = {
      ...draft,
      id: newId(this.#random),
      reader: this.#reader,
      outcome: null,
    };
    const text = serializeQuestion(question);
    const write =
      this.#version < 0
        ? Op.create(QUESTION_PATH, text, { acl: this.#aclFor(Perms.READ) })
        : Op.setData(QUESTION_PATH, text, this.#version);
    await this.#zk.multi([write, this.#createAnswers(question)]).catch((error: unknown) => {
      if (!hasCode(error, ErrorCode.BadVersion) && !hasCode(error, ErrorCode.NodeExists))
        throw error;
      throw new PollConflictError('Another tab has changed the poll.', { cause: error });
    });
  }

  /** Closes the question. If several pages do so, the first one wins. */
  async settle(right: number | null): Promise<void> {
    // The version must be this question's, because another one may replace it while the answers are read.
    const [question, tally, version] = [this.question, this.#tally, this.#version];
    if (question === null || tally === null) return;
    await tally.read();
    if (version !== this.#version) return;
    const settled = serializeQuestion({ ...question, outcome: { right, counts: tally.counts } });
    await ignoreError(ErrorCode.BadVersion, this.#zk.setData(QUESTION_PATH, settled, version));
    await this.#deleteEndedAnswers().catch(ignoreKeeperError);
  }

  /** Removes the question from every page, unless another has replaced it. */
  async clear(): Promise<void> {
    if (this.question === null) return;
    await ignoreError(ErrorCode.BadVersion, this.#zk.setData(QUESTION_PATH, '', this.#version));
  }

  /** Records a new leader, which may decide an open "who will lead next?" question. `ownSid` is this page's server. */
  ledBy(sid: number, epoch: number, ownSid: number): Promise<void> {
    if (this.#leaders.at(-1)?.epoch !== epoch)
      this.#leaders = [...this.#leaders, { sid, epoch }].slice(-MAX_LEADER_COUNT);
    this.#delayMs =
      sid === ownSid ? 0 : FALLBACK_DELAY_MS + (ownSid % FALLBACK_STEP_COUNT) * FALLBACK_STEP_MS;
    return this.#settleLeaderQuestion();
  }

  stop(): void {
    this.#stopListening();
    this.#fallback?.cancel();
    this.#follower.stop();
    this.#tally?.stop();
  }

  /** Closes a "who will lead next?" question once a new leader is known. */
  async #settleLeaderQuestion(delayMs = this.#delayMs): Promise<void> {
    const { id = null, leaderAfter, outcome } = this.question ?? {};
    if (!leaderAfter || outcome !== null || this.#settledId === id) return;
    const next = this.#leaders.find(({ epoch }) => epoch > leaderAfter.epoch);
    if (next === undefined) return;
    if (delayMs > 0) {
      this.#fallback ??= this.#clock.after(delayMs, () => {
        this.#fallback = null;
        void this.#settleLeaderQuestion(0);
      });
      return;
    }
    this.#settledId = id;
    const right = leaderAfter.sids.indexOf(next.sid);
    try {
      await this.settle(right < 0 ? null : right);
    } catch (error) {
      // Elections drop client connections. This is retried after reconnecting.
      this.#settledId = null;
      if (!(error instanceof KeeperError)) throw error;
    }
  }

  #setQuestion(question: PollQuestion | null): void {
    const isSame = question?.id === this.question?.id;
    this.question = question;
    if (!isSame || question?.outcome !== null) {
      this.#tally?.stop();
      this.#tally = null;
    }
    if (question !== null && question.outcome === null && this.#tally === null) {
      this.#tally = new AnswerTally(this.#zk, this.#clock, question, {
        changed: this.#changed,
        missing: () => void this.#reopen(question).catch(ignoreKeeperError),
      });
    }
    this.#changed();
    void this.#settleLeaderQuestion();
  }

  /** Recreates the parent of an open poll's answers. The question is written too, so that the phones answer again. */
  async #reopen(question: PollQuestion): Promise<void> {
    const rewrite = Op.setData(QUESTION_PATH, serializeQuestion(question), this.#version);
    await this.#zk.multi([rewrite, this.#createAnswers(question)]);
  }

  /** Also deletes those that an interrupted page has left behind. */
  async #deleteEndedAnswers(): Promise<void> {
    // In this order, because another page may ask a question in between.
    const { children } = await this.#zk.getChildren(AUDIENCE_PATH);
    const { data } = await this.#zk.getData(QUESTION_PATH);
    const latest = readQuestion(new TextDecoder().decode(data ?? new Uint8Array()));
    const openPath = latest?.outcome === null ? answersPath(latest) : null;
    for (const parent of children.map((name) => `${AUDIENCE_PATH}/${name}`)) {
      if (!parent.startsWith(ANSWERS_PREFIX) || parent === openPath) continue;
      const { children: names } = await this.#zk.getChildren(parent);
      const paths = [...names.map((name) => `${parent}/${name}`), parent];
      await this.#zk.multi(paths.map((path) => Op.delete(path)));
    }
  }

  #createAnswers(question: PollQuestion): MultiOp {
    return Op.create(answersPath(question), '', { acl: this.#aclFor(Perms.CREATE) });
  }

  /** The speaker's pages have all permissions, and everyone else has `perms`. */
  #aclFor(perms: number): readonly ACL[] {
    return [
      { perms: Perms.ALL, id: { scheme: 'digest', id: this.#reader } },
      { perms, id: ANYONE_ID },
    ];
  }

  async #ensure(path: string, perms: number): Promise<void> {
    // A refused create would take a zxid, and appear in every log.
    if ((await this.#zk.exists(path)) !== null) return;
    await ignoreError(
      ErrorCode.NodeExists,
      this.#zk.create(path, '', { acl: this.#aclFor(perms) }),
    );
  }
}

/** Ignores an error with this code, which means that another page made the change first. */
async function ignoreError(code: number, promise: Promise<unknown>): Promise<void> {
  try {
    await promise;
  } catch (error) {
    if (!(error instanceof KeeperError) || error.code !== code) throw error;
  }
}
