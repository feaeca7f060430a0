/** The "Why?" panel: the current decisive event and all earlier ones, each with its evidence. */

import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import Headline from '../../src/ui/explain/Headline.svelte';
import EventList from '../../src/ui/explain/EventList.svelte';
import { lowercaseFirstLetter } from '../../src/events/sentence.ts';
import type { ProbeRecord } from '../../src/core/ports/probe.ts';
import { sessionId, sid } from '../../src/core/wire/ids.ts';
import { show } from './harness/shown.svelte.ts';
import { electionOfThree } from './harness/simulated.ts';
import { FakeStage } from './harness/fakeStage.ts';

const sentences = (): HTMLElement[] => [...document.querySelectorAll('summary')];
const tabStops = (): HTMLElement[] => sentences().filter(({ tabIndex }) => tabIndex === 0);

async function showElection(): Promise<FakeStage> {
  const told = await FakeStage.listening();
  show(Headline, { cluster: told.cluster });
  show(EventList, { cluster: told.cluster });
  await told.addEvents(await electionOfThree());
  await expect.poll(() => sentences().length).toBeGreaterThan(5);
  return told;
}

test('the panel says so when nothing has happened yet', async () => {
  const { cluster } = await FakeStage.listening();
  show(Headline, { cluster });
  show(EventList, { cluster });
  await expect.element(page.getByTestId('why-now')).toHaveTextContent('Nothing has happened yet');
  expect(sentences()).toEqual([]);
});

test('the panel lists causes above their effects, and its headline names the decisive event', async () => {
  const { cluster } = await showElection();
  const told = cluster.explanations.map(({ sentence }) => lowercaseFirstLetter(sentence));
  expect(sentences()).toHaveLength(told.length);
  expect(sentences()[0]?.textContent).toContain(told[0]);
  expect(sentences().at(-1)?.textContent).toContain(told.at(-1));
  await expect
    .element(page.getByTestId('why-now'))
    .toHaveTextContent(
      'Server 3 leads epoch 1, elected over server 2: equally new data, and the higher server number wins.',
    );
});

test('the headline opens its evidence, a vote and a quorum, and Escape closes it', async () => {
  await showElection();
  const rests = page.getByTestId('why-rests');
  await expect.element(rests).not.toBeVisible();
  await page.getByRole('button', { name: /^Why\?/ }).click();
  await expect
    .element(rests)
    .toHaveTextContent(/votes for server 3 instead of (itself|server 2): equally new data/);
  await expect.element(rests).toHaveTextContent('Server 3 leads epoch 1: its history is on disk');
  await expect.element(rests).toHaveTextContent('FastLeaderElection');
  await userEvent.keyboard('{Escape}');
  await expect.element(rests).not.toBeVisible();
});

test('the panel reports the end of both sessions of a closed tab in one row', async () => {
  const told = await showElection();
  const before = sentences().length;
  const expired = (number: bigint, timeMs: number): ProbeRecord => ({
    sid: sid(1),
    timeMs,
    wallTimeMs: timeMs,
    sequence: 1_000_000 + timeMs,
    event: {
      topic: 'session',
      type: 'expired',
      sessionId: sessionId((3n << 56n) + number),
      timeoutMs: 10_000,
    },
  });
  await told.addEvents([expired(1n, 60_000)]);
  await expect.poll(() => sentences().at(-1)?.textContent).toContain('expires session 0x3');
  await told.addEvents([expired(2n, 62_000)]);
  await expect.poll(() => sentences().at(-1)?.textContent).toContain('expires 2 sessions');
  expect(sentences()).toHaveLength(before + 1);
});

test('the headline drops a server that was silent and came back', async () => {
  const told = await showElection();
  const headline = page.getByTestId('why-now');
  const decided = headline.element().textContent;
  const presence = (state: 'silent' | 'here', timeMs: number): ProbeRecord => ({
    sid: sid(1),
    timeMs,
    wallTimeMs: timeMs,
    sequence: 1_000_000 + timeMs,
    event: { topic: 'room', type: 'presence', peer: sid(2), state },
  });
  told.nowMs = 60_000;
  await told.addEvents([presence('silent', 60_000)]);
  await expect.element(headline).toHaveTextContent('Server 1 hears nothing of server 2 any more.');
  await told.addEvents([presence('here', 60_001)]);
  await expect.poll(() => headline.element().textContent).toBe(decided);
});

