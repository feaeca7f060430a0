/** The console in a room. `test/components/consolePanel.test.ts` has its input and its commands. */

import type { Page } from '@playwright/test';
import { openRoom, read, showViews } from '../harness/ensemble.ts';
import { expect, test } from '../harness/servers.ts';

test('the console writes to the room, switches between its servers and sends four-letter words to each @gate', async ({
  context,
  appUrl,
}) => {
  const { pages } = await openRoom(context, appUrl, 3);
  const [page] = pages as [Page];
  await showViews(page);
  await page.bringToFront();
  await page.getByTestId('tab-console').click();
  const line = page.getByTestId('console-line');
  const output = page.getByTestId('console-output');
  const run = async (text: string): Promise<void> => {
    await line.fill(text);
    await line.press('Enter');
  };
  await run('4lw srvr all');
  const modes = /^Mode: (leader|follower)$/gm;
  await expect.poll(async () => (await output.innerText()).match(modes)).toHaveLength(3);
  for (const sid of [1, 2, 3]) await expect(output).toContainText(`tab-${sid}:2181:`);

  await run('create -e /mine');
  await expect(output).toContainText('Created /mine');
  expect(await read(page, '/mine')).toBe('');
  await run('config');
  await expect(output).toContainText('server.1=');
  await run('connect tab-2:2181');
  await run('ls /');
  await expect(output).toContainText('[zookeeper]');
  await run('echo cons | nc tab-2 2181');
  await expect(output).toContainText('[zk: tab-2:2181(CONNECTED)');
  await expect(output).toContainText('lop=');

  await run('connect example.org:2181');
  await expect(output).toContainText('is not a server of this room');
});
