/** A ZooKeeper beginner takes the lessons: guesses wrong, sees why, and then answers correctly. */

import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import type { LessonAnswer } from '../../../src/extras/lab/lessons/lesson.ts';
import { expectAccessible } from '../harness/axe.ts';
import { answerButton, CHAPTERS, LESSONS, stopped, takeLesson } from '../harness/lessons.ts';
import { expect, test } from '../harness/servers.ts';

for (const { title, lessons } of CHAPTERS) {
  test(`${title}: each lesson leads to the next, and is marked as finished`, async ({
    page,
    appUrl,
  }) => {
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.goto(`${appUrl}learn`);
    const chapter = page.getByRole('region', { name: title });
    await chapter.getByRole('link').first().click();
    for (const { lesson } of lessons) {
      await expect(page.getByRole('heading', { level: 1 })).toHaveText(lesson.title);
      await takeLesson(page, lesson, Infinity);
      await page.getByTestId('next-lesson').click();
    }
    await page.goto(`${appUrl}learn`);
    await expect(chapter.getByTestId('lesson-finished')).toHaveCount(lessons.length);
  });
}

test('the overview continues from progress that a released version saved', async ({
  page,
  appUrl,
}) => {
  await page.addInitScript(() => {
    localStorage.setItem('tabkeeper.lessons', 'one-job when-done when-done');
    localStorage.setItem('tabkeeper.challenges', 'one-cut:1');
  });
  await page.goto(`${appUrl}learn`);
  await expect(page.getByTestId('lesson-finished')).toHaveCount(2);
  await expect(page.getByRole('link', { name: 'One cut' })).toContainText('1 fault');
  await expectAccessible(page, 'a:has([data-testid=lesson-finished])');
  await page.getByRole('link', { name: 'Continue' }).click();
  await expect(page).toHaveURL(/#lesson=leader-crashes$/);
});

test('a lesson from an old link works by keyboard, and Back returns to the answer', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}lab#lesson=leader-crashes`);
  await page.getByTestId('lesson-next').press('Enter');
  await expect(page.getByRole('heading', { level: 1 })).toBeFocused();
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await expect(page.getByTestId('verdict')).toContainText('Not quite.');
  // A click that was meant for "Run it and see" must not skip the correction.
  await expect(page.getByTestId('lesson-next')).toBeDisabled();
  await stopped(page);
  await expectAccessible(page, '[data-testid=lesson]');
  await expect(page.getByTestId('lesson-next')).toHaveText('Next');
  await page.getByTestId('lesson-next').press('Enter');
  await page.getByTestId('lesson-back').press('Enter');
  await expect(page.getByTestId('lesson-answer')).toHaveCount(3);
  await expect(page.getByTestId('verdict')).toContainText('The id only breaks ties.');
  await expect(page.locator('[data-testid=member][data-state=LEADING]')).toHaveAttribute(
    'data-sid',
    '1',
  );
});

test('the reader predicts without hints, and then cuts the leader off @gate', async ({
  page,
  appUrl,
}) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(`${appUrl}learn#lesson=partition`);
  const headline = page.getByTestId('why-now');
  await expect(headline).toHaveText('What do you expect?');
  await expect(page.locator('[data-testid=member].highlight')).toHaveCount(0);
  await expect(page.getByTestId('lesson-fault')).toHaveCount(0);
  await answerButton(page, 'The side with the leader').click();
  await expect(page.getByTestId('verdict')).toHaveText(/^Not quite. ZooKeeper does not do this./);
  await expect(headline).toHaveText('ZooKeeper does not do this.');
  await answerButton(page, 'The side with two servers').click();
  await expect(page.getByTestId('lesson-next')).toHaveText('Cut off server 3');
  await page.locator('[data-sid="3"]').getByTestId('lesson-fault').click();
  await expect(page.getByTestId('lesson-words')).toContainText('still believes it leads');
});

test('a step of the Basics draws only the messages, timeouts and znodes that it mentions', async ({
  page,
  appUrl,
}) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const open = async (fragment: string): Promise<void> => {
    await page.goto('about:blank');
    await page.goto(`${appUrl}learn#lesson=${fragment}`);
    await stopped(page);
  };
  await open('leader-crashes&step=2');
  await expect(page.getByTestId('message')).toHaveText([/ACK/]);
  await expect(page.getByRole('timer')).toHaveCount(0);
  await open('when-done');
  await expect(page.getByTestId('message')).toHaveCount(0);
  await answerButton(page, 'When all three have it').click();
  await expect(page.locator('[data-testid=member][data-sid="3"]')).toContainText('2 of 3 ACKs');
  await open('one-job&step=3');
  await answerButton(page, 'It is deleted at once').click();
  await expect(page.getByRole('timer')).toHaveCount(1);
  await answerButton(page, 'It stays forever').click();
  await expect(page.getByTestId('lesson-state').locator('tbody tr')).toHaveText(['No znodes']);
});