test('the panel shows details on request, and can show a single server’s events', async () => {
  const told = await showElection();
  const stepCount = sentences().length;
  await page.getByLabelText('Details').click();
  await expect.poll(() => sentences().length).toBeGreaterThan(stepCount);
  expect(sentences().some(({ className }) => className.includes('detail'))).toBe(true);
  await page.getByLabelText('Details').click();
  await expect.poll(() => sentences().length).toBe(stepCount);
  expect(told.cluster.headline?.sid).toBe(3);
});

test('a sentence opens the votes behind it, the rule, and the class in ZooKeeper', async () => {
  await showElection();
  const better = page.getByTestId('reason').filter({ hasText: 'higher server number' }).first();
  await better
    .getByText(/higher server number/)
    .first()
    .click();
  await expect.element(better.getByText('The better vote')).toBeVisible();
  await expect
    .element(better.getByText(/^Server \d, LOOKING, round 1: votes for \d/).first())
    .toBeVisible();
  await expect
    .element(better.getByTestId('source'))
    .toHaveTextContent('FastLeaderElection.totalOrderPredicate');
});

test('the sentence about a follower’s synchronisation opens both zxids, their packet and the rule', async () => {
  await showElection();
  const chosen = page
    .getByTestId('reason')
    .filter({ hasText: 'is missing nothing (empty DIFF)' })
    .first();
  await chosen.getByText('empty DIFF').click();
  await expect.element(chosen.getByText(/^Server \d is at$/)).toBeVisible();
  await expect.element(chosen.getByText('Its committed log holds')).toBeVisible();
  await expect.element(chosen.getByText(/^ACKEPOCH of server \d, zxid 0x0$/)).toBeVisible();
  await expect.element(chosen.getByText('The rule.')).toBeVisible();
  await expect
    .element(chosen.getByTestId('source'))
    .toHaveTextContent('LearnerHandler.syncFollower');
});

test('the list of sentences is a single Tab stop, which remembers the user’s place', async () => {
  const told = await showElection();
  expect(tabStops()).toEqual(sentences().slice(-1));
  sentences()[0]?.focus();
  await userEvent.keyboard('{ArrowDown}{ArrowDown}');
  const third = sentences()[2];
  expect(document.activeElement).toBe(third);
  expect(tabStops()).toEqual([third]);
  await userEvent.keyboard('{End}');
  expect(document.activeElement).toBe(sentences().at(-1));
  await userEvent.keyboard('{Home}{ArrowUp}{ArrowDown}{Enter}');
  const second = sentences()[1];
  expect(second?.closest('details')?.open).toBe(true);

  // A new entry at the end does not move the Tab stop.
  const [newest] = told.cluster.explanations.slice(-1);
  if (newest === undefined) throw new Error('the panel has no explanation');
  const later = newest.record.timeMs + 1;
  const count = sentences().length;
  await told.addEvents([{ ...newest.record, timeMs: later, sequence: newest.record.sequence + 1 }]);
  await expect.poll(() => sentences().length).toBe(count + 1);
  expect(document.activeElement).toBe(second);
  expect(tabStops()).toEqual([second]);
});

test('a user who has scrolled down can return to the newest sentence', async () => {
  await showElection();
  const back = page.getByRole('button', { name: 'Back to the newest' });
  const list = page.getByTestId('reasons').element();
  expect(back.elements()).toEqual([]);
  list.scrollTo({ top: 0 });
  await back.click();
  await expect.poll(() => list.scrollHeight - list.scrollTop - list.clientHeight).toBeLessThan(2);
  await expect.poll(() => back.elements()).toEqual([]);
});
