/** Counts the answers to a question as they arrive. The leader allows each session only one (`viewerPolicy.ts`). */

import type { ZooKeeper } from '../../client/zooKeeper.ts';
import type { Clock, Timer } from '../../core/ports/clock.ts';
import { ErrorCode, hasCode, KeeperError } from '../../core/wire/errorCodes.ts';
import { AddWatchMode } from '../../core/wire/watchTypes.ts';
import { ANSWER_NAME, answersPath, type PollQuestion } from './question.ts';

/** Minimum time between reads. It is short enough for the chart to keep up when everyone answers at once. */
const READ_INTERVAL_MS = 300;

interface TallyListener {
  changed(): void;
  /** The answers' parent does not exist, so nobody can answer. */
  missing(): void;
}

export class AnswerTally {
  readonly #zk: ZooKeeper;
  readonly #clock: Clock;
  readonly #path: string;
  readonly #optionCount: number;
  readonly #listener: TallyListener;
  readonly #stopListening: () => void;
  /** The chosen option, by the name of the answer's znode. */
  readonly #answers = new Map<string, number>();
  /** Names of the answer znodes that have changed since they were last read. */
  #changedNames = new Set<string>();
  #timer: Timer | null = null;
  #isWatching = false;
  #isStopped = false;

  constructor(zk: ZooKeeper, clock: Clock, question: PollQuestion, listener: TallyListener) {
    this.#zk = zk;
    this.#clock = clock;
    this.#path = answersPath(question);
    this.#optionCount = question.options.length;
    this.#listener = listener;
    // The watch does not report changes that happened while the client was disconnected.
    this.#stopListening = zk.on('state', (state) => {
      if (state !== 'connected') return;
      for (const name of this.#answers.keys()) this.#changedNames.add(name);
      this.#readSoon();
    });
    this.#follow().catch(ignoreKeeperError);
  }

  /** The number of answers for each option. */
  get counts(): readonly number[] {
    const counts = Array<number>(this.#optionCount).fill(0);
    for (const option of this.#answers.values()) counts[option] = (counts[option] ?? 0) + 1;
    return counts;
  }

  /** Reads every answer, so that the result does not depend on a read that is still under way. */
  async recount(): Promise<readonly number[]> {
    const names = await this.#listAnswers();
    await Promise.all(names.map((name) => this.#readAnswer(name)));
    return this.counts;
  }

  /** Reads new and changed answers. */
  async #read(): Promise<void> {
    const names = await this.#listAnswers();
    const changed = this.#changedNames;
    this.#changedNames = new Set();
    const unread = names.filter((name) => changed.has(name) || !this.#answers.has(name));
    await Promise.all(unread.map((name) => this.#readAnswer(name)));
    if (!this.#isStopped) this.#listener.changed();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#stopListening();
  }

  async #follow(): Promise<void> {
    // An election can interrupt the first attempt.
    if (!this.#isWatching) {
      await this.#zk.addWatch(this.#path, AddWatchMode.PERSISTENT_RECURSIVE, ({ path }) => {
        this.#changedNames.add(path.slice(this.#path.length + 1));
        this.#readSoon();
      });
      this.#isWatching = true;
    }
    await this.#read();
  }

  #readSoon(): void {
    if (this.#isStopped || this.#timer !== null) return;
    this.#timer = this.#clock.after(READ_INTERVAL_MS, () => {
      this.#timer = null;
      this.#follow().catch(ignoreKeeperError);
    });
  }

  async #listAnswers(): Promise<readonly string[]> {
    try {
      const { children } = await this.#zk.getChildren(this.#path);
      return children.filter((name) => ANSWER_NAME.test(name));
    } catch (error) {
      if (!hasCode(error, ErrorCode.NoNode)) throw error;
      if (!this.#isStopped) this.#listener.missing();
      return [];
    }
  }

  async #readAnswer(name: string): Promise<void> {
    try {
      const { data } = await this.#zk.getData(`${this.#path}/${name}`);
      const option = Number(new TextDecoder().decode(data ?? new Uint8Array()));
      const isValid = Number.isInteger(option) && option >= 0 && option < this.#optionCount;
      if (isValid) this.#answers.set(name, option);
    } catch (error) {
      // Another page has ended the poll, or the answer's ACL does not allow reading.
      if (!(error instanceof KeeperError) || !UNREADABLE.has(error.code)) throw error;
    }
  }
}

const UNREADABLE: ReadonlySet<number> = new Set([ErrorCode.NoNode, ErrorCode.NoAuth]);

/**
 * Ignores a ZooKeeper error in work that will be repeated anyway, either after a reconnect or by
 * the new session's `Asker`.
 */
export function ignoreKeeperError(error: unknown): void {
  if (!(error instanceof KeeperError)) throw error;
}
