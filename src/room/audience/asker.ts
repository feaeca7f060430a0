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
import { ErrorCode, hasCode, nullOn } from '../../core/wire/errorCodes.ts';
import { NodeFollower } from './nodeFollower.ts';
import { AUDIENCE_PATH, COUNTER_PATH, QUESTION_PATH } from '../../events/recording/index.ts';
import { deleteEndedAnswers, deletePolls, type Leftover } from './deletePolls.ts';
import {
  answersPath,
  type PollQuestion,
  POLLS_MARK,
  serializeQuestion,
  readQuestion,
} from './question.ts';
import { AnswerTally, ignoreKeeperError } from './tally.ts';

export type QuestionDraft = Pick<PollQuestion, 'text' | 'options' | 'leaderAfter'>;

/** A poll is open, or another page has changed the question since this page last read it. */
export class PollConflictError extends Error {}

/**
 * The leader's page gets the first chance to close a poll. The other pages wait for this delay,
 * staggered by sid, and close the poll only if it is still open.
 */
const FALLBACK_DELAY_MS = 2_000;
const FALLBACK_STEP_MS = 250;
const FALLBACK_STEP_COUNT = 16;
const MAX_LEADER_COUNT = 8;

export class Asker {
  /** Null until a question is asked. */
  question: PollQuestion | null = null;
  /** Resolves once the question has been read. */
  readonly loaded: Promise<void>;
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
  /**
   * The latest leaders, oldest first. One is not enough, because a second election can end before a
   * "who will lead next?" poll is closed.
   */
  #leaders: readonly { readonly sid: number; readonly epoch: number }[] = [];
  /**
   * After an election, how long this page waits for another page to close the "who will lead next?"
   * poll. Zero in the leader's page.
   */
  #delayMs = 0;
  #fallback: Timer | null = null;
  /**
   * The id of the question that this page is closing or has closed. It prevents a second attempt
   * while `question` still shows the poll as open.
   */
  #settledId: string | null = null;
  /**
   * An open question that came with a backup of another room. This room's secret cannot read the
   * answers to it.
   */
  #inherited: PollQuestion | null = null;
  /** The version of the question's znode, or -1 if the znode does not exist. */
  #version = -1;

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
      if (state === 'connected') this.#resume();
    });
    let onloaded = (): void => {};
    this.loaded = new Promise((resolve) => (onloaded = resolve));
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
    await this.#ensure(AUDIENCE_PATH, POLLS_MARK);
    const { data } = await this.#zk.getData(AUDIENCE_PATH);
    if (new TextDecoder().decode(data ?? new Uint8Array()) !== POLLS_MARK)
      throw new Error(
        `${AUDIENCE_PATH} has other data than polls of this version. Delete it first.`,
      );
    await this.#ensure(COUNTER_PATH, '');
  }

  /** @throws PollConflictError instead of replacing an open poll, or a question that this page has not seen */
  async ask(draft: QuestionDraft): Promise<void> {
    // Waiting for `loaded` alone could hang if the session ends. `open` rejects in that case.
    await Promise.all([this.loaded, this.open()]);
    if (this.question?.outcome === null) throw new PollConflictError('Another poll is open.');
    await this.#publish(this.#createQuestion(draft)).catch((error: unknown) => {
      if (!hasCode(error, ErrorCode.BadVersion, ErrorCode.NodeExists)) throw error;
      throw new PollConflictError('Another tab has changed the poll.', { cause: error });
    });
  }

  /**
   * Closes the question. If several pages try, the first page wins. The first write blocks further
   * answers, so that the final count includes every acknowledged answer.
   */
  async settle(right: number | null): Promise<void> {
    // Capture the question and its version now, because another question may replace it while the
    // answers are being read.
    const [question, tally] = [this.question, this.#tally];
    if (question === null || tally === null) return;
    const closing = question.closing ?? { right };
    const store = (change: Partial<PollQuestion>, version: number) =>
      this.#zk.setData(QUESTION_PATH, serializeQuestion({ ...question, ...change }), version);
    this.#settledId = question.id;
    try {
      const { version } =
        question.closing === null
          ? await store({ closing }, this.#version)
          : { version: this.#version };
      await store(
        { closing: null, outcome: { ...closing, counts: await tally.recount() } },
        version,
      );
    } catch (error) {
      this.#settledId = null;
      if (!hasCode(error, ErrorCode.BadVersion)) throw error;
      return;
    }
    await deleteEndedAnswers(this.#zk).catch(ignoreKeeperError);
  }

  /** Removes the question from every page, unless another question has replaced it. */
  async clear(): Promise<void> {
    if (this.question === null) return;
    await this.#zk.setData(QUESTION_PATH, '', this.#version).catch(nullOn(ErrorCode.BadVersion));
  }

  /**
   * Deletes the polls' znodes, including the counter. Resolves with the root znodes that could not
   * be deleted.
   */
  async remove(): Promise<readonly Leftover[]> {
    await this.#authenticated;
    return deletePolls(this.#zk, this.#reader);
  }

  /** Records a new leader, which may decide an open "who will lead next?" question. `ownSid` is this page's server. */
  ledBy(sid: number, epoch: number, ownSid: number): Promise<void> {
    if (this.#leaders.at(-1)?.epoch !== epoch)
      this.#leaders = [...this.#leaders, { sid, epoch }].slice(-MAX_LEADER_COUNT);
    this.#delayMs =
      sid === ownSid ? 0 : FALLBACK_DELAY_MS + (ownSid % FALLBACK_STEP_COUNT) * FALLBACK_STEP_MS;
    return this.#settleIfDecided();
  }

  stop(): void {
    this.#stopListening();
    this.#fallback?.cancel();
    this.#follower.stop();
    this.#tally?.stop();
  }

  /**
   * Returns the correct option if the poll is ready to be closed, and otherwise null. A poll is
   * ready if a page has started to close it, or if it asks "who will lead next?" and that leader is
   * now known.
   */
  #findDecision({ closing, leaderAfter }: PollQuestion): PollQuestion['closing'] {
    if (closing !== null || leaderAfter === null) return closing;
    const next = this.#leaders.find(({ epoch }) => epoch > leaderAfter.epoch);
    if (next === undefined) return null;
    const right = leaderAfter.sids.indexOf(next.sid);
    return { right: right < 0 ? null : right };
  }

  async #settleIfDecided(hasWaited = false): Promise<void> {
    const { question } = this;
    if (question === null || question.outcome !== null || this.#settledId === question.id) return;
    const decision = this.#findDecision(question);
    if (decision === null) return;
    // If a page has started to close the question, give that page time to finish.
    const delayMs = Math.max(this.#delayMs, question.closing === null ? 0 : FALLBACK_DELAY_MS);
    if (delayMs > 0 && !hasWaited) {
      this.#fallback ??= this.#clock.after(delayMs, () => {
        this.#fallback = null;
        void this.#settleIfDecided(true);
      });
      return;
    }
    // Elections drop client connections. This is retried after reconnecting.
    await this.settle(decision.right).catch(ignoreKeeperError);
  }

  /**
   * Resumes the work that a lost connection may have interrupted. Another page may complete it
   * first.
   */
  #resume(): void {
    void this.#settleIfDecided();
    if (this.#inherited !== null) this.#replace(this.#inherited).catch(ignoreKeeperError);
  }

  /**
   * Asks an inherited question again. Clears it instead if it was closing, or if it was about an
   * election in the old room.
   */
  async #replace(inherited: PollQuestion): Promise<void> {
    if (inherited.leaderAfter === null && inherited.closing === null)
      await this.#publish({ ...this.#createQuestion(inherited), isRepeated: true });
    else await this.#zk.setData(QUESTION_PATH, '', this.#version);
  }

  #setQuestion(stored: PollQuestion | null): void {
    const isInherited = stored?.outcome === null && stored.reader !== this.#reader;
    const question = isInherited ? null : stored;
    this.#inherited = isInherited ? stored : null;
    const isSame = question?.id === this.question?.id;
    this.question = question;
    if (!isSame || question?.outcome !== null) {
      this.#tally?.stop();
      this.#tally = null;
    }
    if (question !== null && question.outcome === null && this.#tally === null) {
      this.#tally = new AnswerTally(this.#zk, this.#clock, question, {
        changed: this.#changed,
        // Recreate the answers' parent. The question is rewritten too, so that the phones send
        // their answers again.
        missing: () => {
          if (this.question?.closing === null) this.#publish(question).catch(ignoreKeeperError);
        },
      });
    }
    this.#changed();
    this.#resume();
  }

  #createQuestion({ text, options, leaderAfter }: QuestionDraft): PollQuestion {
    const id = newId(this.#random);
    return { id, text, options, leaderAfter, reader: this.#reader, closing: null, outcome: null };
  }

  /** Writes the question, and creates the parent of its answers. */
  async #publish(question: PollQuestion): Promise<void> {
    const text = serializeQuestion(question);
    const write =
      this.#version < 0
        ? Op.create(QUESTION_PATH, text)
        : Op.setData(QUESTION_PATH, text, this.#version);
    await this.#zk.multi([write, Op.create(answersPath(question))]);
  }

  async #ensure(path: string, text: string): Promise<void> {
    // A refused create would take a zxid, and appear in every log.
    if ((await this.#zk.exists(path)) !== null) return;
    // Another page may have created it in the meantime.
    await this.#zk.create(path, text).catch(nullOn(ErrorCode.NodeExists));
  }
}
