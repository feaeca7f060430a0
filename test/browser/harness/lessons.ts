/** Takes a lesson as a user would: reads, answers and continues. */

import { expect, type Locator, type Page } from '@playwright/test';
import type { Lesson, LessonQuestion } from '../../../src/extras/lab/lessons/lesson.ts';

export { CHAPTERS, LESSONS } from '../../unit/extras/lab/lessons/readCourse.ts';

export const answerButton = (page: Page, text: string): Locator =>
  page.getByTestId('lesson-answer').getByText(text.replaceAll('`', ''), { exact: true });

/** Waits until the step's scene is on screen and its animation has ended. */
export const stopped = (page: Page): Promise<void> =>
  page.locator('[data-testid=lesson][data-is-moving=false]').waitFor();

/** Tries every wrong answer of the first `guessCount` questions before the right one. */
export async function takeLesson(page: Page, { steps }: Lesson, guessCount = 0): Promise<void> {
  let questionCount = 0;
  for (const [index, { question }] of steps.entries()) {
    await stopped(page);
    if (question !== null) await answer(page, question, questionCount++ < guessCount);
    if (index < steps.length - 1) await page.getByTestId('lesson-next').click();
  }
  await expect(page.getByTestId('next-lesson')).toBeVisible();
  await expect(page.getByTestId('lesson-problem')).toBeHidden();
}

async function answer(page: Page, { answers }: LessonQuestion, isGuessing: boolean): Promise<void> {
  const wrongFirst = answers.toSorted((a, b) => Number(a.isRight) - Number(b.isRight));
  for (const { text, isRight } of wrongFirst) {
    if (!isRight && !isGuessing) continue;
    await answerButton(page, text).click();
    await expect(page.getByTestId('verdict')).toContainText(isRight ? 'Right.' : 'Not quite.');
    await stopped(page);
  }
}

/** Solves the challenge "One cut". The leader, server 4, is already selected. */
export async function cutInHalf(page: Page): Promise<void> {
  await expect(page.locator('[data-testid=member][data-state=LEADING]')).toHaveCount(1);
  await page.getByTestId('partition').click();
  await page.getByRole('dialog').getByRole('button', { name: 'Server 3', exact: true }).click();
  await page.getByTestId('partition-confirm').click();
}
