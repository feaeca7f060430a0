/** The headline with its "Why?", and the Events tab. */

import { createRawSnippet } from 'svelte';
import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import type { ProbeEvent, ProbeRecord } from '../../src/core/ports/probe.ts';
import { sessionId, sid, zxid } from '../../src/core/wire/ids.ts';
import { OpCode } from '../../src/core/wire/opCodes.ts';
import EventList from '../../src/ui/views/explain/EventList.svelte';
import Headline from '../../src/ui/views/headline/Headline.svelte';
import { snapshotOf } from '../unit/ui/snapshot/snapshotOf.ts';
import { FakeStage } from './harness/fakeStage.ts';
import { show } from './harness/shown.svelte.ts';
import { electionOfThree } from './harness/simulated.ts';
import { wordExplanation } from '../../src/events/narration/sentences/explanationText.ts';

const headline = page.getByTestId('why-now');
const whyButton = page.getByRole('button', { name: 'Why?' });
const popover = page.getByTestId('why-popover');
const rows = (): HTMLElement[] => [...document.querySelectorAll('summary')];
const tabStops = (): HTMLElement[] => rows().filter(({ tabIndex }) => tabIndex === 0);

const ELECTED = 'Server 3 is the leader. The logs were all empty, so the highest id won.';

const at = (timeMs: number, event: ProbeEvent): ProbeRecord => ({
  sid: sid(1),
  timeMs,
  wallTimeMs: timeMs,
  sequence: 1_000_000 + timeMs,
  event,
});

const presence = (timeMs: number, peer: number, state: 'silent' | 'here'): ProbeRecord =>
  at(timeMs, { topic: 'room', type: 'presence', peer: sid(peer), state });

async function afterElection(): Promise<FakeStage> {
  const fake = await FakeStage.listening();
  await fake.addEvents(await electionOfThree());
  return fake;
}

async function showHeadline(): Promise<FakeStage> {
  const fake = await afterElection();
  show(Headline, { cluster: fake.cluster });
  await expect.element(headline).toMatchTextContent(ELECTED);
  return fake;
}

const silence = (fake: FakeStage, peer: number): Promise<void> =>
  fake.addEvents([presence(60_000, peer, 'silent')]);

async function showEvents(): Promise<FakeStage> {
  const fake = await afterElection();
  show(EventList, { cluster: fake.cluster });
  await page.getByTestId('steps').click();
  await expect.poll(() => rows().length).toBeGreaterThan(5);
  return fake;
}

test('an election is one row, which opens to its sentences and one source', async () => {
  show(EventList, { cluster: (await afterElection()).cluster });
  const row = page.getByTestId('reason');
  await expect.element(row).toMatchTextContent(/Server 3 was elected.*the highest id won/);
  await expect.element(row).not.toMatchTextContent('won the election');
  await row.click();
  await expect.element(row).toMatchTextContent('won the election');
  await expect.element(row.getByTestId('source')).toMatchTextContent('FastLeaderElection');
  expect(rows()).toHaveLength(1);
});

test('a warning keeps its row, which only its own server’s filter shows', async () => {
  const fake = await afterElection();
  show(EventList, { cluster: fake.cluster });
  await fake.addEvents([
    at(60_000, { topic: 'peer', type: 'warning', message: 'its disk is slow' }),
  ]);
  await expect
    .element(page.getByRole('log'))
    .toMatchTextContent('Server 1 warned Its disk is slow.');
  await page.getByTestId('whose').selectOptions('2');
  await expect.element(page.getByTestId('reason')).toMatchTextContent('Server 3 was elected');
});

test('the headline and the list say so when nothing has happened yet', async () => {
  const { cluster } = await FakeStage.listening();
  show(Headline, { cluster });
  show(EventList, { cluster });
  await expect.element(headline).toMatchTextContent('Nothing has happened yet');
  await expect.element(page.getByRole('log')).toMatchTextContent('No events yet');
  expect(whyButton.query()).toBeNull();
});

