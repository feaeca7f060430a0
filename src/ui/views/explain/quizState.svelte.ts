/**
 * Picks the quiz question for the shown moment and checks the user's answer. Questions appear live, during slow
 * playback, and while paused in the middle of a write.
 */

import { type Entry, findIndexAtTime, serverViews } from '../../../events/model/index.ts';
import {
  buildLiveQuestions,
  buildPlaybackQuestions,
  formatQuorum,
  formatTally,
  NO_LEADER_CHOICE,
  type QuizQuestion,
  zxidText,
} from '../../../events/narration/index.ts';
import type { ClusterState } from '../../state/clusterState.svelte.ts';

/** A question is asked only if playback leaves this much real time before it shows the answer. */
const MIN_THINKING_MS = 2_500;
/** An unanswered question disappears after this time. */
const MAX_SHOWN_MS = 30_000;
/** Minimum interval between two questions of the same kind. */
const COOLDOWN_MS = 60_000;
/** In a live room, how long after its event a question can be asked. */
const LIVE_WINDOW_MS = 10_000;
/** Number of events searched on each side of the shown moment. An election has fewer. */
const WINDOW_COUNT = 2_000;
/** A room's events shift slightly whenever its clock offsets are estimated again. */
const ROOM_TOLERANCE_MS = 1_000;

interface Outcome {
  readonly isRight: boolean;
  readonly because: string;
}

