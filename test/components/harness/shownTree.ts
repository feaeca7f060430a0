/** The data panel on a real server that has `/app` and `/app/part`. */

import { flushSync } from 'svelte';
import { expect, onTestFinished, vi } from 'vitest';
import { page } from 'vitest/browser';
import { deleteRoomData } from '../../../src/platform/browser/disk/roomData.ts';
import { SessionEndings } from '../../../src/ui/state/sessionEndings.ts';
import { SessionOwners } from '../../../src/ui/state/sessionOwners.ts';
import DataPanel from '../../../src/ui/panels/data/DataPanel.svelte';
import { CONFIRMATION_MS } from '../../../src/ui/panels/data/notices/confirmationTime.ts';
import { show } from './shown.svelte.ts';
import { liveServer } from './simulated.ts';

export const znode = (name: string) => page.getByRole('treeitem', { name, exact: true });
export const path = page.getByTestId('node-path');
export const field = page.getByTestId('data');

/** On a busy machine, a confirmation could go between two steps of a test. Returns a function that lets its time pass. */
function holdConfirmations(): () => void {
  const start = window.setInterval.bind(window);
  const held: (() => void)[] = [];
  const spy = vi.spyOn(window as Window, 'setInterval').mockImplementation((handler, delayMs) => {
    if (delayMs !== CONFIRMATION_MS) return start(handler, delayMs);
    held.push(handler as () => void);
    return 0;
  });
  onTestFinished(() => spy.mockRestore());
  return () => flushSync(held.at(-1));
}

export async function showTree(isServing = true) {
  onTestFinished(() => sessionStorage.clear());
  onTestFinished(() => deleteRoomData(''));
  const ageConfirmation = holdConfirmations();
  const server = await liveServer();
  const writer = server.client();
  await writer.create('/app', 'data');
  await writer.create('/app/part', 'a part');
  const client = server.client();
  // `/app` starts collapsed, as in a large tree.
  vi.spyOn(client, 'getAllChildrenNumber').mockResolvedValueOnce(Infinity);
  const endings = new SessionEndings();
  const sessions = {
    owners: new SessionOwners(),
    holderOf: () => null,
    ask: () => new Promise<never>(() => {}),
    get endings() {
      return endings.all;
    },
    endingOf: (path: string) => endings.of(path),
  };
  let pageClient = client;
  let notify = (): void => undefined;
  const onhistory = vi.fn<(path: string) => void>();
  const { host, change } = show(DataPanel, {
    server: {
      shareUrl: 'http://here/',
      sid: 1,
      onChange: (listener: () => void) => {
        notify = listener;
        return () => undefined;
      },
    },
    clients: {
      get pageClient() {
        return pageClient;
      },
      clientWorld: server.world,
    },
    members: [],
    sessions,
    isServing,
    hasStoredData: false,
    aclChangeCount: 0,
    onhistory,
  });
  host.style.cssText = 'display: flex; flex-direction: column; height: 36rem; width: 36rem';
  if (isServing) await expect.element(znode('app')).toBeVisible();
  const renewSession = (next = server.client()): void => {
    pageClient = next;
    notify();
  };
  return {
    host,
    server,
    writer,
    client,
    change,
    renewSession,
    ageConfirmation,
    endings,
    onhistory,
    owners: sessions.owners,
  };
}

export async function chooseInMenu(testId: string): Promise<void> {
  await page.getByTestId('data-menu').click();
  await page.getByTestId(testId).click();
}
