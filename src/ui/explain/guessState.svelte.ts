/**
 * Questions that come by themselves while time is played slowly enough to think, or stands still at a write on its way. One
 * at a time, and no kind of them twice at once.
 */

import type { Entry } from '../../events/causalOrder.ts';
import {
  type QuizQuestion,
  buildPlaybackQuestions,
  buildLiveQuestions,
  NO_LEADER_CHOICE,
} from '../../events/guesses.ts';
import { findIndexAtTime } from '../../events/rows.ts';
import { serverViews } from '../../events/serverViews.ts';
import { mayKeepData } from '../util/siteData.ts';
import type { ClusterState } from '../state/clusterState.svelte.ts';

/** Shortest time to think, by the clock on the wall. */
const THINKING_MS = 2_500;
/** Longest time that a question stays: who has not answered by then does not want to. */
const SHOWN_MS = 30_000;
/** Time until a question of the same kind may come again. */
const REST_MS = 60_000;
/** How long a question about a room's present may come. */
const LIVE_MS = 10_000;
/** Explained events before and after the shown moment that are looked through: more than an election has. */
const NEAR_COUNT = 2_000;
/** A room's clocks are compared again and again, which moves its events on the timeline. Few things are asked about twice within this. */
const ROOM_CLOCKS_MS = 1_000;
const KEY = 'tabkeeper.questions';
const OFF = 'off';

let isOff = $state(mayKeepData() && localStorage.getItem(KEY) === OFF);

/** One switch for all questions, which this browser remembers. */
export const asking = {
  get isOn(): boolean {
    return !isOff;
  },
  set isOn(isWanted: boolean) {
    isOff = !isWanted;
    if (!mayKeepData()) return;
    if (isWanted) localStorage.removeItem(KEY);
    else localStorage.setItem(KEY, OFF);
  },
};