export class QuizState {
  answer: { readonly question: QuizQuestion; readonly choice: string } | null = $state.raw(null);
  readonly #cluster: ClusterState;
  /** The last question of each kind, and when it appeared. */
  readonly #lastAsked: {
    [kind in QuizQuestion['kind']]?: { readonly question: QuizQuestion; readonly sinceMs: number };
  } = {};

  constructor(cluster: ClusterState) {
    this.#cluster = cluster;
  }

  /** Changes rarely during playback, so the questions are not rebuilt on every frame. */
  readonly #windowIndex = $derived.by(() => {
    const { timeline, playhead } = this.#cluster;
    return Math.floor(findIndexAtTime(timeline.notable, playhead.atMs) / WINDOW_COUNT);
  });

  readonly #nearby: readonly QuizQuestion[] = $derived.by(() => {
    const { explanations, timeline, playhead } = this.#cluster;
    if (explanations.length === 0) return [];
    const from = Math.max(0, this.#windowIndex - 1) * WINDOW_COUNT;
    const entries = timeline.notable.slice(from, (this.#windowIndex + 2) * WINDOW_COUNT);
    const input = {
      explained: entries.filter(isRareEvent),
      hereBefore: from === 0 ? [] : this.#presentServersAt(entries[0]?.atMs ?? 0),
    };
    return playhead.isLive ? buildLiveQuestions(input) : buildPlaybackQuestions(input);
  });

  /** The question that is being asked, if any. */
  readonly current: QuizQuestion | null = $derived.by(() => {
    const { isLive, isPlaying, slowdown } = this.#cluster.playhead;
    const isTooFast = isPlaying && !isLive && slowdown <= 1;
    if (isTooFast || this.outcome !== null) return null;
    const due = this.#nearby.filter((question) => this.#isDue(question));
    return [due, this.#commitQuestion() ?? []].flat().findLast((each) => this.#admit(each)) ?? null;
  });

  get choices(): readonly string[] {
    const { current } = this;
    if (current === null) return [];
    if (current.choices !== null) return current.choices;
    const present = this.#cluster.servers.filter(
      ({ kind, presence }) => kind === 'participant' && presence === 'here',
    );
    if (current.kind !== 'next') return present.map(({ sid }) => String(sid));
    const others = present.filter(({ state }) => state !== 'LEADING');
    return [...others.map(({ sid }) => String(sid)), NO_LEADER_CHOICE];
  }

  /** The verdict on the last answer. Null until the shown moment reveals it. */
  readonly outcome: Outcome | null = $derived.by(() => {
    if (this.answer === null) return null;
    const { question: asked, choice } = this.answer;
    const question =
      asked.right === null ? this.#nearby.find((each) => this.#isSame(each, asked)) : asked;
    if (question === undefined || question.right === null) return null;
    const { atMs } = this.#cluster.playhead;
    const isRevealed = isAboutPresent(question) || atMs >= question.untilMs;
    if (!isRevealed || atMs < question.fromMs) return null;
    return { isRight: choice === question.right, because: question.because };
  });

  choose(choice: string): void {
    if (this.current !== null) this.answer = { question: this.current, choice };
  }

  #isDue({ fromMs, untilMs }: QuizQuestion): boolean {
    const { playhead, liveMs } = this.#cluster;
    const { atMs, isPlaying, slowdown, isLive } = playhead;
    if (isLive) return liveMs - fromMs < LIVE_WINDOW_MS;
    if (!isPlaying || atMs < fromMs || atMs >= untilMs) return false;
    return (untilMs - fromMs) * slowdown >= MIN_THINKING_MS;
  }

  /** Asked after the first server has logged a write and before the leader commits it. */
  #commitQuestion(): QuizQuestion | null {
    const { playhead, picture, timeline } = this.#cluster;
    const { viewMs: atMs, isLive, isPlaying, slowdown } = playhead;
    const { write } = picture;
    if (isLive || write === null || write.isCommitted || write.savedBy.length === 0) return null;
    const index = findIndexAtTime(timeline.rows, atMs);
    const commit = timeline.rows
      .slice(index, index + WINDOW_COUNT)
      .find(
        (row) =>
          row.type === 'mark' &&
          row.record.event.type === 'committed' &&
          row.record.event.zxid === write.zxid,
      );
    if (isPlaying && ((commit?.atMs ?? Infinity) - atMs) * slowdown < MIN_THINKING_MS) return null;
    const { membership } = picture;
    const count = formatTally(membership, write.savedBy);
    const needed =
      membership.nextVoters === null ? membership.quorumSize : formatQuorum(membership);
    const isLogged = membership.isQuorum(write.savedBy);
    return {
      kind: 'logged',
      fromMs: timeline.commits.find(({ zxid }) => zxid === write.zxid)?.atMs ?? 0,
      untilMs: Infinity,
      question: `Has a quorum logged ${zxidText(write.zxid)}?`,
      choices: ['Yes', 'No'],
      right: isLogged ? 'Yes' : 'No',
      because: isLogged
        ? `It is on disk at ${count}. It is not committed until the leader has their ACKs and decides so.`
        : `It is on disk at ${count}. The leader needs ACKs from ${needed} to commit it.`,
    };
  }

  /** Whether the question may be shown now. For a new question, also records when it appeared. */
  #admit(question: QuizQuestion): boolean {
    if (this.answer !== null && this.#isSame(question, this.answer.question)) return false;
    const last = this.#lastAsked[question.kind];
    const nowMs = performance.now();
    if (last !== undefined) {
      const ageMs = nowMs - last.sinceMs;
      if (this.#isSame(last.question, question)) return ageMs < MAX_SHOWN_MS;
      if (ageMs < COOLDOWN_MS) return false;
    }
    this.#lastAsked[question.kind] = { question, sinceMs: nowMs };
    return true;
  }

  #isSame(a: QuizQuestion, b: QuizQuestion): boolean {
    const toleranceMs = this.#cluster.playhead.hasPresent ? ROOM_TOLERANCE_MS : 0;
    return (
      a.kind === b.kind && a.question === b.question && Math.abs(a.fromMs - b.fromMs) <= toleranceMs
    );
  }

  #presentServersAt(atMs: number): readonly number[] {
    const { timeline } = this.#cluster;
    return serverViews(timeline.pictureAt(atMs), timeline)
      .filter(({ presence }) => presence === 'here')
      .map(({ sid }) => sid);
  }
}

const isAboutPresent = ({ kind }: QuizQuestion): boolean => kind === 'logged' || kind === 'serves';

/** Writes and requests can make up most events, and no question is built from them. */
const isRareEvent = ({ record: { event } }: Entry): boolean =>
  event.topic !== 'txn' && event.topic !== 'request';
