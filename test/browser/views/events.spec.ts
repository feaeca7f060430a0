/** The Events tab of a reopened tab. */

import { leaderLeaves, openAtFollower, ready, showViews, write } from '../harness/ensemble.ts';
import { expect, test } from '../harness/servers.ts';

test('a reopened tab lists and replays a write from before it opened, and never calls its past missing @gate', async ({
  context,
  appUrl,
}) => {
  const { leader, page } = await openAtFollower(context, appUrl);
  await write(page, '/first', 'x');
  await page.getByTestId('tab-events').click();
  await expect(page.getByTestId('reasons')).toContainText('create /first');
  await leaderLeaves(leader, [page]);

  const reopened = await context.newPage();
  const claims = new Set<string>();
  await reopened.exposeFunction('noteClaim', (claim: string) => claims.add(claim));
  await reopened.addInitScript(() => {
    const note = (claim: string): void => Reflect.get(globalThis, 'noteClaim')(claim);
    new MutationObserver(() => {
      const text = document.body?.textContent ?? '';
      text.match(/No (events|writes|transactions) yet|No older tab|epoch 0/g)?.forEach(note);
    }).observe(document, { subtree: true, childList: true, characterData: true });
  });
  await reopened.goto(page.url());
  await showViews(reopened);
  await ready(reopened);
  await reopened.getByTestId('tab-events').click();
  const rows = reopened.getByTestId('reasons').getByRole('listitem');
  await expect(rows.filter({ hasText: 'the leader, was closed' })).toContainText('still a quorum');
  await expect(reopened.getByTestId('unrecorded')).toBeHidden();
  expect([...claims]).toEqual([]);
  await rows.filter({ hasText: 'create /first' }).getByRole('button', { name: 'Replay' }).click();
  await expect(reopened.getByText('The path of “create /first”').first()).toBeVisible();
});
