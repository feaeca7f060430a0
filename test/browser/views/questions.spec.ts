/** A room's quiz is off until the user turns it on. It then asks for a prediction and checks it against the outcome. */

import {
  leaderLeaves,
  openAtFollower,
  openSingleServer,
  ready,
  showViews,
  splitByLeader,
} from '../harness/ensemble.ts';
import { serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

test('a room with the quiz turned on asks who will lead next, and gives the verdict when that happens', async ({
  context,
  appUrl,
}) => {
  await context.addInitScript(() => localStorage.setItem('tabkeeper.questions', 'on'));
  const { leader, page, other } = await openAtFollower(context, appUrl);
  await showViews(other);
  await leaderLeaves(leader, [page, other]);
  const {
    leader: next,
    others: [last],
  } = await splitByLeader([page, other]);
  if (last === undefined) throw new Error('there is no other tab');
  await last.bringToFront();
  const question = last.getByTestId('quiz');
  await expect(question).toContainText('Who will take over if it fails too?');
  const { sid } = await serving(last);
  await question.getByRole('button', { name: `Server ${sid}` }).click();
  await expect(question).toBeHidden();
  await expect(last.getByTestId('quiz-verdict')).toBeHidden();
  await next.close({ runBeforeUnload: true });
  await expect(last.getByTestId('quiz-verdict')).toHaveText(
    'Not quite. That leaves 1 of 3 servers, and an election needs 2.',
  );
});

test('the quiz is off until it is turned on, which survives a reload', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  const setting = page.getByTestId('ask-me');
  await page.getByTestId('settings').click();
  await expect(setting).not.toBeChecked();
  await setting.click();
  await page.reload();
  await ready(page);
  await page.getByTestId('settings').click();
  await expect(setting).toBeChecked();
});
