/**
 * A page translator replaces text nodes with its own. The page's text must still stay up to date.
 */

import { leaderLeaves, openAtFollower, openSingleServer, write } from '../harness/ensemble.ts';
import { closeTab, status } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

/** As Chrome does: wraps every text in a `font` element, except below `translate="no"`. WebKit uses plain text nodes. */
function translatePage(isPlain: boolean): void {
  for (const element of document.body.querySelectorAll('*')) {
    const isTranslated = element instanceof HTMLElement && element.translate;
    if (!isTranslated || element.matches('script, style, textarea')) continue;
    for (const node of [...element.childNodes]) {
      if (!(node instanceof Text) || node.data.trim() === '') continue;
      node.replaceWith(
        isPlain
          ? node.data
          : Object.assign(document.createElement('font'), { textContent: node.data }),
      );
    }
  }
}

for (const isPlain of [false, true])
  test(`a room that is translated ${isPlain ? 'without' : 'with'} font elements follows a change of leader and the loss of its quorum`, async ({
    context,
    appUrl,
  }) => {
    const { leader, page, other } = await openAtFollower(context, appUrl);
    const former = page.locator(`[data-testid=member][data-sid="${(await status(leader)).sid}"]`);
    await expect(former).toContainText('Leader');
    await page.evaluate(translatePage, isPlain);
    await leaderLeaves(leader, [page, other]);
    const { epoch, leader: elected } = await status(page);
    await expect(former).toContainText(/closed/i);
    await expect(former).not.toContainText('Leader');
    await expect(page.getByTestId('my-epoch')).toHaveText(String(epoch));
    await expect(page.getByTestId('why-now')).toContainText(`server ${elected} took over`);

    await closeTab(other);
    await expect(page.getByTestId('standing')).toContainText('No quorum.');
    await page.evaluate(translatePage, isPlain);
    await page.evaluate(() => globalThis.tabkeeper?.stop());
    await expect(page.getByTestId('standing')).toContainText('This server has stopped.');
  });

test('data is not translated', async ({ context, appUrl }) => {
  const page = await openSingleServer(context, appUrl);
  await write(page, '/greeting', 'good morning');
  await page.getByRole('treeitem', { name: 'greeting' }).click();
  await expect(page.getByTestId('tree')).toContainText('good morning');
  await expect(page.getByTestId('logs')).toContainText('greeting');
  await page.evaluate(translatePage, false);
  await expect(page.locator('font').filter({ hasText: 'Create a node' }).first()).toBeAttached();
  await expect(page.locator('font').filter({ hasText: /greeting|good morning/ })).toHaveCount(0);
});
