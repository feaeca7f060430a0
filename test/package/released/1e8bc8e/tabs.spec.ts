/** A test written against release 1e8bc8e, with what that release added to `tabkeeper/playwright`. Do not adapt it. */

import { expect, test } from 'tabkeeper/playwright';

test.describe.configure({ timeout: 180_000 });

test('toHaveQuorum, and a fault that outlives a tab', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, autoHeal: false });
  await expect(ensemble).toHaveQuorum();
  const [one = 0, other = 0] = (await ensemble.followers()).map((tab) => ensemble.id(tab));
  await ensemble.slow(one, other, 5);
  await ensemble.closeTab(one);
  await ensemble.kill(other);
  await expect(ensemble).not.toHaveQuorum();

  await ensemble.restart(one);
  await expect(ensemble).toHaveQuorum();
  expect(await ensemble.tab(one).evaluate(() => globalThis.tabkeeper?.faults())).toContainEqual(
    expect.objectContaining({ server: one, part: `from ${other}`, state: 'slow', delayMs: 5 }),
  );
});
