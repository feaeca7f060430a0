/** The reader's position in a lesson: the current step, the chosen answer, and the scene that shows them. */

import { SvelteMap } from 'svelte/reactivity';
import { prefersReducedMotion } from 'svelte/motion';
import { errorMessage } from '../../../../../core/base/errors.ts';
import type { Lesson, LessonAnswer, LessonQuestion } from '../../../lessons/lesson.ts';
import {
  buildAnswerScene,
  buildStepScenes,
  isAnimated,
  listScripts,
  type SceneReference,
} from '../../../lessons/lessonScripts.ts';
import { findMentions, resolveHighlight } from '../../../lessons/mentions.ts';
import { type FaultPrompt, findFaultPrompt } from '../../../lessons/prompts.ts';
import { paceAnimation } from '../../../lessons/timing.ts';
import type { PlayedScene, PlayedScript, Script } from '../../../scenes/scenes.ts';
import type { SceneSnapshot } from '../../../scenes/snapshots.ts';
import type { LabState } from '../../lab/labState.svelte.ts';
import {
  RangeControls,
  type TimeControls,
  type TimeRange,
} from '../../../../../ui/views/timeline/timeControls.ts';
import { type GivenAnswers, QuizAnswers } from './quizAnswers.ts';

/** Plays a script in a Worker. Rejects with a message for the lesson's author. */
export type PlayScript = (script: Script) => Promise<PlayedScript>;

/** The scene on screen. The timeline is limited to the scene's time range. */
interface ShownScene extends PlayedScene, TimeRange {}

export interface Score {
  readonly questionCount: number;
  /** The questions whose first answer was wrong. */
  readonly missed: readonly LessonQuestion[];
}

/**
 * The most real time that one frame can count for. A hidden tab gets no frames, so without this limit the animation
 * would jump ahead when the tab is shown again.
 */
const MAX_FRAME_MS = 250;
/**
 * After a wrong answer, Next is disabled for at least this long. The reader may already be about to
 * click "Run it and see", and that click must not skip the answer's scene.
 */
const REACTION_MS = 1_500;

export class LessonState {
  stepIndex = $state(0);
  answer: LessonAnswer | null = $state.raw(null);
  /** Null while the next scene is being prepared. */
  scene: ShownScene | null = $state.raw(null);
  error: string | null = $state(null);
  readonly #lesson: Lesson;
  readonly #lab: LabState;
  readonly #play: PlayScript;
  readonly #stepScenes: readonly SceneReference[];
  /** The script that is open in the lab, or will be once `played` resolves. */
  #opened: { readonly script: Script; readonly played: Promise<PlayedScript> } | null = null;
  #requestCount = 0;
  #reacting: ReturnType<typeof setTimeout> | undefined = $state.raw();
  /** Returns the next time to show. Null once the animation has ended or the reader has moved the timeline. */
  #advance: ((elapsedMs: number) => number | null) | null = $state.raw(null);
  /** The reader's answers, by step index. */
  readonly #answers = new SvelteMap<number, GivenAnswers>();
  readonly #quiz: QuizAnswers;

  constructor(lesson: Lesson, lab: LabState, play: PlayScript, stepIndex: number) {
    this.#lesson = lesson;
    this.#lab = lab;
    this.#play = play;
    this.#stepScenes = buildStepScenes(lesson);
    this.#quiz = new QuizAnswers(lesson);
    this.#readQuiz();
    this.#goTo(Math.min(stepIndex, lesson.steps.length - 1), false);
  }

  get step(): Lesson['steps'][number] | undefined {
    return this.#lesson.steps[this.stepIndex];
  }

  get needsAnswer(): boolean {
    return this.answer === null && (this.step?.question ?? null) !== null;
  }

