/** How long a lesson takes, and how a scene's simulated time is fitted into its animation. */

import type { Lesson, LessonAnswer, LessonQuestion } from './lesson.ts';
import { isAnimated } from './lessonScripts.ts';
import { describeVerdict } from './prompts.ts';

const WORDS_PER_MINUTE = 200;
const CLICK_MS = 4_000;
/** The time to read the headline above the cluster, once per step. */
const HEADLINE_MS = 1_500;
/**
 * For estimating a lesson's duration: the fraction of the wrong answers that a newcomer tries
 * before the right one.
 */
const WRONG_SHARE = 1 / 3;
/** No scene's animation takes longer than this. */
export const MAX_ANIMATION_MS = 3_000;

/**
 * The slowdown factor of an animation. A message takes a fraction of a simulated millisecond, and must be slow enough
 * to follow.
 */
const SLOWDOWN = 1_500;
/** The most real time that the animation spends on an idle period, however long that period is in the simulation. */
const MAX_GAP_MS = 600;

/** The time that a newcomer needs to read everything, answer each question, and watch every animation to its end. */
export function estimateLessonMs({ title, steps, summary }: Lesson): number {
  const questions = steps.flatMap(({ question }) => question ?? []);
  return (
    readingMs([title, ...steps.flatMap(({ text }) => text), ...summary]) +
    steps.length * (CLICK_MS + HEADLINE_MS) +
    steps.filter(isAnimated).length * MAX_ANIMATION_MS +
    sum(questions.map(questionMs))
  );
}

const questionMs = ({ text, answers }: LessonQuestion): number =>
  readingMs([text, ...answers.map((answer) => answer.text)]) +
  sum(answers.map((answer) => (answer.isRight ? 1 : WRONG_SHARE) * answerMs(answer)));

const answerMs = (answer: LessonAnswer): number =>
  CLICK_MS +
  readingMs([describeVerdict(answer), ...answer.explanation]) +
  (answer.scene.length > 0 ? MAX_ANIMATION_MS : 0);

const readingMs = (texts: readonly string[]): number =>
  (texts.join(' ').split(' ').length * 60_000) / WORDS_PER_MINUTE;

const sum = (values: readonly number[]): number => values.reduce((total, each) => total + each, 0);

/**
 * Returns a function from the real time since the animation started to the simulated time to show, or null once the
 * animation is over. `timesMs` are the scene's start, its busy moments and its end, in order.
 */
export function paceAnimation(timesMs: readonly number[]): (elapsedMs: number) => number | null {
  const gaps = timesMs.slice(1).map((toMs, index) => {
    const fromMs = timesMs[index] ?? toMs;
    return { fromMs, toMs, realMs: Math.min((toMs - fromMs) * SLOWDOWN, MAX_GAP_MS) };
  });
  const totalMs = sum(gaps.map(({ realMs }) => realMs));
  const speedUp = Math.max(1, totalMs / MAX_ANIMATION_MS);
  return (elapsedMs) => {
    let restMs = elapsedMs * speedUp;
    for (const { fromMs, toMs, realMs } of gaps) {
      if (restMs < realMs) return fromMs + ((toMs - fromMs) * restMs) / realMs;
      restMs -= realMs;
    }
    return null;
  };
}
