/**
 * Somebody's way through a lesson: the run plays up to the next stop, a question is asked there, and an answer can lead to a run
 * of its own.
 */

import { prefersReducedMotion } from 'svelte/motion';
import { errorMessage } from '../../core/base/errors.ts';
import type { BranchView } from '../../lab/branches.ts';
import type { RunPosition } from '../../lab/playback.ts';
import type { Run } from '../../lab/runText.ts';
import type { SceneEnd, PlayedScript, Script } from '../../lab/scenes/scenes.ts';
import { type AnswerScript, buildAnswerScript } from '../../lab/lessons/answerScript.ts';
import type { LessonAnswer, Lesson, LessonQuestion, LessonStep } from '../../lab/lessons/lesson.ts';
import { LAB_SPEEDS, type Playhead } from '../state/playhead.svelte.ts';

/** The part of the lab that a lesson plays in. */
export interface LessonStage {
  readonly run: Run;
  readonly cluster: { readonly playhead: Playhead };
  open(run: Run, branches?: undefined, view?: BranchView | null): Promise<void>;
  show(position: RunPosition): void;
}

/** Plays a script in a Worker. Rejects with an error for people. */
export type PlayScript = (script: Script) => Promise<PlayedScript>;

/** A stretch plays at this speed, and faster if it takes too long: people came for what it leads to. */
const SPEED = 500;
const PATIENCE_MS = 6_000;
const MORE_PATIENCE_MS = 2_000;

/** Where in a run the playing stops. */
interface Goal extends SceneEnd {
  readonly run: Run;
}

/** How somebody did whose answers are counted. */
export interface Score {
  readonly questionCount: number;
  /** Those whose first answer was wrong. */
  readonly missed: readonly LessonQuestion[];
}

export class LessonState {
  readonly lesson: Lesson;
  stepIndex = $state(0);
  /** The answer that was given to this step's question. */
  given: LessonAnswer | null = $state.raw(null);
  /** Whether time has not yet come to the next stop. */
  isOnTheWay = $state(true);
  isOver = $state(false);
  problem: string | null = $state(null);
  readonly #lab: LessonStage;
  readonly #play: PlayScript;
  #main: PlayedScript | null = null;
  /** What the lab was last given to play, and the same run as the lab has it. */
  #opened: { readonly played: PlayedScript; readonly run: Run } | null = null;
  #goal: Goal | null = $state.raw(null);
  /** The first answer to each question, in their order. */
  #firstAnswers: readonly { readonly question: LessonQuestion; readonly isRight: boolean }[] =
    $state.raw([]);
  /** When it plays faster, by the page's clock. */
  #hurryMs = Infinity;

  /** `isNew`: nobody has checked yet what it shows for each answer. */
  constructor(lesson: Lesson, lab: LessonStage, play: PlayScript, isNew: boolean) {
    this.lesson = lesson;
    this.#lab = lab;
    this.#play = play;
    void this.#begin().then(() => (isNew ? this.#checkAnswers() : undefined));
  }

  get step(): LessonStep | null {
    return this.lesson.steps[this.stepIndex] ?? null;
  }

  /** Null if the lesson counts no answers. */
  get score(): Score | null {
    const counted = this.#firstAnswers.filter(({ question }) => question.taughtBy !== null);
    if (counted.length === 0) return null;
    const missed = counted.flatMap(({ question, isRight }) => (isRight ? [] : [question]));
    return { questionCount: counted.length, missed };
  }