test('the timeline stays within the step, and the lab opens at the same moment', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}learn#lesson=leader-crashes&step=2`);
  await stopped(page);
  const time = page.getByTestId('time');
  const end = (await time.textContent()) ?? '';
  await page.keyboard.press('Home');
  await expect(page.getByTestId('lesson-rewound')).toBeVisible();
  await expect(page.getByTestId('lesson-state')).toContainText('41');
  await expect(page.getByTestId('lesson-state')).not.toContainText('42');
  await page.getByTestId('speed').selectOption('1');
  await page.getByTestId('play').click();
  await expect(page.getByTestId('lesson-rewound')).toBeHidden();
  await expect(page.getByTestId('play')).toHaveAccessibleName('Play');
  await page.keyboard.press('ArrowRight');
  await expect(time).toHaveText(end);
  await page.getByTestId('open-in-lab').click();
  await expect(page).toHaveURL(/lab\.html/);
  await expect(time).toHaveText(end);
});

test('a lesson names the rule that it switches off, also on a phone', async ({ page, appUrl }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto(`${appUrl}learn#lesson=both-majorities`);
  await expect(page.getByTestId('rule-off')).toHaveText(
    'This run breaks the rule “A membership change needs both majorities”.',
  );
  await expect(page.getByTestId('rule-off')).toBeInViewport({ ratio: 1 });
});

test('a lesson shows both quorums once it has switched their rule back on', async ({
  page,
  appUrl,
}) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(`${appUrl}learn#lesson=both-majorities&step=4`);
  await stopped(page);
  await page.getByTestId('lesson-next').click();
  await expect(page.getByTestId('quorum')).toHaveText([/1 of 3, needs 2/, /3 of 5/]);
});

test('the lessons menu stays on a small screen, and scrolls to its last entry', async ({
  page,
  appUrl,
}) => {
  await page.setViewportSize({ width: 390, height: 600 });
  await page.goto(`${appUrl}learn#start`);
  await page.getByTestId('lessons-button').click();
  await expect(page.getByRole('menu')).toBeInViewport({ ratio: 1 });
  await page.getByRole('menuitem').last().click();
  await expect(page.getByTestId('challenge')).toBeVisible();
});

test('the embed code shows the same step in a frame, without the header', async ({
  page,
  appUrl,
}) => {
  await page.goto(`${appUrl}learn#lesson=paused-worker&step=3`);
  await page.getByTestId('share-step').click();
  await page.getByRole('menuitem', { name: 'Copy embed code' }).click();
  const code = await page.getByTestId('embed-code').inputValue();
  await page.evaluate((html) => document.body.insertAdjacentHTML('beforeend', html), code);
  const frame = page.frameLocator('iframe');
  await expect(frame.getByTestId('lesson-resource').locator('del')).toHaveText('Written by Bob');
  await expect(frame.getByTestId('to-lab')).toHaveCount(0);
});

test('the ten questions end with a score, and link to the lessons for the wrong answers', async ({
  page,
  appUrl,
}) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(`${appUrl}learn#lesson=ten-questions`);
  const steps = LESSONS.find(({ id }) => id === 'ten-questions')?.lesson.steps ?? [];
  const questions = steps.flatMap(({ question }) => question ?? []);
  expect(questions).toHaveLength(10);
  for (const [index, { answers }] of questions.entries()) {
    const choose = (fits: (answer: LessonAnswer) => boolean): Promise<void> =>
      answerButton(page, answers.find(fits)?.text ?? '').click();
    await stopped(page);
    if (index === 0) await choose(({ isRight }) => !isRight);
    await choose(({ isRight }) => isRight);
    if (index < questions.length - 1) await page.getByTestId('lesson-next').click();
  }
  await expect(page.getByTestId('score')).toHaveText('You got 9 of 10 right on the first try.');
  await expectAccessible(page, '[data-testid=lesson]');
  const missed = page.getByTestId('missed').getByRole('listitem');
  await expect(missed).toHaveText(/^Server 5 crashes\. Who leads next\?\s+The leader crashes/);
  await missed.getByRole('link').click();
  await expect(page.getByRole('heading', { name: 'The leader crashes' })).toBeVisible();
});

