/** On the smallest screens, each page's task and next action are in view. `LAYOUT_SCREENSHOTS=<folder>` saves what is checked. */

import { CHALLENGES } from '../../../src/extras/lab/challenges/challenges.ts';
import { EXERCISE_TITLES } from '../../../src/extras/lab/lessons/exerciseTitles.ts';
import { openAtFollower, openSingleServer, write } from '../harness/ensemble.ts';
import { answerButton, LESSONS, stopped } from '../harness/lessons.ts';
import { checkPhone, checkPhones, PHONES } from '../harness/phones.ts';
import { closeTab } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

test.use({ viewport: PHONES.usual, contextOptions: { reducedMotion: 'reduce' } });

const id = (testid: string): string => `[data-testid=${testid}]`;
const REPLAY = { whole: ['back-to-live', 'play', 'next-decision', 'why-now'].map(id) };

for (const [screen, viewport] of Object.entries(PHONES)) {
  test(`every lesson step, challenge and exercise shows its task and next action: ${screen}`, async ({
    page,
    appUrl,
  }) => {
    test.slow();
    await page.setViewportSize(viewport);
    for (const { id: lessonId, lesson } of LESSONS) {
      await page.goto(`${appUrl}learn#lesson=${lessonId}`);
      await expect(page.getByRole('heading', { level: 1 })).toHaveText(lesson.title);
      for (const [index, { question }] of lesson.steps.entries()) {
        const name = `lesson-${lessonId}-${index + 1}`;
        await stopped(page);
        if (question === null) {
          const next = `${id('lesson-next')}:enabled, ${id('next-lesson')}`;
          await checkPhone(page, name, { whole: [next], start: [id('lesson-words')] });
        } else {
          const whole = [
            `${id('pinned-question')}, .question h2`,
            `${id('show-answers')}, ${id('lesson-answer')}`,
          ];
          await checkPhone(page, name, { whole });
          if (await page.getByTestId('show-answers').isVisible()) {
            await page.getByTestId('show-answers').click();
            await checkPhone(page, `${name}-answers`, {
              whole: ['.question h2', id('lesson-answer')],
            });
          }
          await answerButton(
            page,
            question.answers.find(({ isRight }) => isRight)?.text ?? '',
          ).click();
          await stopped(page);
        }
        if (index < lesson.steps.length - 1) await page.getByTestId('lesson-next').click();
      }
    }
    for (const challenge of CHALLENGES) {
      await page.goto(`${appUrl}learn#challenge=${challenge.id}`);
      await expect(page).toHaveTitle(`${challenge.name} · Tabkeeper`);
      await expect(page.getByTestId('standing')).not.toHaveText('Checking…');
      await checkPhone(page, `challenge-${challenge.id}`, {
        whole: [`${id('challenge-brief')}, ${id('challenge')} h1 + p`, id('partition')],
      });
    }
    for (const [exerciseId, title] of Object.entries(EXERCISE_TITLES)) {
      await page.goto(`${appUrl}code#exercise=${exerciseId}`);
      await expect(page).toHaveTitle(`${title} · Tabkeeper`);
      await checkPhone(page, `exercise-${exerciseId}`, {
        whole: [id('task'), id('break-code')],
        start: [id('code')],
      });
    }
  });
}

test('the lab and a failure on the Code page fit a phone @gate', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}lab`);
  await checkPhones(page, 'lab', { whole: ['why-now', 'crash-leader', 'play'].map(id) });
  for (const viewport of [PHONES.small, PHONES.usual]) {
    await page.setViewportSize(viewport);
    await checkPhone(page, 'lab-data', { whole: [], start: ['[role=tabpanel]'] });
  }
  await page.getByTestId('replay-menu').click();
  await page.getByRole('menuitem', { name: 'Last election' }).click();
  await checkPhones(page, 'lab-replay', REPLAY);

  await page.goto(`${appUrl}code#exercise=lock`);
  await page.getByTestId('break-code').click();
  await page.getByTestId('account').waitFor();
  await checkPhones(page, 'code-failure', { whole: [`${id('result')} h2`] });
  await page.setViewportSize(PHONES.usual);
  await checkPhone(page, 'code-steps', { whole: [], start: [id('account')] });
});

test('a room’s timeline keeps its buttons in place, and its replay and faults fit a phone', async ({
  context,
  appUrl,
}) => {
  const { page } = await openAtFollower(context, appUrl);
  const play = page.getByTestId('play');
  for (const viewport of Object.values(PHONES)) {
    await page.setViewportSize(viewport);
    await checkPhone(page, 'room', { whole: ['why-now', 'slow-motion', 'play'].map(id) });
    const box = await play.boundingBox();
    await play.click();
    await checkPhone(page, 'room-paused', { whole: ['back-to-live', 'speed', 'settings'].map(id) });
    expect(await play.boundingBox()).toEqual(box);
    await page.getByTestId('back-to-live').click();
  }
  await page.getByTestId('replay-menu').click();
  await page.getByRole('menuitem', { name: 'Last election' }).click();
  await page.getByTestId('next-decision').click();
  await checkPhones(page, 'room-replay', REPLAY);
  await page.keyboard.press('Escape');

  await page.setViewportSize(PHONES.usual);
  await page.evaluate(() => globalThis.tabkeeper?.fault('partition 3 | 1 2'));
  await checkPhone(page, 'room-fault', { whole: [`${id('faults')} li`, id('heal')] });
  await expect(page.getByTestId('faults').getByRole('button', { name: 'Full text' })).toBeHidden();
});

test('a znode’s history opens on its changes, and the front page on the last room', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  await write(page, '/changed', 'one');
  await page.getByRole('treeitem', { name: 'changed' }).click();
  await page.getByRole('button', { name: 'History', exact: true }).click();
  await checkPhone(page, 'history', { whole: [`${id('history-view')} .history li`] });
  await closeTab(page);

  const front = await context.newPage();
  for (const viewport of [...Object.values(PHONES), { width: 1366, height: 650 }]) {
    await front.setViewportSize(viewport);
    await front.goto(appUrl);
    await checkPhone(front, 'front', { whole: [`${id('recent-rooms')} a`, id('open-room')] });
  }
});
