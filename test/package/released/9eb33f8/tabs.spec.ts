/** A test written against release 9eb33f8, with what that release added to `tabkeeper/playwright` and the page. Do not adapt it. */

import { expect, newLink, openTab, test } from 'tabkeeper/playwright';

const soon = expect.configure({ timeout: 60_000 });

test.describe.configure({ timeout: 180_000 });

test('the results of a slowed election, and the topics of the headline', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false, autoHeal: false, timeoutMs: 60_000 });
  const [follower = await ensemble.leader()] = await ensemble.followers();
  const page = await ensemble.showViews(follower);
  const expectTopic = (topic: string | RegExp) =>
    soon(page.getByTestId('why-now')).toHaveAttribute('data-topic', topic);
  await expectTopic(/^(news|leading)$/);
  await ensemble.setSlowMotion(true);
  await Promise.all([expectTopic('electing'), ensemble.closeLeader()]);
  await soon(page.getByTestId('election-results')).toContainText('DIFF');
  await expectTopic(/^(news|missing)$/);

  for (const tab of ensemble.tabs) if (tab !== page) await ensemble.closeTab(tab);
  await expectTopic('noQuorum');
  // An extra argument only causes a warning.
  await Reflect.apply(ensemble.stop, ensemble, [page, 1]);
  await expectTopic('stopped');
});

test('a link that passes on projector mode', async ({ context, tabkeeperUrl }) => {
  const page = await openTab(context, `${tabkeeperUrl}?projector${newLink(1)}`);
  await soon(page.getByTestId('why-now')).toBeVisible();
  await soon(page.locator('html')).toHaveAttribute('data-size', 'projector');
});
