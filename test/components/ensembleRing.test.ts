/**
 * The cluster diagram: server states, the finalize wait and messages in flight, with and without
 * motion.
 */

import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { cdp, page } from 'vitest/browser';
import type { ProbeRecord } from '../../src/core/ports/probe.ts';
import type { Member } from '../../src/room/membership/admin.ts';
import ClusterView from '../../src/ui/cluster/ClusterView.svelte';
import { epoch, sid, zxid } from '../../src/core/wire/ids.ts';
import { drawn, show } from './harness/shown.svelte.ts';
import { electionOfThree } from './harness/simulated.ts';
import { FakeStage } from './harness/fakeStage.ts';

const MEMBERS: readonly Member[] = [1, 2, 3].map((number) => ({
  sid: sid(number),
  kind: 'participant',
  isSelf: number === 1,
  disk: 'here',
  presence: 'here',
  state: 'LOOKING',
  serving: false,
  zxid: null,
  loggedZxid: null,
  epoch: null,
  clientCount: 0,
  link: number === 1 ? null : { state: 'up', via: number === 2 ? 'webrtc' : 'broadcast' },
}));

const TIMEOUT = { timeout: 20_000 };

async function showRing(members = MEMBERS) {
  const voterCount = members.filter(({ kind }) => kind === 'participant').length;
  const told = await FakeStage.listening(voterCount);
  await told.setMembers(members);
  const { host } = show(ClusterView, { cluster: told.cluster });
  // The diagram fills the height it is given, as on the room's first screen.
  Object.assign(host.style, { display: 'grid', height: '30rem' });
  await drawn();
  /** Advances time far enough for every change to be reported immediately. */
  const change = (next: { readonly members: readonly Member[] }): Promise<void> => {
    told.nowMs += 1_000;
    return told.setMembers(next.members);
  };
  return { told, host, change };
}

/** The clock for message animations. It moves only when the test sets it. */
function frameClock(): { nowMs: number } {
  const clock = { nowMs: 1_000 };
  vi.spyOn(performance, 'now').mockImplementation(() => clock.nowMs);
  return clock;
}

const reducedMotion = (wanted: boolean): Promise<unknown> =>
  cdp().send('Emulation.setEmulatedMedia', {
    features: [{ name: 'prefers-reduced-motion', value: wanted ? 'reduce' : 'no-preference' }],
  });

afterEach(async () => {
  vi.restoreAllMocks();
  await reducedMotion(false);
});

const arc = (): SVGPathElement | null =>
  document.querySelector<SVGPathElement>('[data-testid=finalize-wait]');
const arcLength = (): number => arc()?.getTotalLength() ?? 0;
const message = (): Element | null => document.querySelector('[data-testid=message]');
const place = (): { x: number; y: number } => {
  const { left: x, top: y } = message()?.getBoundingClientRect() ?? { left: NaN, top: NaN };
  return { x, y };
};
const apart = (one: ReturnType<typeof place>, other: ReturnType<typeof place>): number =>
  Math.hypot(one.x - other.x, one.y - other.y);
const server = (number: number): Element | null =>
  document.querySelector(`[data-testid=member][data-sid="${number}"]`);

/** The records up to and including the first finalize wait. */
async function untilWait(): Promise<{ records: readonly ProbeRecord[]; waitMs: number }> {
  const records = await electionOfThree();
  const at = records.findIndex(
    ({ event }) => event.topic === 'election' && event.type === 'quorumOfVotes',
  );
  const event = records[at]?.event;
  if (event?.topic !== 'election' || event.type !== 'quorumOfVotes')
    throw new Error('no finalize wait was recorded');
  return { records: records.slice(0, at + 1), waitMs: event.finalizeWaitMs };
}

/** The send event of one election vote. */
async function oneVote(): Promise<ProbeRecord> {
  const vote = (await electionOfThree()).find(
    ({ sid: from, event }) =>
      event.topic === 'election' && event.type === 'notificationSent' && event.peer !== from,
  );
  if (vote === undefined) throw new Error('no vote was recorded');
  return vote;
}