test('the list names a server whose tab closed before this one opened', async () => {
  const fake = await FakeStage.listening();
  show(EventList, { cluster: fake.cluster });
  const status = { state: null, serving: false, zxid: null, loggedZxid: null, epoch: null };
  const seat = { ...status, kind: 'participant', presence: 'absent', disk: 'here' } as const;
  await fake.addEvents([at(1, { topic: 'room', type: 'seat', peer: sid(3), seat })]);
  const note = page.getByTestId('unrecorded');
  await expect.element(note).toMatchTextContent('Earlier events of server 3 are missing.');
  await page.getByTestId('whose').selectOptions('2');
  await expect.element(note).not.toBeInTheDocument();
});

test('while the past is loading, the list says so, calls nothing missing, and has only live events', async () => {
  const fake = await afterElection();
  const follow = (loadingUntilMs: number | null) =>
    fake.cluster.followRoom({
      snapshot: snapshotOf([], { timeline: fake.cluster.timeline, loadingUntilMs }),
      update: () => undefined,
    });
  const status = { state: null, serving: false, zxid: null, loggedZxid: null, epoch: null };
  const seat = { ...status, kind: 'participant', presence: 'absent', disk: 'here' } as const;
  await fake.addEvents([at(50_000, { topic: 'room', type: 'seat', peer: sid(4), seat })]);
  follow(50_000);
  show(EventList, { cluster: fake.cluster });
  const log = page.getByRole('log');
  await expect.element(log).toMatchTextContent(/^Loading earlier events…$/);
  await fake.addEvents([
    at(60_000, { topic: 'peer', type: 'warning', message: 'its disk is slow' }),
  ]);
  await expect.element(page.getByTestId('reason')).toMatchTextContent('Its disk is slow.');
  await page.getByTestId('steps').click();
  await expect.poll(() => rows()).toHaveLength(1);
  expect(page.getByTestId('unrecorded').query()).toBeNull();
  await page.getByTestId('steps').click();
  follow(null);
  await expect.element(log).toMatchTextContent('Server 3 was elected');
  await expect.element(log).not.toMatchTextContent('Loading');
});

test('“Why?” marks the value that decided the election, and keeps the rule under “Details”', async () => {
  await showHeadline();
  await whyButton.click();
  await expect.element(popover).toMatchTextContent('Server 3 won the votes of a quorum');
  await expect
    .element(popover.getByRole('row', { name: /^Server 3/ }))
    .toMatchTextContent(/3\s*highest$/);
  const source = popover.getByText('FastLeaderElection.totalOrderPredicate');
  await expect.element(source).not.toBeVisible();
  await popover.getByText('Details').click();
  await expect.element(source).toBeVisible();
  const lesson = popover.getByRole('link', { name: 'Rounds and votes' }).first();
  await expect.element(lesson).toHaveAttribute('href', './learn.html#lesson=rounds-and-votes');
  await expect.element(lesson).toHaveAttribute('target', '_blank');
});

test('“Why?” closes on Escape and on a second click', async () => {
  await showHeadline();
  await whyButton.click();
  await expect.element(popover).toBeVisible();
  await userEvent.keyboard('{Escape}');
  await expect.element(popover).not.toBeInTheDocument();
  await expect.element(whyButton).toHaveFocus();
  await whyButton.click();
  await expect.element(popover).toBeVisible();
  await whyButton.click();
  await expect.element(popover).not.toBeInTheDocument();
});

test('a live headline follows the cluster at once', async () => {
  const fake = await showHeadline();
  await silence(fake, 2);
  expect(headline.element()).toMatchTextContent('Server 2 is not responding.');
});

test('the headline stops naming a lost leader at once, without changing its height', async () => {
  const fake = await showHeadline();
  const height = (): number | undefined => headline.element().closest('div')?.offsetHeight;
  const before = height();
  await silence(fake, 3);
  expect(headline.element()).toMatchTextContent('Server 3 is not responding.');
  expect(height()).toBe(before);
  await fake.addEvents([presence(60_001, 3, 'here')]);
  await expect.element(headline).toMatchTextContent('Server 3 is the leader.');
});

