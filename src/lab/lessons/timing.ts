/** How long a lesson takes, and how a scene's simulated time is fitted into its animation. */

import type { Lesson } from './lesson.ts';
import { isAnimated } from './lessonScripts.ts';

const WORDS_PER_MINUTE = 200;
const CLICK_MS = 4_000;
/** No scene's animation takes longer than this. */
export const MAX_ANIMATION_MS = 3_000;

/** Slow enough to follow a message, which takes a fraction of a simulated millisecond. */
const SLOWDOWN = 1_500;
/** An idle period takes no longer than this, however long it is in the simulation. */
const MAX_GAP_MS = 600;

/** The time to read everything, answer each question correctly, and watch every animation to its end. */
export function estimateLessonMs({ title, steps, summary }: Lesson): number {
  const questions = steps.flatMap(({ question }) => question ?? []);
  const answers = questions.flatMap((question) => question.answers);
  const rightAnswers = answers.filter(({ isRight }) => isRight);
  const texts = [
    title,
    ...steps.flatMap(({ text }) => text),
    ...[...questions, ...answers].map(({ text }) => text),
    ...rightAnswers.flatMap(({ explanation }) => explanation),
    ...summary,
  ];
  const wordCount = texts.join(' ').split(' ').length;
  const animationCount =
    steps.filter(isAnimated).length + rightAnswers.filter(({ scene }) => scene.length > 0).length;
  return (
    (wordCount / WORDS_PER_MINUTE) * 60_000 +
    (steps.length + questions.length) * CLICK_MS +
    animationCount * MAX_ANIMATION_MS
  );
}

/**
 * Returns a function from the real time since the animation started to the simulated time to show, or null once the
 * animation is over. `timesMs` are the scene's start, its busy moments and its end, in order.
 */
export function paceAnimation(timesMs: readonly number[]): (elapsedMs: number) => number | null {
  const gaps = timesMs.slice(1).map((toMs, index) => {
    const fromMs = timesMs[index] ?? toMs;
    return { fromMs, toMs, realMs: Math.min((toMs - fromMs) * SLOWDOWN, MAX_GAP_MS) };
  });
  const totalMs = gaps.reduce((sum, { realMs }) => sum + realMs, 0);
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