  /** What the servers have, if the moment is shown at which the lesson stopped. */
  get stop(): SceneEnd | null {
    const goal = this.#goal;
    if (goal === null || this.isOnTheWay || this.#lab.run !== goal.run) return null;
    return this.#lab.cluster.playhead.atMs === goal.position.timeMs ? goal : null;
  }

  /** Called whenever time has moved. */
  look(): void {
    const { playhead } = this.#lab.cluster;
    if (!this.isOnTheWay || this.#goal === null || this.#lab.run !== this.#goal.run) return;
    if (playhead.atMs >= this.#goal.position.timeMs) this.skip();
    else if (performance.now() >= this.#hurryMs) {
      playhead.slower = LAB_SPEEDS.find((each) => each < playhead.slower) ?? playhead.slower;
      this.#hurryMs = performance.now() + MORE_PATIENCE_MS;
    }
  }

  /** Goes to the next stop at once. */
  skip(): void {
    if (this.#goal === null) return;
    this.#lab.show(this.#goal.position);
    this.isOnTheWay = false;
  }

  answer(answer: LessonAnswer): void {
    this.given = answer;
    this.#count(answer);
    const script = buildAnswerScript(this.lesson, this.stepIndex, answer);
    if (script !== null) void this.#try(script);
  }

  #count({ isRight }: LessonAnswer): void {
    const question = this.step?.question ?? null;
    if (question === null || this.#firstAnswers.some((first) => first.question === question))
      return;
    this.#firstAnswers = [...this.#firstAnswers, { question, isRight }];
  }

  /** Back to the question, after an answer was tried. */
  async askAgain(): Promise<void> {
    this.problem = null;
    await this.#return();
    this.given = null;
  }

  async next(): Promise<void> {
    if (this.stepIndex === this.lesson.steps.length - 1) {
      this.isOver = true;
      return;
    }
    this.isOnTheWay = true;
    this.given = null;
    const { run, played } = this.#opened ?? {};
    if (played !== this.#main || run !== this.#lab.run) await this.#return();
    this.isOnTheWay = true;
    this.stepIndex++;
    this.#head(this.#main, this.stepIndex);
  }

  /** Shows the moment of this step as the lesson has it. */
  async #return(): Promise<void> {
    const end = this.#main?.ends[this.stepIndex];
    if (this.#main === null || end === undefined) return;
    await this.#open(this.#main, end.position);
    this.#goal = { ...end, run: this.#lab.run };
    this.isOnTheWay = false;
  }

  async #begin(): Promise<void> {
    const { ensemble, steps } = this.lesson;
    const scenes = steps.map(({ scene }) => scene);
    const played = await this.#played({ ensemble, withoutRule: null, scenes });
    if (played === null) return;
    this.#main = played;
    await this.#open(played, null);
    this.#head(played, 0);
  }

  async #try(script: AnswerScript): Promise<void> {
    this.isOnTheWay = true;
    const played = await this.#played(script);
    if (played === null) return;
    const { askedAfter } = script;
    await this.#open(
      played,
      askedAfter === null ? null : (played.ends[askedAfter]?.position ?? null),
    );
    this.#head(played, played.ends.length - 1);
  }

  /** One after the other. The first mistake is shown in place of the lesson, and names its line. */
  async #checkAnswers(): Promise<void> {
    for (const [index, { question }] of this.lesson.steps.entries()) {
      for (const answer of question?.answers ?? []) {
        if (this.problem !== null) return;
        const script = buildAnswerScript(this.lesson, index, answer);
        if (script !== null) await this.#played(script);
      }
    }
  }

  async #played({ ensemble, withoutRule, scenes }: Script): Promise<PlayedScript | null> {
    try {
      return await this.#play({ ensemble, withoutRule, scenes });
    } catch (error) {
      this.problem = errorMessage(error);
      return null;
    }
  }

  async #open(played: PlayedScript, position: RunPosition | null): Promise<void> {
    this.#goal = null;
    const view = position === null ? null : { position, seenMs: position.timeMs };
    await this.#lab.open(played.run, undefined, view);
    this.#opened = { played, run: this.#lab.run };
  }

  /** Lets time go on to the end of that scene. */
  #head(played: PlayedScript | null, index: number): void {
    const end = played?.ends[index];
    if (end === undefined) return;
    this.#goal = { ...end, run: this.#lab.run };
    this.isOnTheWay = true;
    if (prefersReducedMotion.current) {
      this.skip();
      return;
    }
    const { playhead } = this.#lab.cluster;
    playhead.slower = SPEED;
    this.#hurryMs = performance.now() + PATIENCE_MS;
    playhead.play();
  }
}