test('a quiz keeps its first answers across a reload, until the reader clears them', async ({
  page,
  appUrl,
}) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const steps = LESSONS.find(({ id }) => id === 'ten-questions')?.lesson.steps ?? [];
  const answers = steps.at(-1)?.question?.answers ?? [];
  const choose = (isRight: boolean): Promise<void> =>
    answerButton(page, answers.find((each) => each.isRight === isRight)?.text ?? '').click();
  await page.goto(`${appUrl}learn#lesson=ten-questions&step=${steps.length}`);
  await choose(false);
  await page.reload();
  await choose(true);
  await expect(page.getByTestId('score')).toHaveText('You got 0 of 1 right on the first try.');
  await page.getByTestId('quiz-again').click();
  await expect(page.getByTestId('lesson-back')).toBeDisabled();
  expect(await page.evaluate(() => JSON.stringify(localStorage))).not.toContain('tabkeeper.quiz');
});

test('a double click on Next does not skip a lesson’s last step', async ({ page, appUrl }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const found = LESSONS.find(({ lesson }) =>
    lesson.steps.slice(-2).every(({ question }) => question === null),
  );
  if (found === undefined) throw new Error('every lesson ends with a question');
  const { id, lesson } = found;
  await page.goto(`${appUrl}learn#lesson=${id}&step=${lesson.steps.length - 1}`);
  await stopped(page);
  await page.getByTestId('lesson-next').dblclick();
  await stopped(page);
  await expect(page).toHaveURL(new RegExp(`lesson=${id}&step=${lesson.steps.length}$`));
});

test('a double click moves a lesson by one step', async ({ page, appUrl }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const found = LESSONS.find(({ lesson }) =>
    lesson.steps.slice(0, 4).every(({ question }) => question === null),
  );
  if (found === undefined) throw new Error('every lesson starts with a question');
  await page.goto(`${appUrl}learn#lesson=${found.id}&step=3`);
  const progress = page.getByRole('progressbar', { name: 'Step' });
  for (const [button, step] of [
    ['lesson-back', '2'],
    ['lesson-next', '3'],
  ] as const) {
    await stopped(page);
    await page.getByTestId(button).dblclick();
    await stopped(page);
    await expect(progress).toHaveAttribute('aria-valuenow', step);
  }
});

/** The short example in docs/lessons.md. */
const EXAMPLE_LESSON = /```\n(tabkeeper lesson[\s\S]*?)```/.exec(
  readFileSync('docs/lessons.md', 'utf8'),
)?.[1];

const drop = (page: Page, text: string): Promise<void> =>
  page.evaluate((content) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([content], 'lesson.txt'));
    dispatchEvent(new DragEvent('drop', { dataTransfer, cancelable: true }));
  }, text);

test('a teacher’s own lesson opens from a dropped file or a link, and a mistake is reported with its line', async ({
  page,
  context,
  appUrl,
}) => {
  if (EXAMPLE_LESSON === undefined) throw new Error('docs/lessons.md has no example');
  await page.goto(`${appUrl}lab`);
  await expect(page.getByTestId('member')).toHaveCount(3);
  await drop(page, EXAMPLE_LESSON.replace('* Yes', '- Yes'));
  const asked = EXAMPLE_LESSON.split('\n').findIndex((line) => line.startsWith('? ')) + 1;
  await expect(page.getByTestId('lesson-problem')).toContainText(`Line ${asked}: `);
  await drop(page, EXAMPLE_LESSON);
  const title = { name: 'Who has to be there?' };
  await expect(page.getByRole('heading', title)).toBeVisible();
  await stopped(page);

  const other = await context.newPage();
  await other.goto(page.url());
  await expect(other.getByRole('heading', title)).toBeVisible();
});

test('a phone shows a lesson’s servers, data, text and all answers on one screen', async ({
  page,
  appUrl,
}) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto(`${appUrl}lab#lesson=leader-crashes`);
  await expect(page.getByTestId('lesson-next')).toBeInViewport({ ratio: 1 });
  await expect(page.getByTestId('ring')).toBeInViewport({ ratio: 1 });
  await page.getByTestId('lesson-next').click();
  const answers = page.getByTestId('lesson-answer');
  await expect(answers).toHaveCount(3);
  await expect(page.getByTestId('lesson-state')).toContainText('42');
  await expect(page.getByTestId('lesson-state')).toBeInViewport({ ratio: 1 });
  for (const answer of await answers.all()) {
    await expect(answer).toBeInViewport({ ratio: 1 });
  }
});