test('a page can replace the headline and its “Why?”', async () => {
  const { cluster } = await afterElection();
  const why = createRawSnippet(() => ({ render: () => '<p>Because of the page.</p>' }));
  show(Headline, { cluster, message: { title: 'Welcome.', detail: 'Open a tab.' }, why });
  await expect.element(headline).toMatchTextContent('Welcome. Open a tab.');
  await whyButton.click();
  await expect.element(popover).toMatchTextContent(/^Because of the page\.$/);
});

test('the list shows every event, newest last', async () => {
  const { cluster } = await showEvents();
  expect(rows().map((row) => row.querySelector('span')?.textContent)).toEqual(
    cluster.explanations.map((why) => wordExplanation(why).sentence),
  );
});

test('the list reports the expiry of both sessions of a closed tab in one row', async () => {
  const fake = await showEvents();
  const before = rows().length;
  const expired = (number: bigint, timeMs: number): ProbeRecord =>
    at(timeMs, {
      topic: 'session',
      type: 'expired',
      sessionId: sessionId((3n << 56n) + number),
      timeoutMs: 10_000,
    });
  await fake.addEvents([expired(1n, 60_000)]);
  await expect.poll(() => rows().at(-1)?.textContent).toContain('expired session 0x3');
  await fake.addEvents([expired(2n, 62_000)]);
  await expect.poll(() => rows().at(-1)?.textContent).toContain('expired 2 sessions');
  expect(rows()).toHaveLength(before + 1);
});

test('the list shows details on request, and can be limited to one server', async () => {
  await showEvents();
  const count = rows().length;
  await page.getByTestId('details').click();
  await expect.poll(() => rows().length).toBeGreaterThan(count);
  await page.getByTestId('details').click();
  await expect.poll(() => rows().length).toBe(count);
  await page.getByTestId('whose').selectOptions('2');
  await expect.poll(() => rows().length).toBeLessThan(count);
  for (const row of rows()) expect(row.textContent).toMatch(/server 2/i);
});

test('an event opens the votes behind it and the class in ZooKeeper, and jumps to its moment', async () => {
  const { cluster } = await showEvents();
  const event = page.getByTestId('reason').filter({ hasText: 'the higher id won' }).first();
  await event.click();
  await expect.element(event.getByText('New vote')).toBeVisible();
  await expect.element(event.getByText(/^Server \d \(LOOKING, round 1\) voted for/)).toBeVisible();
  await expect
    .element(event.getByTestId('source'))
    .toMatchTextContent('FastLeaderElection.totalOrderPredicate');
  await event.getByRole('button', { name: 'Show this moment' }).click();
  expect(cluster.playhead.isLive).toBe(false);
  await expect.poll(() => rows().at(-1)?.textContent).toContain('the higher id won');
});

test('a sync opens both zxids and the packet that caused it', async () => {
  await showEvents();
  const event = page.getByTestId('reason').filter({ hasText: 'empty DIFF' }).first();
  await event.click();
  await expect.element(event.getByText(/^Server \d’s last zxid$/)).toBeVisible();
  await expect.element(event.getByText('Leader’s last zxid')).toBeVisible();
  await expect.element(event.getByText(/^ACKEPOCH 0x0 from server \d$/)).toBeVisible();
  await expect
    .element(event.getByTestId('source'))
    .toMatchTextContent('LearnerHandler.syncFollower');
});

test('the list is a single Tab stop, which remembers the user’s place', async () => {
  const fake = await showEvents();
  expect(tabStops()).toEqual(rows().slice(-1));
  rows()[0]?.focus();
  await userEvent.keyboard('{ArrowDown}{ArrowDown}');
  expect(document.activeElement).toBe(rows()[2]);
  expect(tabStops()).toEqual([rows()[2]]);
  await userEvent.keyboard('{End}');
  expect(document.activeElement).toBe(rows().at(-1));
  await userEvent.keyboard('{Home}{ArrowUp}{ArrowDown}{Enter}');
  const second = rows()[1];
  expect(second?.closest('details')?.open).toBe(true);

  const count = rows().length;
  await fake.addEvents([presence(60_000, 2, 'silent')]);
  await expect.poll(() => rows().length).toBe(count + 1);
  expect(document.activeElement).toBe(second);
  expect(tabStops()).toEqual([second]);
});

