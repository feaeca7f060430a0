/** A test written against release 507b058, with what that release added to `tabkeeper/playwright` and the page. Do not adapt it. */

import { expect, seated, sees, servesWithout, serving, test } from 'tabkeeper/playwright';

const LONG = { timeout: 60_000 };
const SHORT = { timeout: 100 };

test.describe.configure({ timeout: 180_000 });

test('waits with their own timeouts, and the standing of a frozen tab', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false, autoHeal: false, timeoutMs: 600_000 });
  const former = await ensemble.closeLeader(LONG);
  const leader = await ensemble.leader(LONG);
  await servesWithout(leader, former, LONG);
  await sees(leader, former, 'closed', LONG);
  const [follower = leader] = await ensemble.followers(LONG);
  const standing = (await ensemble.showViews(follower)).getByTestId('standing');
  await expect(standing).toHaveAttribute('data-standing', 'serving', LONG);

  await ensemble.freeze(follower);
  await expect(standing).toHaveAttribute('data-standing', 'stopped', LONG);
  await expect(ensemble.leader(SHORT)).rejects.toThrow();
  await expect(ensemble.followers(SHORT)).rejects.toThrow();
  await expect(ensemble.waitForQuorum(SHORT)).rejects.toThrow();

  await ensemble.thaw(follower);
  const reopened = await ensemble.reopen(LONG);
  expect(await seated(reopened, LONG)).toBe(former);
  expect((await serving(reopened, LONG)).sid).toBe(former);
  await ensemble.waitForQuorum(LONG);
});

test('the roles and settings in Invite', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 1 });
  const page = await ensemble.leader(LONG);
  await page.getByTestId('share').click();
  await page.getByTestId('invite-watch').check();
  await expect(page.getByTestId('room-link')).toHaveValue(/&observer$/);
  await page.keyboard.press('Escape');
  await page.getByTestId('share').click();
  await page.getByTestId('close-room').check();
  await expect(page.getByTestId('close-room')).toBeChecked();
});
