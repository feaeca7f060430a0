/** Faults in real tabs: who may inject them, what they do, and how they end. */

import { expect, test } from '../harness/servers.ts';
import type { Page } from '@playwright/test';
import { write } from '../../../src/testing/playwright/tabs.ts';
import { openTab, sees, serving, status } from '../harness/room.ts';
import { shareEnsemble } from '../harness/sharedRoom.ts';

test('a server starts again straight after a crash', async ({ openEnsemble }) => {
  const tab = (await openEnsemble({ servers: 1, ui: false })).tab(1);
  await tab.evaluate(async () => {
    await Promise.all(
      ['crash 1', 'start 1'].map(async (line) => globalThis.tabkeeper?.fault(line)),
    );
  });
  await expect.poll(() => status(tab)).toMatchObject({ epoch: 2, serving: true });
});

test('a user cuts one direction of a link in the diagram, and the audience can only watch @gate', async ({
  openEnsemble,
  context,
}) => {
  const room = await openEnsemble({ ui: false });
  const opener = await room.showViews(1);
  const oneWay = 'Messages from server 1 do not reach server 2';
  await opener.bringToFront();
  await opener.locator('[data-testid=link][data-ends="1-2"]').click();
  await opener.getByRole('button', { name: 'Cut 1 → 2' }).click();
  await expect(opener.getByTestId('faults')).toContainText(oneWay);

  const edited = room.url.replace(/&control=[\w-]+/, '&observer');
  const viewer = await openTab(context, edited);
  await serving(viewer);
  await room.showViews(viewer);
  await expect(viewer.getByTestId('faults')).toContainText(oneWay);
  await expect(viewer.getByTestId('server-menu')).toHaveCount(0);
  await expect(viewer.getByTestId('heal')).toHaveCount(0);
  await viewer.locator('[data-testid=link][data-ends="1-2"]').click();
  await expect(viewer.getByTestId('link-details').getByRole('button')).toHaveAccessibleName(
    'Close',
  );
  await viewer.keyboard.press('Escape');
  const order = viewer.evaluate(() => globalThis.tabkeeper?.fault('heal'));
  await expect(order).rejects.toThrow('does not let it control the room');

  await room.heal();
  await expect(viewer.getByTestId('faults')).toHaveCount(0);

  await room.fault('partition 3 | 1 2');
  await expect(viewer.getByTestId('faults').getByRole('listitem')).toHaveText([
    /^\s*Server 3 is cut off from servers 1 and 2/,
  ]);
  await opener.getByTestId('heal').click();
  await expect(viewer.getByTestId('faults')).toHaveCount(0);
});

test.describe('in a room of three', () => {
  const ensemble = shareEnsemble({ ui: false });

  test('a powered-off server is silent, and a server with a wiped disk gets all data back', async () => {
    const room = ensemble();
    const leader = await room.leader();
    const [victim] = await room.followers();
    if (victim === undefined) throw new Error('no tab is a follower');
    const { sid } = await status(victim);
    for (const tab of [leader, victim]) await room.showViews(tab);
    await write(leader, '/before', 'kept');

    await room.powerOff(sid);
    await expect(leader.getByTestId('faults')).toContainText(
      new RegExp(`Server ${sid} has no power\\s+\\(caused by (you|the user at server)`),
    );
    await sees(leader, sid, 'silent');
    await expect(victim.getByTestId('member').filter({ hasText: 'this tab' })).toContainText(
      'No power',
    );
    await victim.getByTestId('start').click();
    await expect(victim).toHaveZnode('/before', 'kept');

    await room.wipe(sid);
    await expect(leader.getByTestId('faults')).toContainText('its disk is empty');
    await expect(room.wipe(leader)).rejects.toThrow('must keep their data');
    expect((await status(victim)).stopped).not.toBeNull();
    await room.fault(`start ${sid}`);
    await expect(victim).toHaveZnode('/before', 'kept');
  });

  test('a server’s clock can jump, and broken connections are re-established', async () => {
    const room = ensemble();
    const leader = await room.leader();
    const [follower] = await room.followers();
    if (follower === undefined) throw new Error('no tab is a follower');
    const [first, second] = [room.id(leader), room.id(follower)];
    await room.showViews(follower);

    await room.clock(first, 3_600_000);
    await write(leader, '/later', '');
    const aheadMs = await leader.evaluate(async () => {
      const { stat } = (await globalThis.tabkeeper?.client.getData('/later')) ?? {};
      return Number(stat?.ctime) - Date.now();
    });
    expect(aheadMs).toBeGreaterThan(3_000_000);
    await room.heal();

    await room.break(first, second);
    await expect(follower.getByTestId('faults')).toContainText(
      `The connections between servers ${Math.min(first, second)} and ${Math.max(first, second)} were reset`,
    );
    await room.waitForQuorum();
  });

  test('a test can switch slow motion on, and reset ends it but Heal does not', async () => {
    const room = ensemble();
    const settings = () =>
      Promise.all(room.tabs.map((tab) => tab.evaluate(() => tabkeeper?.slowMotion())));
    await room.setSlowMotion(true);
    await room.fault('heal');
    expect(await settings()).toEqual([true, true, true]);
    await room.setSlowMotion(false);
    expect(await settings()).toEqual([false, false, false]);
    await room.setSlowMotion(true);
    await room.reset();
    expect(await settings()).toEqual([false, false, false]);
  });
});

test('an expired session and a client cut off from the servers both lose their ephemeral nodes', async ({
  openEnsemble,
}) => {
  const room = await openEnsemble({ ui: false });
  const leader = await room.leader();
  const [follower] = await room.followers();
  if (follower === undefined) throw new Error('no tab is a follower');
  await room.showViews(leader);
  await expect(room.expire('0x99')).rejects.toThrow('Open sessions: 0x');

  await room.expire(await ownerOf(follower, '/first'));
  await expect(leader).not.toHaveZnode('/first');

  let session = '';
  // Until it reconnects, the tab's client still holds the expired session.
  await expect(async () => void (session = await ownerOf(follower, '/second'))).toPass();
  const { sid } = await status(follower);
  await leader.getByRole('button', { name: `Actions for server ${sid}` }).click();
  await leader.getByTestId('more-faults').click();
  await leader.getByRole('menuitem', { name: 'Clients' }).click();
  await leader
    .getByRole('group', { name: session })
    .getByRole('menuitem', { name: 'Cut off' })
    .click();
  await expect(leader.getByTestId('faults')).toContainText(`Client ${session} is cut off`);
  await expect(leader).not.toHaveZnode('/second', { timeout: 30_000 });
  expect((await status(follower)).serving).toBe(true);
});

/** Creates an ephemeral node through that tab. Returns the id of its session. */
function ownerOf(tab: Page, path: string): Promise<string> {
  return tab.evaluate(async (at) => {
    if (globalThis.tabkeeper === undefined) throw new Error('this tab has no seat yet');
    const { client } = globalThis.tabkeeper;
    await client.create(at, '', { mode: 1 });
    return `0x${client.sessionId.toString(16)}`;
  }, path);
}