describe('the cluster diagram', () => {
  const words = (number: number): string =>
    server(number)?.textContent?.replace(/\s+/g, ' ').trim() ?? '';

  test('describes each server, each link and each free seat in words', async () => {
    const { change } = await showRing();
    const links = page.getByRole('img', { name: /^Links/ });
    await expect.poll(() => words(1)).toBe('? Server 1 this tab Looking, no change yet,');
    await expect
      .poll(() => words(2))
      .toBe('? Server 2 Looking, no change yet, link from here: direct');
    await expect.poll(() => words(3)).toContain('link from here: this browser');
    await expect.element(links).toHaveAccessibleName(/link 1 to 2: direct/);
    await expect.element(links).toHaveAccessibleName(/link 1 to 3: this browser/);
    await change({
      members: MEMBERS.map((member) =>
        member.isSelf ? member : { ...member, presence: 'absent', state: null, link: null },
      ),
    });
    await expect.poll(() => words(3)).toContain('Free');
    await expect.element(links).toHaveAccessibleName('Links: none');
  });

  test('shows the state of each link by its line and by a word', async () => {
    const { change } = await showRing();
    const lineOf = (): string =>
      getComputedStyle(document.querySelector('[data-testid=link] line') ?? document.body)
        .strokeDasharray;
    const dashes = new Set<string>();
    for (const [state, word] of [
      ['connecting', 'connecting'],
      ['up', 'direct'],
      ['silent', 'silent'],
      ['down', 'cut'],
    ] as const) {
      await change({
        members: MEMBERS.map((member) =>
          Number(member.sid) === 2 ? { ...member, link: { state, via: 'webrtc' } } : member,
        ),
      });
      const links = page.getByRole('img', { name: /^Links/ });
      await expect.element(links).toHaveAccessibleName(new RegExp(`link 1 to 2: ${word}`));
      dashes.add(lineOf());
      const crosses = document.querySelectorAll('[data-testid=link] .cross').length;
      expect(crosses).toBe(state === 'down' ? 1 : 0);
    }
    expect(dashes.size).toBe(4);
  });

  test('shows what is saved but not yet known to be committed, even if not every message is shown', async () => {
    const { change } = await showRing();
    const saying = (loggedZxid: bigint): readonly Member[] =>
      MEMBERS.map((member) => ({
        ...member,
        state: 'LEADING',
        zxid: zxid(0x100000001n),
        loggedZxid: zxid(loggedZxid),
      }));
    await change({ members: saying(0x100000003n) });
    await expect.poll(() => words(2)).toContain('saved, not committed: 1·3');
    await change({ members: saying(0x100000001n) });
    await expect.poll(() => words(2)).toContain('newest change 1·1');
  });

  test('shows the epoch that the server reports, even if its events are missing', async () => {
    const { told, change } = await showRing();
    const saying = (said: number): readonly Member[] =>
      MEMBERS.map((member) => ({ ...member, state: 'FOLLOWING', epoch: epoch(said) }));
    await change({ members: saying(1) });
    await expect.poll(() => words(2)).toContain('Following, epoch 1');
    await told.addEvents(await electionOfThree());
    await change({ members: saying(2) });
    await expect.poll(() => words(2)).toContain('epoch 2');
  });

  test('shows the progress of the log at once when every message is shown', async () => {
    const { told } = await showRing();
    await told.addEvents([
      ...(await electionOfThree()),
      {
        sid: sid(1),
        timeMs: 10_000,
        wallTimeMs: 10_000,
        sequence: 100_000,
        event: {
          topic: 'txn',
          type: 'flushed',
          zxid: zxid(0x100000009n),
          groupCount: 1,
          tookMs: 1,
        },
      },
    ]);
    await expect.poll(() => server(1)?.textContent).toContain('saved, not committed: 1·9');
  });

  test('follows an election from the first vote to the new leader', async () => {
    const { told } = await showRing();
    const { records } = await untilWait();
    await told.addEvents(records);
    const waiting = Number(records.at(-1)?.sid);
    await expect
      .poll(() => server(waiting)?.textContent)
      .toMatch(/Votes for (itself|\d).*has heard [23] of 3 votes for/);
    await told.addEvents((await electionOfThree()).slice(records.length));
    await expect.poll(() => server(3)?.getAttribute('data-state')).toBe('LEADING');
    expect(server(1)?.getAttribute('data-state')).toBe('FOLLOWING');
    expect(server(3)?.textContent).toContain('epoch 1');
    expect(arc()).toBeNull();
  });
});

describe('the cluster diagram on a phone', () => {
  beforeEach(() => page.viewport(390, 844));
  afterEach(() => page.viewport(1280, 900));

  const crowd = (count: number): readonly Member[] =>
    Array.from({ length: count }, (_, index) => ({
      ...MEMBERS[0],
      sid: sid(index + 1),
      kind: index < 7 ? 'participant' : 'observer',
      isSelf: index === 0,
      state: index < 7 ? 'FOLLOWING' : 'OBSERVING',
      zxid: zxid(0x100000001n),
      epoch: epoch(1),
    })) as readonly Member[];

  test.each([3, 9, 20, 39])('shows readable numbers for %i servers', async (count) => {
    await showRing(crowd(count));
    const sids = (): readonly Element[] => [...document.querySelectorAll('.narrow .sid')];
    await expect.poll(() => sids().length).toBe(count);
    for (const number of sids()) {
      const disc = number.parentElement?.getBoundingClientRect() ?? new DOMRect();
      const { left, right } = number.getBoundingClientRect();
      expect(Number.parseFloat(getComputedStyle(number).fontSize)).toBeGreaterThan(11);
      expect(left).toBeGreaterThan(disc.left);
      expect(right).toBeLessThan(disc.right);
    }
  });

  test('shows a server’s details on hover when the diagram has no room for them', async () => {
    const { host } = await showRing(crowd(20));
    await expect.poll(() => document.querySelectorAll('.narrow').length).toBe(20);
    const pointed = page.elementLocator(server(12) ?? host);
    const whole = pointed.getByText('Server 12', { exact: true });
    await expect.element(whole).not.toBeVisible();
    await pointed.hover();
    await expect.element(whole).toBeVisible();
  });
});

