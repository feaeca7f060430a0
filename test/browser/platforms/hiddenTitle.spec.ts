/**
 * Safari on macOS suspends a hidden tab after a few minutes, unless the main frame's title has changed more than 5 s after
 * the load and the last click (`WebPageProxy::didReceiveTitleForFrame`). These tests apply that rule to really hidden tabs.
 */

import type { PlainTab } from '../harness/plainChromium.ts';
import { newLink } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

const USER_ACTION_MS = 5_000;

interface TitleChange {
  readonly title: string;
  /** The time since the load or the last click. */
  readonly idleMs: number;
}

declare global {
  var titleChanges: TitleChange[] | undefined;
}

const recordTitles = (tab: PlainTab): Promise<void> =>
  tab.until(
    'its titles are recorded',
    () => {
      const element = document.querySelector('title');
      if (element === null) return false;
      const changes: TitleChange[] = (globalThis.titleChanges = []);
      let activeMs = 0;
      addEventListener('click', () => (activeMs = performance.now()), true);
      new MutationObserver(() =>
        changes.push({ title: document.title, idleMs: performance.now() - activeMs }),
      ).observe(element, { childList: true, characterData: true, subtree: true });
      return true;
    },
    null,
  );

/** A new role does not count, because only a busy machine is late enough with its first one. */
async function expectExemption(tab: PlainTab): Promise<void> {
  await tab.until(
    'the end of its title has changed, and changed back',
    (limitMs) =>
      document.title.endsWith('Tabkeeper') &&
      (globalThis.titleChanges ?? []).some(
        ({ title, idleMs }) => idleMs > limitMs && /^Server 1: .* · Tabkeeper.+$/.test(title),
      ),
    USER_ACTION_MS,
  );
  expect(await tab.evaluate(() => document.visibilityState)).toBe('hidden');
}

test('a server’s tab that opens hidden is exempt from suspension', async ({
  plainBrowser,
  appUrl,
}) => {
  const tab = await plainBrowser.open(appUrl + newLink(1), { isHidden: true });
  await recordTitles(tab);
  await expectExemption(tab);
});

test('a tab with servers in frames is exempt, although it is hidden just after a click', async ({
  plainBrowser,
  appUrl,
}) => {
  const tab = await plainBrowser.open(appUrl + newLink(3));
  await recordTitles(tab);
  await tab.until(
    'it runs the other servers',
    (label) => {
      const buttons = [...document.querySelectorAll('button')];
      buttons.find(({ textContent }) => textContent.includes(label))?.click();
      return document.querySelector('iframe') !== null;
    },
    'Run the other two in this window',
  );
  await plainBrowser.open(`${appUrl}nothing-here`);
  await expectExemption(tab);
});