  /**
   * The fault that the reader injects to go to the next step. Null while a question is unanswered, and while an
   * answer's scene is shown, because that scene may already include the fault.
   */
  get prompt(): FaultPrompt | null {
    const next = this.#lesson.steps[this.stepIndex + 1];
    if (next === undefined || this.needsAnswer || this.isShowingAnswer) return null;
    return findFaultPrompt(next);
  }

  /**
   * Whether the cluster view shows the scene of the chosen answer, and no longer the scene of the
   * question.
   */
  get isShowingAnswer(): boolean {
    return this.answer !== null && this.answer.scene.length > 0;
  }

  /**
   * Whether the scene of a wrong answer has just started or is still playing. Next is disabled meanwhile, because a
   * click that was meant for "Run it and see" would skip that scene and its verdict.
   */
  get isCorrecting(): boolean {
    return (
      this.isShowingAnswer &&
      this.answer?.isRight === false &&
      (this.#reacting !== undefined || this.isMoving)
    );
  }

  get isOver(): boolean {
    return this.stepIndex === this.#lesson.steps.length - 1 && !this.needsAnswer;
  }

  get isMoving(): boolean {
    return this.scene === null ? this.error === null : this.#isAnimating;
  }

  /** Whether the reader has paused or rewound the scene, so that its end is not on screen. */
  get isRewound(): boolean {
    return (
      this.scene !== null && !this.#isAnimating && this.#lab.cluster.playhead.atMs < this.scene.toMs
    );
  }

  get snapshot(): SceneSnapshot | null {
    if (this.scene === null) return null;
    const { snapshots, toMs } = this.scene;
    const { atMs } = this.#lab.cluster.playhead;
    return snapshots.findLast(({ timeMs }) => atMs >= toMs || timeMs <= atMs) ?? null;
  }

  /** Null if no scored question has been answered. */
  get score(): Score | null {
    const scored = this.#lesson.steps.flatMap(({ question }, index) => {
      const first = this.#answers.get(index)?.first;
      return question === null || question.taughtBy === null || first === undefined
        ? []
        : [{ question, isRight: first.isRight }];
    });
    if (scored.length === 0) return null;
    const missed = scored.flatMap(({ question, isRight }) => (isRight ? [] : [question]));
    return { questionCount: scored.length, missed };
  }

  get controls(): TimeControls {
    return new RangeControls(this.#lab.cluster.playhead, this.scene ?? { fromMs: 0, toMs: 0 }, {
      show: (atMs) => this.#pauseAt(atMs),
      frame: (elapsedMs) => this.#frame(elapsedMs),
    });
  }

  next(): void {
    this.#goTo(this.stepIndex + 1, true);
  }

  back(): void {
    this.#goTo(this.stepIndex - 1, false);
  }

  choose(answer: LessonAnswer): void {
    const question = this.step?.question ?? null;
    const stepScene = this.#stepScenes[this.stepIndex];
    if (question === null || stepScene === undefined) return;
    this.answer = answer;
    clearTimeout(this.#reacting);
    this.#reacting = setTimeout(() => (this.#reacting = undefined), REACTION_MS);
    const first = this.#answers.get(this.stepIndex)?.first ?? answer;
    this.#answers.set(this.stepIndex, { first, latest: answer });
    this.#quiz.add(this.stepIndex, answer);
    this.#readQuiz();
    const answerScene = buildAnswerScene(stepScene, answer);
    void this.#show(answerScene ?? stepScene, answerScene !== null);
  }

  /** Forgets all answers, and goes back to the first step. */
  startAgain(): void {
    this.#quiz.clear();
    this.#answers.clear();
    this.#goTo(0, false);
  }

  showEnd(): void {
    if (this.scene !== null) this.#pauseAt(this.scene.toMs);
  }

  /** Plays every script, so that an author sees a mistake without having to try each answer. */
  async checkScripts(): Promise<void> {
    try {
      for (const script of listScripts(this.#lesson)) await this.#play(script);
    } catch (error) {
      this.error = errorMessage(error);
    }
  }

  get #isAnimating(): boolean {
    return this.#advance !== null && this.#lab.cluster.playhead.isPlaying;
  }

  #readQuiz(): void {
    for (const [stepIndex, given] of this.#quiz.read()) this.#answers.set(stepIndex, given);
  }

  #goTo(stepIndex: number, animate: boolean): void {
    const [step, scene] = [this.#lesson.steps[stepIndex], this.#stepScenes[stepIndex]];
    if (step === undefined || scene === undefined) return;
    this.stepIndex = stepIndex;
    this.answer = this.#answers.get(stepIndex)?.latest ?? null;
    const answerScene = this.answer === null ? null : buildAnswerScene(scene, this.answer);
    void this.#show(answerScene ?? scene, answerScene === null && animate && isAnimated(step));
  }

  async #show({ script, sceneIndex }: SceneReference, animate: boolean): Promise<void> {
    const request = ++this.#requestCount;
    this.#advance = null;
    this.#lab.cluster.playhead.pause();
    if (this.#opened?.script !== script) {
      this.scene = null;
      this.#opened = { script, played: this.#open(script) };
    }
    try {
      const { scenes } = await this.#opened.played;
      const scene = scenes[sceneIndex];
      if (request !== this.#requestCount || scene === undefined) return;
      this.#enter(scene, scenes[sceneIndex - 1], animate && !prefersReducedMotion.current);
    } catch (error) {
      if (request === this.#requestCount) this.error = errorMessage(error);
    }
  }

  /**
   * Opens a script's run, and resolves once the lab has recorded all of it. Calls may overlap: the Worker answers in
   * order, so the latest script is opened last.
   */
  async #open(script: Script): Promise<PlayedScript> {
    const played = await this.#play(script);
    const seenMs = played.scenes.at(-1)?.end.timeMs ?? 0;
    await this.#lab.open(played.run, undefined, { position: 0, seenMs });
    if (this.#lab.error !== null) throw new Error(this.#lab.error);
    return played;
  }

  #enter(scene: PlayedScene, previous: PlayedScene | undefined, animate: boolean): void {
    const lab = this.#lab;
    const { playhead } = lab.cluster;
    // The timeline draws simultaneous events at slightly different times. So show the position in
    // the lab, and read its exact time from the playhead.
    lab.show(previous?.end ?? 0);
    const fromMs = playhead.atMs;
    lab.show(scene.end);
    const toMs = playhead.atMs;
    this.scene = { ...scene, fromMs, toMs };
    this.#highlight(scene);
    if (!animate) return;
    const busyMs = scene.snapshots.map(({ timeMs }) => timeMs);
    const timeAt = paceAnimation([
      fromMs,
      ...busyMs.filter((ms) => ms > fromMs && ms < toMs),
      toMs,
    ]);
    let totalMs = 0;
    this.#advance = (elapsedMs) => timeAt((totalMs += Math.min(elapsedMs, MAX_FRAME_MS)));
    playhead.play(fromMs);
  }

  #highlight({ snapshots, newestZxid }: PlayedScene): void {
    const names = snapshots.at(-1)?.clients.map(({ name }) => name) ?? [];
    const { text = [], highlight = null } = this.step ?? {};
    const mentions =
      this.answer === null && highlight !== null
        ? resolveHighlight(highlight, names, newestZxid)
        : findMentions((this.answer?.explanation ?? text).join(' '), names);
    // Highlight no server while a question is open, because the reader would take it for the answer.
    this.#lab.cluster.highlight = this.needsAnswer ? { ...mentions, servers: [] } : mentions;
  }

  #pauseAt(atMs: number): void {
    this.#advance = null;
    this.#lab.show(atMs);
  }

  #frame(elapsedMs: number): void {
    if (this.#advance === null) return this.#lab.frame(elapsedMs);
    const atMs = this.#advance(elapsedMs);
    if (atMs === null) this.showEnd();
    else this.#lab.cluster.playhead.play(atMs);
  }
}
