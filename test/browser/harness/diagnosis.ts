/** Collects each tab's state when a test fails, attaches it to the report and prints a summary. */

import type { Page, TestInfo } from '@playwright/test';
import { withinTime } from './withinTime.ts';

/** A crashed or frozen page does not answer at all. */
const ANSWER_WAIT_MS = 5_000;
/** How many recent events are printed. The attachment has all that the tab kept. */
const SHORT_EVENT_COUNT = 60;

interface TabReport {
  readonly title: string;
  readonly body: string;
  /** Oldest first. */
  readonly events: readonly string[];
}

/** A Playwright page, or a tab in a browser that the test drives directly. */
interface Tab extends Partial<Pick<Page, 'pageErrors' | 'requests'>> {
  evaluate<Result>(inPage: () => Result): Promise<Awaited<Result>>;
}

/** Does nothing unless the test failed. Call it before closing the tabs' browser. */
export async function diagnose(tabs: readonly Tab[], testInfo: TestInfo): Promise<void> {
  if (testInfo.status === testInfo.expectedStatus) return;
  for (const [index, tab] of tabs.entries()) {
    const name = `tab ${index + 1} of ${tabs.length}`;
    const { title, body, events } = await reportOf(tab);
    console.log([`-- ${name}: ${title}`, body, ...events.slice(-SHORT_EVENT_COUNT)].join('\n'));
    await testInfo.attach(`${name}, ${title}`, {
      body: [body, ...events].join('\n'),
      contentType: 'text/plain',
    });
  }
}

async function reportOf(tab: Tab): Promise<TabReport> {
  const silent = (why: string): TabReport => ({ title: why, body: '', events: [] });
  const asked = Promise.all([tab.evaluate(collectTabReport), listLoadProblems(tab)])
    .then(([report, problems]) => ({ ...report, body: [report.body, ...problems].join('\n') }))
    .catch((error: unknown) => silent(String(error)));
  return withinTime(ANSWER_WAIT_MS, asked, silent('does not answer'));
}

/** A page whose views never appear looks the same after an exception as while their code is still loading. */
async function listLoadProblems(tab: Tab): Promise<string[]> {
  const [errors = [], requests = []] = await Promise.all([tab.pageErrors?.(), tab.requests?.()]);
  const loaded = await tab.evaluate(() => performance.getEntries().map(({ name }) => name));
  return [
    ...errors.map(({ stack, message }) => `uncaught ${stack ?? message}`),
    ...requests
      .filter((request) => !request.isNavigationRequest() && !loaded.includes(request.url()))
      .map((request) => `unfinished ${request.url()}`),
  ];
}

/** Runs in the page. */
function collectTabReport(): TabReport {
  const plain = (value: unknown): string =>
    JSON.stringify(value, (_key, inner: unknown) =>
      typeof inner === 'bigint' ? `0x${BigInt.asUintN(64, inner).toString(16)}` : inner,
    );
  const room = globalThis.tabkeeper;
  const page = `${document.visibilityState}, ${Math.round(performance.now())} ms old`;
  if (room === undefined) {
    return {
      title: `no seat yet (${page})`,
      body: document.querySelector('body')?.innerText ?? '',
      events: [],
    };
  }
  const { sid, state, serving } = room.status();
  return {
    title: `server ${sid}, ${state}, ${serving ? 'serves' : 'does not serve'} (${page})`,
    body: [
      `status ${plain(room.status())}`,
      ...room.members().map((member) => `member ${plain(member)}`),
      `client ${room.client.state}`,
    ].join('\n'),
    events: room.events.map(
      ({ wallTimeMs, event }) =>
        `${new Date(wallTimeMs).toISOString().slice(14, 23)} ${plain(event)}`,
    ),
  };
}