test('the list follows new events until the user scrolls up, and offers a way back', async () => {
  const fake = await showEvents();
  const log = page.getByRole('log').element();
  log.setAttribute('style', 'flex: none; height: 10rem');
  const distanceToEnd = (): number => log.scrollHeight - log.scrollTop - log.clientHeight;
  const newest = page.getByRole('button', { name: 'Newest' });
  await fake.addEvents([presence(60_000, 2, 'silent')]);
  await expect.poll(distanceToEnd).toBeLessThan(2);
  log.scrollTo({ top: 0 });
  await expect.element(newest).toBeVisible();
  await fake.addEvents([presence(60_001, 2, 'here')]);
  expect(log.scrollTop).toBe(0);
  await newest.click();
  await expect.poll(distanceToEnd).toBeLessThan(2);
  await expect.element(newest).not.toBeInTheDocument();
});

test('a list that was hidden returns at its newest event', async () => {
  const fake = await showEvents();
  const log = page.getByRole('log').element();
  log.setAttribute('style', 'display: none');
  const count = rows().length;
  await fake.addEvents([presence(60_000, 2, 'silent')]);
  await expect.poll(() => rows().length).toBe(count + 1);
  log.setAttribute('style', 'flex: none; height: 10rem');
  await expect.poll(() => log.scrollHeight - log.scrollTop - log.clientHeight).toBeLessThan(2);
});

test('the button that returns to the newest event covers no event', async () => {
  const fake = await showEvents();
  const log = page.getByRole('log').element();
  log.parentElement?.setAttribute('style', 'flex: none; height: 10rem');
  await fake.addEvents([presence(60_000, 2, 'silent')]);
  await expect.poll(() => log.scrollTop).toBeGreaterThan(0);
  log.scrollTo({ top: 0 });
  const newest = page.getByRole('button', { name: 'Newest' });
  await expect.element(newest).toBeVisible();
  expect(newest.element().getBoundingClientRect().top).toBeGreaterThanOrEqual(
    log.getBoundingClientRect().bottom,
  );
});

test('the Events tab answers common questions and defines the terms', async () => {
  await showEvents();
  await page.getByRole('button', { name: 'Common questions' }).click();
  await page.getByText('Can there be two leaders?').click();
  await expect.element(page.getByText(/each one needs 2 of 3 servers/)).toBeVisible();
  await page.getByText('What do the terms mean?').click();
  await expect.element(page.getByText('quorum', { exact: true })).toBeVisible();
});

test('of an election, only the new leader is bold', async () => {
  await showEvents();
  const bold = [...document.querySelectorAll('[data-testid=reason] summary span')].filter(
    (sentence) => getComputedStyle(sentence).fontWeight !== '400',
  );
  expect(bold.map(({ textContent }) => textContent)).toEqual([
    expect.stringContaining('became the leader of epoch 1'),
  ]);
});

test('the single event of a departure also says whether a quorum remained', async () => {
  const fake = await showEvents();
  await fake.addEvents([
    at(60_000, { topic: 'room', type: 'presence', peer: sid(2), state: 'closed' }),
  ]);
  await expect
    .element(page.getByTestId('reasons'))
    .toMatchTextContent('Server 2 was closed. 2 of 3 servers remained, still a quorum.');
});

test('in a recording, a click on a write’s row leads to a moment at which a log has the write', async () => {
  const fake = await afterElection();
  const txn = { topic: 'txn', zxid: zxid(0x1_0000_0001n) } as const;
  const proposed = { ...txn, sessionId: sessionId(1n), txnType: OpCode.create, paths: ['/lost'] };
  await fake.addEvents([
    at(60_000, { ...proposed, type: 'proposed' }),
    at(60_005, { ...txn, type: 'flushed', groupCount: 1, tookMs: 5 }),
    presence(70_000, 2, 'here'),
  ]);
  show(EventList, { cluster: fake.cluster, isWhole: true });
  await page.getByText('create /lost').click();
  await expect.poll(() => fake.cluster.playhead.momentMs).toBeCloseTo(60_005, 0);
});
