/** "Run the other two in this window": real servers in frames of one tab. */

import type { Page } from '@playwright/test';
import { ready, read, servesWithout, write } from '../harness/ensemble.ts';
import { newLink, openTab, seated, sees, serving, status } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

const card = (page: Page, sid: number) => page.locator(`[data-testid=member][data-sid="${sid}"]`);
const servingCards = (page: Page) =>
  page.locator('[data-testid=member]:is([data-state=LEADING], [data-state=FOLLOWING])');

async function closeFrame(page: Page, sid: number): Promise<void> {
  await card(page, sid).getByTestId('server-menu').click();
  await page.getByTestId('close-frame').click();
  await sees(page, sid, 'closed');
}

/** Reads through the server in that frame. */
const readInFrame = (page: Page, sid: number, path: string): Promise<string> =>
  page
    .frameLocator(`iframe[title="Server ${sid}"]`)
    .locator('html')
    .evaluate(async (_, wanted) => {
      const client = globalThis.tabkeeper?.client;
      await client?.sync(wanted);
      return new TextDecoder().decode((await client?.getData(wanted))?.data ?? undefined);
    }, path);

test(
  'one tab forms a quorum, survives closing the leader’s frame, and loses no write',
  { tag: ['@durability', '@gate'] },
  async ({ context, appUrl }) => {
    const page = await openTab(context, appUrl + newLink(3));
    await page.getByRole('button', { name: 'Run the other two in this window' }).click();
    await expect(servingCards(page)).toHaveCount(3);
    await ready(page);
    await write(page, '/before', 'one');
    for (const frame of page.mainFrame().childFrames()) {
      await expect(frame.locator('#app > *')).toHaveCount(0);
    }

    // The logs were empty, so a higher id than this tab's has won.
    const former = (await status(page)).leader ?? 0;
    expect(former).toBeGreaterThan(1);
    await closeFrame(page, former);
    await servesWithout(page, former);
    await ready(page);
    await write(page, '/meanwhile', 'two');
    await card(page, former).getByRole('button', { name: 'Reopen' }).click();
    await expect(card(page, former)).toHaveAttribute('data-state', 'FOLLOWING');
    await expect(async () => {
      expect(await readInFrame(page, former, '/before')).toBe('one');
      expect(await readInFrame(page, former, '/meanwhile')).toBe('two');
    }).toPass();

    // A reload keeps this tab's seat, and which frames were open.
    await closeFrame(page, former);
    await page.reload();
    expect((await serving(page)).sid).toBe(1);
    expect(await read(page, '/meanwhile')).toBe('two');
    await expect(card(page, former).getByRole('button', { name: 'Reopen' })).toBeVisible();
    await expect(page.locator('iframe')).toHaveCount(1);
  },
);

test('frames take only the free seats, also on a phone', async ({ context, appUrl }) => {
  const url = appUrl + newLink(5);
  const page = await openTab(context, url);
  await page.setViewportSize({ width: 390, height: 844 });
  await seated(page);
  await seated(await openTab(context, url));
  await page.bringToFront();
  await page.getByRole('button', { name: 'Run the other three in this window' }).click();
  await expect(servingCards(page)).toHaveCount(5);
  await expect(page.locator('iframe')).toHaveCount(3);
  await expect(page.getByTestId('run-in-window')).toHaveCount(0);
});

test('the page says why a server cannot start in a frame, and offers its seat again', async ({
  context,
  appUrl,
}) => {
  const page = await openTab(context, appUrl + newLink(3));
  await seated(page);
  await context.route(/worker-.*\.js/, (route) => route.abort());
  await page.getByTestId('run-in-window').click();
  await expect(page.getByTestId('frame-failed')).toContainText('could not be loaded');
  await expect(page.getByTestId('run-in-window')).toHaveText('Run the other two in this window');
  await expect(page.locator('iframe')).toHaveCount(0);
});
