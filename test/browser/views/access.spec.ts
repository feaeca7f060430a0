/**
 * Accessibility: keyboard use, reduced motion and screen readers, for the tree, the console, every
 * dialog and each state.
 */

import type { Page } from '@playwright/test';
import { expectAccessible } from '../harness/axe.ts';
import { openSingleServer, read, write } from '../harness/ensemble.ts';
import { newLink, openTab, status } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { shareRoom } from '../harness/sharedRoom.ts';

async function checkAndCloseDialog(page: Page, name: string): Promise<void> {
  await expect(page.getByRole('dialog').locator(':focus')).toBeAttached();
  await expectAccessible(page, '[role=dialog]', name);
  await page.keyboard.press('Escape');
  await expect(page.getByRole('dialog')).toHaveCount(0);
}

test.describe('on a single server', () => {
  const server = shareRoom(openSingleServer);

  test.beforeEach(() => server().getByTestId('tab-data').click());

  test('a user creates, finds, changes and deletes a znode using only the keyboard', async () => {
    const page = server();
    await page.getByRole('button', { name: 'Create a node' }).focus();
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('create-path')).toBeFocused();
    await page.keyboard.press('ControlOrMeta+a');
    await page.keyboard.type('/keys');
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('node-path')).toHaveText('/keys');

    await page.getByRole('tree').focus();
    await page.keyboard.press('Home');
    await expect(page.getByTestId('node-path')).toHaveText('/');
    await page.keyboard.press('ArrowDown');
    await expect(page.getByTestId('node-path')).toHaveText('/keys');

    await page.getByTestId('data').focus();
    await page.keyboard.type('typed');
    await expect(page.getByTestId('save')).toBeEnabled();
    await page.getByTestId('save').focus();
    await page.keyboard.press('Enter');
    await expect.poll(() => read(page, '/keys')).toBe('typed');

    await page.getByTestId('delete').focus();
    await page.keyboard.press('Enter');
    await expect(page.getByTestId('delete-confirm')).toBeEnabled();
    await page.getByTestId('delete-confirm').focus();
    await page.keyboard.press('Enter');
    await expect(page.getByRole('treeitem', { name: 'keys' })).toHaveCount(0);
  });

  test('skip links lead to the side panel, and closing a replay returns the focus', async () => {
    const page = server();
    await write(page, '/focus', '');
    await page.getByRole('link', { name: 'Tabkeeper' }).focus();
    for (let count = 0; count < 2; count++) await page.keyboard.press('Shift+Tab');
    const skip = page.getByRole('link', { name: 'Skip to the side panel' });
    await expect(skip).toBeFocused();
    await expect(skip).toBeInViewport({ ratio: 1 });
    await page.keyboard.press('Enter');
    await page.keyboard.press('Tab');
    await expect(page.getByRole('button', { name: 'Widen' })).toBeFocused();
    await page.keyboard.press('Tab');
    await expect(page.getByTestId('tab-data')).toBeFocused();

    const cell = page.getByRole('link', { name: 'create /focus' });
    await cell.press('Enter');
    await expect(page.getByTestId('play')).toBeFocused();
    await page.keyboard.press('Escape');
    await expect(cell).toBeFocused();

    await page.getByTestId('replay-menu').press('Enter');
    await page.getByRole('menuitem', { name: 'Last election' }).press('Enter');
    await page.getByTestId('replay').getByTestId('back-to-live').press('Enter');
    await expect(page.getByTestId('replay-menu')).toBeFocused();
  });

  test('the list of reasons is a single Tab stop, and the arrow keys move through it', async () => {
    const page = server();
    await page.evaluate(
      async () => void (await window.tabkeeper?.client.setData('/', 'a second row')),
    );
    await page.getByTestId('tab-events').click();
    await expect(page.getByTestId('reason').nth(1)).toBeAttached();
    const sentences = page.getByTestId('reason').locator('summary');
    const focused = sentences.and(page.locator(':focus'));

    await page.getByRole('tabpanel', { name: 'Events' }).locator('.toolbar button').last().focus();
    await page.keyboard.press('Tab');
    await expect(focused).toHaveCount(1);
    await page.keyboard.press('End');
    await expect(sentences.last()).toBeFocused();
    await page.keyboard.press('ArrowUp');
    await expect(sentences.last()).not.toBeFocused();
    await expect(focused).toHaveCount(1);
    await page.keyboard.press('Tab');
    await expect(focused).toHaveCount(0);
    await page.keyboard.press('Shift+Tab');
    await expect(focused).toHaveCount(1);
  });

  test('the Tab key visits only the selected panel, in both directions', async () => {
    const page = server();
    const tab = page.getByTestId('tab-console');
    const focused = page.getByRole('tabpanel', { name: 'Console' }).locator(':focus');
    await tab.click();
    await expect(page.getByTestId('console-line')).toBeVisible();
    await page.keyboard.press('Tab');
    await expect(focused).toHaveCount(1);
    await page.keyboard.press('Shift+Tab');
    await expect(tab).toBeFocused();

    await page.getByTestId('play').focus();
    const anyPanel = page.getByRole('tabpanel').locator(':focus');
    await expect(async () => {
      await page.keyboard.press('Shift+Tab');
      expect(await anyPanel.count()).toBe(1);
    }).toPass();
    await expect(focused).toHaveCount(1);
    await expect(tab).toHaveAttribute('aria-selected', 'true');
  });

  test('the tree, its dialogs and a used console have no accessibility violations', async () => {
    const page = server();
    await write(page, '/shown', 'data');
    await page.getByRole('treeitem', { name: 'shown' }).click();
    await expect(page.getByTestId('data')).toHaveValue('data');
    await page.getByTestId('tab-console').click();
    const line = page.getByTestId('console-line');
    for (const command of ['ls /', 'get /none', 'help']) {
      await line.fill(command);
      await line.press('Enter');
    }
    await expect(page.getByTestId('console-output')).toContainText('4lw');
    await expectAccessible(page);

    await page.getByTestId('tab-data').click();
    for (const opener of ['Create a node', 'Edit ACL', 'Delete']) {
      await page.getByRole('button', { name: opener, exact: true }).click();
      await checkAndCloseDialog(page, opener);
    }
    for (const item of ['Import', 'Compare on all servers', 'Deleted ephemeral znodes']) {
      await page.getByTestId('data-menu').click();
      await page.getByRole('menuitem', { name: item }).click();
      await checkAndCloseDialog(page, item);
      await expect(page.getByTestId('data-menu')).toBeFocused();
    }
  });
});

