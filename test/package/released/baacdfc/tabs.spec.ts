/** A test written against release baacdfc, with what that release added to `tabkeeper/playwright`. Do not adapt it. */

import { expect, test } from 'tabkeeper/playwright';

test.describe.configure({ timeout: 180_000 });

test('tabs without views, a failpoint for one path, and views on demand', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false, autoHeal: false });
  const leader = ensemble.id(await ensemble.leader());
  const zk = await ensemble.connect({ server: leader });
  const failpoint = await ensemble.failpoint(leader, 'beforeCommit', { path: '/order' });
  await zk.create('/other');
  await expect(zk.create('/order', 'one')).rejects.toThrow();
  await failpoint.reached();
  await expect(ensemble).toHaveZnode('/order', 'one');

  const next = await ensemble.leader();
  await expect(next.getByTestId('tree-view')).toHaveCount(0);
  const page = await ensemble.showViews(next);
  await expect(page.getByRole('treeitem', { name: 'order' })).toBeVisible({ timeout: 45_000 });
});
