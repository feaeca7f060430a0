/** The sequence view: reading an election and a write, selecting an arrow, filtering and saving. */

import type { Page } from '@playwright/test';
import { readFile } from 'node:fs/promises';
import { expectAccessible } from '../harness/axe.ts';
import { leaderLeaves, openAtFollower, write } from '../harness/ensemble.ts';
import { status } from '../harness/room.ts';
import { chooseMessage } from '../harness/sequence.ts';
import { expect, test } from '../harness/servers.ts';

async function savedBy(page: Page, item: string): Promise<string> {
  const saving = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Export messages' }).click();
  await page.getByRole('menuitem', { name: item }).click();
  return readFile(await (await saving).path(), 'utf8');
}

test('the sequence shows an election and the start of a new leader, explains every arrow, and can be saved', async ({
  context,
  appUrl,
}) => {
  const { leader, page, other } = await openAtFollower(context, appUrl);
  await page.getByTestId('tab-messages').click();
  await expect(page.getByLabel('Every message')).toBeChecked();
  // A tab that joins later sees how the current leader started.
  await page.getByTestId('sequence-path').fill('NEWLEADER');
  await expect(page.getByTestId('sequence-rows').getByRole('option').first()).toBeVisible();
  await page.getByTestId('sequence-path').fill('');
  await leaderLeaves(leader, [page, other]);
  const { leader: next } = await status(page);
  await write(page, '/written', 'x');

  let svg = '';
  await expect(async () => {
    svg = await savedBy(page, 'Save as SVG');
    // The second leader's handshake, in order.
    expect(svg).toMatch(
      /UPTODATE.*Vote for.*FOLLOWERINFO.*LEADERINFO.*ACKEPOCH.*DIFF.*NEWLEADER.*ACK.*UPTODATE.*\/written/,
    );
  }).toPass();
  expect(svg).toMatch(/^<svg /);
  for (const word of ['Server 1', `Vote for ${next}`]) expect(svg).toContain(word);
  await page.getByRole('button', { name: 'Export messages' }).click();
  await expect(page.getByRole('menuitem'), 'JSON Lines would have values').toHaveText([
    'Save as SVG',
  ]);
  await page.keyboard.press('Escape');

  const rows = page.getByTestId('sequence-rows');
  await page.getByTestId('sequence-path').fill('/written');
  await expect(page.getByTestId('sequence-count')).toHaveText(/^[1-9]\d? of /);
  const detail = await chooseMessage(page, 'PROPOSAL');
  await expect(detail.getByRole('row', { name: /type PROPOSAL/ })).toContainText('00 00 00 02');
  await expect(detail.getByRole('row', { name: /path/ })).toContainText('/written');
  await expect(rows.getByRole('option', { selected: true })).toContainText('from server');
  await expectAccessible(page, '[data-testid=sequence]');

  // Filters without a match say so, and clearing them brings everything back.
  await page.getByTestId('sequence-session').fill('0xdead');
  await expect(page.getByTestId('sequence-count')).toHaveText(/^0 of /);
  await page.getByTestId('sequence-session').fill('');
  await page.getByTestId('sequence-path').fill('');
  await expect(rows.getByRole('option').first()).toBeVisible();
});

test('a user finds a write by its znode, session, message types and servers, and clicks its arrow @gate', async ({
  context,
  appUrl,
}) => {
  const { page, leader } = await openAtFollower(context, appUrl);
  const [{ sid }, { sid: leaderSid }] = [await status(page), await status(leader)];
  await page.getByTestId('tab-messages').click();
  await expect(page.getByTestId('sequence-rows')).toBeVisible();
  await write(page, '/found', 'x');
  const session = await page.evaluate(
    () => `0x${globalThis.tabkeeper?.client.sessionId.toString(16) ?? ''}`,
  );
  const count = page.getByTestId('sequence-count');
  const shown = async (): Promise<number> => Number.parseInt(await count.innerText(), 10);
  // This tab's own end of each: the request, the proposal, the acknowledgement and the commit.
  await page.getByTestId('sequence-path').fill('/found');
  await expect.poll(shown).toBeGreaterThanOrEqual(4);
  await page.getByTestId('sequence-session').fill(session);
  await expect.poll(shown).toBeGreaterThanOrEqual(4);

  const moreFilters = page.getByRole('button', { name: 'More filters' });
  await moreFilters.click();
  const kinds = page.getByRole('group', { name: 'Show' });
  for (const kind of ['Votes', 'Leader sync', 'Proposals', 'ACKs', 'Commits', 'Server events']) {
    await kinds.getByRole('checkbox', { name: kind }).uncheck();
  }
  await expect.poll(shown).toBe(1);
  await page.keyboard.press('Escape');
  await page.getByTestId('sequence-rows').getByRole('option').click();
  const detail = page.getByTestId('message-detail');
  await expect(detail).toContainText('REQUEST create /found');
  await expect(detail).toContainText(
    `Server ${sid} forwards a client’s request to server ${leaderSid}`,
  );
  await expect(detail.getByRole('row', { name: /session/ })).toContainText(session);
  await expect(detail.getByRole('row', { name: /operation/ })).toContainText('create');

  await moreFilters.click();
  const servers = page.getByRole('group', { name: 'Servers' });
  await servers.getByRole('checkbox', { name: String(leaderSid) }).uncheck();
  await expect(page.getByTestId('sequence')).toContainText('No messages match');
});