test('the cluster diagram updates with a delay while it is off screen', async () => {
  document.body.style.paddingTop = '500vh';
  onTestFinished(() => void document.body.style.removeProperty('padding-top'));
  const { told } = await showRing();
  const records = await electionOfThree();
  // One at a time, so that the last ones arrive just after a redraw.
  for (const part of [records.slice(0, -1), records.slice(-1)]) await told.addEvents(part);
  await expect.poll(() => server(3)?.getAttribute('data-state'), TIMEOUT).toBe('LEADING');
  await expect.poll(() => server(2)?.textContent, TIMEOUT).toContain('epoch 1');
});

describe('the finalize wait', () => {
  test('is an arc that shrinks as the time runs out, then disappears', async () => {
    const { told } = await showRing();
    const { records, waitMs } = await untilWait();
    const sinceMs = records.at(-1)?.timeMs ?? 0;
    told.nowMs = sinceMs;
    await told.addEvents(records);
    await expect.poll(arcLength).toBeGreaterThan(0);
    const whole = arcLength();
    for (const part of [0.25, 0.5, 0.75]) {
      told.nowMs = sinceMs + part * waitMs;
      await expect.poll(() => arcLength() / whole).toBeCloseTo(1 - part, 2);
    }
    told.nowMs = sinceMs + waitMs;
    await expect.poll(arc).toBeNull();
  });

  test('is drawn completely, and overlaps no text', async () => {
    const { told } = await showRing();
    const { records } = await untilWait();
    told.nowMs = records.at(-1)?.timeMs ?? 0;
    await told.addEvents(records);
    await expect.poll(arcLength).toBeGreaterThan(0);
    const disc = arc()?.closest('li')?.getBoundingClientRect() ?? new DOMRect();
    const drawnOn = arc()?.ownerSVGElement?.getBoundingClientRect() ?? new DOMRect();
    expect(drawnOn.top).toBeGreaterThanOrEqual(disc.top);
    expect(drawnOn.bottom).toBeLessThanOrEqual(disc.bottom);
    expect(drawnOn.width).toBeLessThanOrEqual(disc.width);
  });

  test('is shown still at half-way for users who prefer reduced motion, and still ends', async () => {
    await reducedMotion(true);
    const { told } = await showRing();
    const { records, waitMs } = await untilWait();
    const sinceMs = records.at(-1)?.timeMs ?? 0;
    told.nowMs = sinceMs;
    await told.addEvents(records);
    await expect.poll(arcLength).toBeGreaterThan(0);
    const standing = arcLength();
    told.nowMs = sinceMs + 0.9 * waitMs;
    await drawn();
    expect(arcLength()).toBe(standing);
    told.nowMs = sinceMs + waitMs;
    await expect.poll(arc).toBeNull();
  });
});

describe('a message in flight', () => {
  const voteOnItsWay = async (): Promise<ReturnType<typeof frameClock>> => {
    const clock = frameClock();
    const { told } = await showRing();
    const vote = await oneVote();
    told.nowMs = vote.timeMs;
    await told.addEvents([vote]);
    await expect.poll(message).not.toBeNull();
    return clock;
  };

  test('moves from its sender to its receiver, and is gone after 0.6 s', async () => {
    const animate = vi.spyOn(Element.prototype, 'animate');
    const clock = await voteOnItsWay();
    const flight = animate.mock.results[0]?.value as Animation;
    flight.pause();
    const [start, middle, end] = [0, 300, 599].map((flightMs) => {
      flight.currentTime = flightMs;
      return place();
    }) as [ReturnType<typeof place>, ReturnType<typeof place>, ReturnType<typeof place>];
    expect(apart(start, end)).toBeGreaterThan(50);
    // Still in flight. On a busy machine it moves in steps.
    expect(apart(start, middle) + apart(middle, end)).toBeCloseTo(apart(start, end), 0);
    expect(Math.min(apart(start, middle), apart(middle, end))).toBeGreaterThan(5);
    clock.nowMs += 600;
    await expect.poll(message).toBeNull();
  });

  test('is shown still at half-way for users who prefer reduced motion, and still ends', async () => {
    await reducedMotion(true);
    const clock = await voteOnItsWay();
    expect(message()?.getAnimations()).toEqual([]);
    const standing = place();
    clock.nowMs += 590;
    await drawn();
    expect(place()).toEqual(standing);
    clock.nowMs += 10;
    await expect.poll(message).toBeNull();
  });
});
