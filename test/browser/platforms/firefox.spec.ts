/**
 * An audience brings all kinds of phones, so Firefox must join a room and show the same views as
 * Chromium.
 */

import { linked, newLink, openTab, seated, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { read, write } from '../harness/ensemble.ts';

test('Firefox and Chromium tabs form one ensemble over WebRTC', async ({
  context,
  firefox,
  appUrl,
}) => {
  const url = appUrl + newLink(3);
  const first = await openTab(context, url);
  expect(await seated(first)).toBe(1);
  const second = await openTab(context, url);
  expect(await seated(second)).toBe(2);
  const third = await firefox.open(url);
  await third.until('it serves', () => globalThis.tabkeeper?.status().serving === true, null);
  await linked(first, 3, 'webrtc');
  await linked(second, 3, 'webrtc');

  await third.evaluate(() => globalThis.tabkeeper?.client.create('/from', 'Firefox'));
  expect(await read(first, '/from')).toBe('Firefox');
  await second.close({ runBeforeUnload: true });
  await third.until(
    'it serves without server 2',
    () => {
      const now = globalThis.tabkeeper?.status();
      return now?.serving === true && now.leader !== 2;
    },
    null,
  );
  await serving(first);
  await write(first, '/of', 'Chromium');
  const found = await third.evaluate(async () => {
    const client = globalThis.tabkeeper?.client;
    await client?.sync('/');
    const { data } = (await client?.getData('/of')) ?? { data: null };
    return new TextDecoder().decode(data ?? new Uint8Array());
  });
  expect(found).toBe('Chromium');
});

test('every view of the page opens in Firefox', async ({ firefox, appUrl }) => {
  const tab = await firefox.open(appUrl + newLink(1));
  await tab.evaluate(() => {
    const errors: string[] = [];
    Object.assign(globalThis, { errors });
    addEventListener('error', ({ message }) => errors.push(message));
    addEventListener('unhandledrejection', ({ reason }) => errors.push(String(reason)));
  });
  await tab.until('it serves', () => globalThis.tabkeeper?.status().serving === true, null);
  await tab.evaluate(() => globalThis.tabkeeper?.client.create('/seen', 'in all views'));
  const press = (name: string): Promise<void> =>
    tab.until(
      `there is a button ${name}`,
      (wanted) => {
        const all = [...document.querySelectorAll('button')];
        const button = all.find(({ textContent }) => textContent.trim() === wanted);
        button?.click();
        return button !== undefined;
      },
      name,
    );
  const shows = (testId: string, text: string): Promise<void> =>
    tab.until(
      `${testId} shows ${text}`,
      ([id, wanted]) =>
        [...document.querySelectorAll(`[data-testid="${id}"]`)].some(({ textContent }) =>
          textContent.includes(wanted),
        ),
      [testId, text] as const,
    );

  await press('Messages');
  await shows('sequence', 'rows');
  await press('Storage');
  await shows('storage-view', 'log.100000001');
  await press('History');
  await shows('history-view', '/seen');
  await tab.until(
    'the tree shows the node',
    () => document.querySelector('[data-path="/seen"]') !== null,
    null,
  );
  expect(
    await tab.evaluate(() => Object.getOwnPropertyDescriptor(globalThis, 'errors')?.value),
  ).toEqual([]);
});