export class GuessState {
  given: { readonly guess: QuizQuestion; readonly choice: string } | null = $state.raw(null);
  readonly #cluster: ClusterState;
  /** The last one of each kind, and when it came, by the clock on the wall. */
  readonly #last: {
    [kind in QuizQuestion['kind']]?: { readonly guess: QuizQuestion; readonly sinceMs: number };
  } = {};

  constructor(cluster: ClusterState) {
    this.#cluster = cluster;
  }

  /** Where the shown moment is among the explained events, in steps of {@link NEAR_COUNT}: few frames change it. */
  readonly #nearStep = $derived.by(() => {
    const { timeline, playhead } = this.#cluster;
    return Math.floor(findIndexAtTime(timeline.explained, playhead.atMs) / NEAR_COUNT);
  });

  /** Made again only when there are new events, or others are near. */
  readonly #near: readonly QuizQuestion[] = $derived.by(() => {
    const { explanations, timeline } = this.#cluster;
    if (isOff || explanations.length === 0) return [];
    const from = Math.max(0, this.#nearStep - 1) * NEAR_COUNT;
    const near = timeline.explained.slice(from, (this.#nearStep + 2) * NEAR_COUNT);
    const happened = {
      explained: near.filter(isRareEvent),
      membership: timeline.membership,
      hereBefore: from === 0 ? [] : this.#votersHere(near[0]?.atMs ?? 0),
    };
    return this.#cluster.playhead.isLive
      ? buildLiveQuestions(happened)
      : buildPlaybackQuestions(happened);
  });

  /** What is asked now; null: nothing. */
  readonly open: QuizQuestion | null = $derived.by(() => {
    const { isLive, isPlaying, slower } = this.#cluster.playhead;
    // Played as quickly as it happened, or quicker, a run leaves no time to think.
    if (isOff || (isPlaying && !isLive && slower <= 1)) return null;
    // Somebody reads what came of the last one.
    if (this.outcome !== null) return null;
    const safe = this.#safe();
    const near = this.#near.filter((guess) => this.#isOpen(guess));
    return (
      [...near, ...(safe === null ? [] : [safe])].findLast((guess) => this.#mayCome(guess)) ?? null
    );
  });

  get choices(): readonly string[] {
    const { open } = this;
    if (open === null) return [];
    if (open.choices !== null) return open.choices;
    const here = this.#cluster.servers.filter(
      ({ kind, presence }) => kind === 'participant' && presence === 'here',
    );
    if (open.kind !== 'next') return here.map(({ sid }) => String(sid));
    const others = here.filter(({ state }) => state !== 'LEADING');
    return [...others.map(({ sid }) => String(sid)), NO_LEADER_CHOICE];
  }

  /** What came of the last guess; null while nobody knows, and when another moment is shown. */
  readonly outcome: { readonly isRight: boolean; readonly because: string } | null = $derived.by(
    () => {
      if (this.given === null) return null;
      const { guess: asked, choice } = this.given;
      const guess =
        asked.right === null ? this.#near.find((each) => this.#isSame(each, asked)) : asked;
      if (guess === undefined || guess.right === null) return null;
      const { atMs } = this.#cluster.playhead;
      const isKnown = isOfNow(guess) || atMs >= guess.untilMs;
      if (!isKnown || atMs < guess.fromMs) return null;
      return { isRight: choice === guess.right, because: guess.because };
    },
  );

  guess(choice: string): void {
    if (this.open !== null) this.given = { guess: this.open, choice };
  }

  #isOpen({ fromMs, untilMs }: QuizQuestion): boolean {
    const { playhead, liveMs } = this.#cluster;
    const { atMs, isPlaying, slower, isLive } = playhead;
    if (isLive) return liveMs - fromMs < LIVE_MS;
    if (!isPlaying || atMs < fromMs || atMs >= untilMs) return false;
    return (untilMs - fromMs) * slower >= THINKING_MS;
  }

  /** Between the first server that has saved a write, and its commit. */
  #safe(): QuizQuestion | null {
    const { playhead, picture, timeline } = this.#cluster;
    const { atMs, isLive, isPlaying, slower } = playhead;
    const { write } = picture;
    if (isLive || write === null || write.isCommitted || write.savedBy.length === 0) return null;
    const at = findIndexAtTime(timeline.rows, atMs);
    const later = timeline.rows.slice(at, at + NEAR_COUNT);
    const commit = later.find(
      (row) =>
        row.type === 'mark' &&
        row.record.event.type === 'committed' &&
        row.record.event.zxid === write.zxid,
    );
    if (isPlaying && ((commit?.atMs ?? Infinity) - atMs) * slower < THINKING_MS) return null;
    const { membership } = timeline;
    const count = membership.countVoters(write.savedBy);
    const isSafe = membership.isQuorum(write.savedBy);
    const fate = commit === undefined ? 'It is not committed in this run.' : 'Its commit follows.';
    return {
      kind: 'safe',
      fromMs: timeline.commits.find(({ zxid }) => zxid === write.zxid)?.atMs ?? 0,
      untilMs: Infinity,
      question: 'Is this write safe now?',
      choices: ['Yes', 'No'],
      right: isSafe ? 'Yes' : 'No',
      because: `${count} of ${membership.voterCount} voters have saved it. ${fate}`,
    };
  }

  /** Also notes that it has come. */
  #mayCome(guess: QuizQuestion): boolean {
    if (this.given !== null && this.#isSame(guess, this.given.guess)) return false;
    const last = this.#last[guess.kind];
    const nowMs = performance.now();
    if (last !== undefined && this.#isSame(last.guess, guess))
      return nowMs - last.sinceMs < SHOWN_MS;
    if (last !== undefined && nowMs - last.sinceMs < REST_MS) return false;
    this.#last[guess.kind] = { guess, sinceMs: nowMs };
    return true;
  }

  #isSame(one: QuizQuestion, other: QuizQuestion): boolean {
    const mostMs = this.#cluster.playhead.hasPresent ? ROOM_CLOCKS_MS : 0;
    return (
      one.kind === other.kind &&
      one.question === other.question &&
      Math.abs(one.fromMs - other.fromMs) <= mostMs
    );
  }

  #votersHere(beforeMs: number): readonly number[] {
    const { timeline } = this.#cluster;
    return serverViews(timeline.pictureAt(beforeMs), timeline)
      .filter(({ kind, presence }) => kind === 'participant' && presence === 'here')
      .map(({ sid }) => sid);
  }
}

const isOfNow = ({ kind }: QuizQuestion): boolean => kind === 'safe' || kind === 'serves';

/** Single writes and requests can be most of the events, and ask nothing. */
const isRareEvent = ({ record: { event } }: Entry): boolean =>
  event.topic !== 'txn' && event.topic !== 'request';