test('a stopped server has no accessibility violations', async ({ context, appUrl }) => {
  const page = await openTab(context, appUrl + newLink(3));
  await expect(page.getByTestId('standing')).toHaveAttribute('data-standing', 'lostQuorum');
  await page.evaluate(() => globalThis.tabkeeper?.stop());
  await expect(page.getByTestId('standing')).toContainText('This server has stopped.');
  await expect(page.getByTestId('my-state')).toHaveText(/Stopped/);
  await expectAccessible(page);
  await page.getByRole('button', { name: 'Start it again' }).click();
  await expect(page.getByTestId('my-state')).toHaveText(/Looking/);
  await expect.poll(async () => (await status(page)).stopped).toBeNull();
});

/** Chromium's two messages: the site has used its quota, or the whole disk is full. */
const FULL = [
  ['an exhausted storage quota', 'QuotaExceededError', ''],
  ['a full disk', 'UnknownError', 'IO error: 000003.log: FILE_ERROR_NO_SPACE (3::Append::8)'],
] as const;

for (const [what, name, message] of FULL) {
  test(`${what} stops the server, which reports it and can be restarted`, async ({
    context,
    appUrl,
  }) => {
    await context.addInitScript(installFullDisk, [name, message] as const);
    const page = await openSingleServer(context, appUrl);
    await write(page, '/kept', 'yes');
    const setDisk = (word: string): Promise<void> =>
      page.evaluate((text) => new BroadcastChannel('disk').postMessage(text), word);
    await setDisk('full');
    await page.evaluate(() => {
      // This request gets no reply, because the server stops first.
      globalThis.tabkeeper?.client.create('/lost').catch(() => undefined);
    });
    const standing = page.getByTestId('standing');
    await expect(standing).toContainText('This server has stopped.');
    await expect(standing).toContainText('The browser has no room left for this server');
    await expect(page.getByTestId('my-state')).toHaveText(/Stopped/);
    await expectAccessible(page);
    await setDisk('free');
    await page.getByRole('button', { name: 'Start it again' }).click();
    await expect(page.getByTestId('my-state')).toHaveText(/Leader/);
    await expect.poll(() => read(page, '/kept')).toBe('yes');
  });
}

/**
 * Init script: makes IndexedDB in the page's Workers fail as full, switched on and off through the
 * `disk` channel.
 */
function installFullDisk([name, message]: readonly [string, string]): void {
  const text = `
    let isFull = false;
    const { put } = IDBObjectStore.prototype;
    new BroadcastChannel('disk').onmessage = ({ data }) => { isFull = data === 'full'; };
    IDBObjectStore.prototype.put = function (...args) {
      const request = put.apply(this, args);
      if (isFull) {
        const error = new DOMException(${JSON.stringify(message)}, ${JSON.stringify(name)});
        Object.defineProperty(this.transaction, 'error', { value: error });
        this.transaction.abort();
      }
      return request;
    };`;
  globalThis.Worker = class extends Worker {
    constructor(url: string | URL, options?: WorkerOptions) {
      const script = `import ${JSON.stringify(new URL(url, location.href).href)};${text}`;
      super(URL.createObjectURL(new Blob([script], { type: 'text/javascript' })), options);
    }
  };
}

test('the page names the browser features that are missing to run a server', async ({
  context,
  appUrl,
}) => {
  await context.addInitScript(() => {
    Object.defineProperty(globalThis, 'indexedDB', { value: undefined });
  });
  const page = await openTab(context, appUrl + newLink(3));
  await expect(page.getByTestId('unsupported')).toContainText('IndexedDB');
  await expectAccessible(page);
  await expect(page.getByRole('main').getByRole('link', { name: 'Inspect' })).toBeVisible();
});
