/** The cluster view: server states, details, faults, the finalize wait and messages in flight. */

import { type ComponentProps, createRawSnippet } from 'svelte';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { cdp, page, userEvent } from 'vitest/browser';
import type { Fault } from '../../src/core/ports/command.ts';
import type { ProbeRecord } from '../../src/core/ports/probe.ts';
import type { Member } from '../../src/room/membership/admin.ts';
import ClusterView from '../../src/ui/views/cluster/ClusterView.svelte';
import FaultList from '../../src/ui/views/cluster/FaultList.svelte';
import { epoch, sessionId, sid, zxid } from '../../src/core/wire/ids.ts';
import { frameBudget, Lateness } from '../../src/ui/base/scheduling/frameBudget.ts';
import { drawn, show } from './harness/shown.svelte.ts';
import { electionOfThree } from './harness/simulated.ts';
import { FakeStage } from './harness/fakeStage.ts';
import { getSessionTimeout } from '../../src/ui/state/shownTimeouts.ts';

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

async function showCluster(
  members = MEMBERS,
  props: Partial<ComponentProps<typeof ClusterView>> = {},
) {
  const voterCount = members.filter(({ kind }) => kind === 'participant').length;
  const feed = await FakeStage.listening(voterCount);
  await feed.setMembers(members);
  const { host } = show(ClusterView, { cluster: feed.cluster, ...props });
  // The diagram fills the height it is given, as on the room's first screen.
  Object.assign(host.style, { display: 'flex', flexDirection: 'column', height: '30rem' });
  await drawn();
  /** Advances time far enough for every change to be reported immediately. */
  const change = (next: { readonly members: readonly Member[] }): Promise<void> => {
    feed.nowMs += 1_000;
    return feed.setMembers(next.members);
  };
  return { feed, change };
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

const waitBar = (): Element | null => document.querySelector('[data-testid=finalize-wait]');
const waitWidth = (): number => waitBar()?.getBoundingClientRect().width ?? 0;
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

const words = (number: number): string =>
  server(number)?.textContent?.replace(/\s+/g, ' ').trim() ?? '';
const link = (ends: string) => page.getByRole('button', { name: `Link between servers ${ends}` });
const withMember = (number: number, changes: Partial<Member>): readonly Member[] =>
  MEMBERS.map((member) => (Number(member.sid) === number ? { ...member, ...changes } : member));

describe('the cluster diagram', () => {
  test('describes each server and link in words, and offers the page’s action on an empty seat', async () => {
    const { change } = await showCluster(MEMBERS, {
      seatActionOf: ({ sid: seat }: { sid: number }) => ({
        label: 'Open in a new tab',
        href: `#sid=${seat}`,
      }),
    });
    await expect.poll(() => words(1)).toBe('Server 1 this tab Looking empty log');
    await expect.element(link('1 and 3')).toHaveAccessibleName(/: up$/);
    await change({ members: withMember(3, { presence: 'absent', state: null, link: null }) });
    const action = page.getByRole('link', { name: 'Open in a new tab' });
    await expect.element(action).toHaveAccessibleDescription(/^Server \d$/);
    await expect.element(action).toHaveAttribute('href', '#sid=3');
    await expect.element(link('1 and 3')).not.toBeInTheDocument();
  });

  test('shows the state of each link by its line and by a word', async () => {
    const { change } = await showCluster();
    const lines = new Set<string>();
    for (const state of ['connecting', 'up', 'silent', 'down'] as const) {
      await change({ members: withMember(2, { link: { state, via: 'webrtc' } }) });
      await expect.element(link('1 and 2')).toHaveAccessibleName(new RegExp(`: ${state}$`));
      lines.add(getComputedStyle(link('1 and 2').element(), '::before').backgroundImage);
    }
    expect(lines.size).toBe(4);
  });

  test('shows that the leader has an uncommitted write, even without the events of single writes', async () => {
    const { change } = await showCluster();
    const leader = {
      state: 'LEADING',
      serving: true,
      epoch: epoch(1),
      zxid: zxid(0x100000001n),
    } as const;
    await change({ members: withMember(2, { ...leader, loggedZxid: zxid(0x100000003n) }) });
    await expect.poll(() => words(2)).toBe('Server 2 Leader epoch 1 · awaiting ACKs');
    await change({ members: withMember(2, { ...leader, loggedZxid: zxid(0x100000001n) }) });
    await expect.poll(() => words(2)).toBe('Server 2 Leader epoch 1');
  });

  test('shows the page’s own lines and labels, and marks highlighted servers and clients', async () => {
    const alice = {
      id: 'Alice',
      label: 'Alice',
      server: 1,
      status: 'ConnectionLoss',
      messages: [],
    };
    const { feed } = await showCluster(
      withMember(3, { presence: 'silent', link: { state: 'down', via: null } }),
      {
        linesOf: (number: number) => (number === 2 ? ['/x is 42'] : []),
        absenceLabels: { silent: 'Paused' },
        clients: [{ ...alice, isConnected: false, isFailed: true }],
      },
    );
    await expect.poll(() => words(2)).toBe('Server 2 Looking /x is 42');
    expect(words(3)).toContain('Paused');
    feed.cluster.highlight = { servers: [2], clients: ['Alice'] };
    await drawn();
    expect([...document.querySelectorAll('.highlight')]).toEqual([
      page.getByTestId('client-mark').element(),
      server(2),
    ]);
  });

  test('shows the epoch that the server reports, even if its events are missing', async () => {
    const { feed, change } = await showCluster();
    const saying = (said: number): readonly Member[] =>
      MEMBERS.map((member) => ({
        ...member,
        state: 'FOLLOWING',
        serving: true,
        epoch: epoch(said),
      }));
    await change({ members: saying(1) });
    await expect.poll(() => words(2)).toContain('Follower epoch 1');
    await feed.addEvents(await electionOfThree());
    await change({ members: saying(2) });
    await expect.poll(() => words(2)).toContain('epoch 2');
  });

  test('shows a flushed transaction in a server’s details at once', async () => {
    const { feed } = await showCluster();
    const flushed = { zxid: zxid(0x100000009n), groupCount: 1, tookMs: 1 };
    const event = { topic: 'txn', type: 'flushed', ...flushed } as const;
    await feed.addEvents(await electionOfThree());
    await page.getByRole('button', { name: 'Server 1' }).click();
    await feed.addEvents([
      { sid: sid(1), timeMs: 10_000, wallTimeMs: 10_000, sequence: 100_000, event },
    ]);
    await expect.element(page.getByRole('dialog')).toMatchTextContent(/Last logged\s*0x100000009/);
  });

  test('follows an election from the first vote to the new leader', async () => {
    const { feed } = await showCluster();
    const { records } = await untilWait();
    await feed.addEvents(records);
    const waiting = Number(records.at(-1)?.sid);
    await expect
      .poll(() => server(waiting)?.textContent)
      .toMatch(/votes for (itself|server \d) · [23]\/3/);
    await feed.addEvents((await electionOfThree()).slice(records.length));
    await expect.poll(() => server(3)?.getAttribute('data-state')).toBe('LEADING');
    expect(server(1)?.getAttribute('data-state')).toBe('FOLLOWING');
    expect(server(3)?.textContent).toContain('epoch 1');
    expect(waitBar()).toBeNull();
  });
});

describe('details', () => {
  test('of a closed server do not say that it serves clients', async () => {
    const { feed, change } = await showCluster(withMember(3, { state: 'LEADING', serving: true }));
    await feed.addEvents(await electionOfThree());
    await page.getByRole('button', { name: 'Server 3' }).click();
    const details = page.getByRole('dialog', { name: 'Server 3' });
    await expect.element(details).toMatchTextContent('Server 3 is the leader.');
    await expect.element(details).toMatchTextContent('Is it serving clients?');
    await change({ members: withMember(3, { presence: 'closed', state: null, link: null }) });
    await expect
      .element(details)
      .toMatchTextContent('is closed. It does not vote or serve clients');
    expect(details.element().textContent).not.toMatch(/serv(es|ing) clients/);
  });

  test('of a link open by keyboard, and name what carries it', async () => {
    await showCluster();
    await expect.element(link('1 and 3')).toBeVisible();
    link('1 and 3').element().focus();
    await userEvent.keyboard('{Enter}');
    await expect.element(page.getByRole('dialog')).toMatchTextContent('A BroadcastChannel carries');
    await userEvent.keyboard('{Escape}');
    await expect.element(link('1 and 3')).toHaveFocus();
  });

  test('of the symbols are in a popover', async () => {
    await showCluster(MEMBERS, {
      footer: createRawSnippet(() => ({ render: () => '<span></span>' })),
    });
    await expect.element(page.getByTestId('legend')).not.toBeInTheDocument();
    await page.getByRole('button', { name: 'Legend' }).click();
    await expect.element(page.getByTestId('legend')).toMatchTextContent('PROPOSAL');
  });
});

describe('faults', () => {
  async function showWithControls(): Promise<readonly Fault[]> {
    const injected: Fault[] = [];
    await showCluster(MEMBERS, {
      controls: {
        inject: (fault: Fault) => void injected.push(fault),
        processOf: () => 'running',
        clientsOf: () => Promise.resolve([]),
      },
    });
    return injected;
  }

  test('have no menu without controls', async () => {
    await showCluster();
    await expect.poll(() => words(1)).toContain('Looking');
    expect(page.getByTestId('server-menu').elements()).toEqual([]);
  });

  test('come from a server’s menu, which also leads to a partition', async () => {
    const injected = await showWithControls();
    const menu = page.getByRole('button', { name: 'Actions for server 2' });
    await menu.click();
    await page.getByRole('menuitem', { name: /^Freeze/ }).click();
    await menu.click();
    await page.getByRole('menuitem', { name: 'Partition…' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Server 3' }).click();
    await page.getByTestId('partition-confirm').click();
    expect(injected).toEqual([
      { verb: 'freeze', servers: [2] },
      { verb: 'partition', groups: [[2, 3], [1]] },
    ]);
  });

  test('have a menu that fits a low window', async () => {
    await page.viewport(1280, 500);
    onTestFinished(() => page.viewport(1280, 900));
    await showWithControls();
    await page.getByRole('button', { name: 'Actions for server 3' }).click();
    const menu = page.getByRole('menu');
    await expect.element(menu).toHaveAttribute('data-side', 'right');
    await expect.poll(() => menu.element().scrollHeight - menu.element().clientHeight).toBe(0);
  });

  test('are marked as those of the present while the past is shown', async () => {
    const props: ComponentProps<typeof FaultList> = {
      faults: [{ server: 2, part: 'disk', state: 'full', text: 'has a full disk' }],
      isPastShown: false,
      children: createRawSnippet(() => ({ render: () => '<span></span>' })),
    };
    const { change } = show(FaultList, { ...props });
    await expect.element(page.getByTestId('faults')).toMatchTextContent(/^Server 2/);
    change({ isPastShown: true });
    await expect
      .element(page.getByTestId('faults'))
      .toMatchTextContent(/^In the present: Server 2/);
  });

  test('include a partition along a dragged line, which opens no details', async () => {
    const injected = await showWithControls();
    await expect.element(link('1 and 3')).toBeVisible();
    await link('1 and 3').dropTo(link('1 and 2'));
    expect(injected).toEqual([{ verb: 'partition', groups: [[1], [2, 3]] }]);
    expect(page.getByRole('dialog').elements()).toEqual([]);
  });

  test('include no partition for a drag that starts on a card', async () => {
    const injected = await showWithControls();
    await expect.element(link('1 and 2')).toBeVisible();
    await page.getByTestId('explain-server').nth(2).dropTo(link('1 and 2'));
    expect(injected).toEqual([]);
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

  test.each([3, 7, 20, 39])(
    'keeps the names of %i servers readable and inside their boxes',
    async (count) => {
      await showCluster(crowd(count));
      const names = () => page.getByTestId('explain-server').elements();
      await expect.poll(() => names().length).toBe(count);
      await drawn();
      for (const name of names()) {
        const box = name.closest('li')?.getBoundingClientRect() ?? new DOMRect();
        const { left, right } = name.getBoundingClientRect();
        expect(Number.parseFloat(getComputedStyle(name).fontSize)).toBeGreaterThan(11);
        expect(left).toBeGreaterThan(box.left);
        expect(right).toBeLessThan(box.right);
        expect(box.right).toBeLessThanOrEqual(390);
      }
    },
  );

  test('puts the state and the menu of a server that is only a dot into its details', async () => {
    const onselect = vi.fn<() => void>();
    await showCluster(crowd(20), { menuItemsOf: () => [{ label: 'Close the frame', onselect }] });
    await page.getByRole('button', { name: 'Server 12' }).click();
    await expect.element(page.getByRole('dialog')).toMatchTextContent('Observer');
    await page.getByRole('button', { name: 'Actions', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Close the frame' }).click();
    expect(onselect).toHaveBeenCalledOnce();
  });
});

test('the cluster diagram updates with a delay while it is off screen', async () => {
  document.body.style.paddingTop = '500vh';
  onTestFinished(() => void document.body.style.removeProperty('padding-top'));
  const { feed } = await showCluster();
  const records = await electionOfThree();
  // One at a time, so that the last ones arrive just after a redraw.
  for (const part of [records.slice(0, -1), records.slice(-1)]) await feed.addEvents(part);
  await expect.poll(() => server(3)?.getAttribute('data-state'), TIMEOUT).toBe('LEADING');
  await expect.poll(() => server(2)?.textContent, TIMEOUT).toContain('epoch 1');
});

test('a session has no countdown until the new leader serves, which restarts its timeout', async () => {
  const { feed } = await showCluster();
  const records = await electionOfThree();
  const id = sessionId(7n);
  const event = {
    topic: 'session',
    type: 'opened',
    sessionId: id,
    timeoutMs: 10_000,
    connection: 1,
  } as const;
  const at = records.findIndex((record) => record.event.type === 'epochAcked');
  await feed.addEvents([
    { sid: sid(1), timeMs: 0, wallTimeMs: 0, sequence: 0, event },
    ...records.slice(0, at),
  ]);
  expect(feed.cluster.servers[2]?.state).toBe('LEADING');
  expect(getSessionTimeout(feed.cluster, id)).toBeUndefined();
  await feed.addEvents(records.slice(at).filter((record) => record.event.type !== 'pingCheck'));
  expect(getSessionTimeout(feed.cluster, id)).toMatchObject({ timeoutMs: 10_000 });
});

describe('the finalize wait', () => {
  test('is a bar that shrinks as the time runs out, then disappears', async () => {
    const { feed } = await showCluster();
    const { records, waitMs } = await untilWait();
    const sinceMs = records.at(-1)?.timeMs ?? 0;
    feed.nowMs = sinceMs;
    await feed.addEvents(records);
    await expect.poll(waitWidth).toBeGreaterThan(0);
    const whole = waitWidth();
    for (const part of [0.25, 0.5, 0.75]) {
      feed.nowMs = sinceMs + part * waitMs;
      await expect.poll(() => waitWidth() / whole).toBeCloseTo(1 - part, 2);
    }
    feed.nowMs = sinceMs + waitMs;
    await expect.poll(waitBar).toBeNull();
  });

  test('is shown still at half-way for users who prefer reduced motion, and still ends', async () => {
    await reducedMotion(true);
    const { feed } = await showCluster();
    const { records, waitMs } = await untilWait();
    const sinceMs = records.at(-1)?.timeMs ?? 0;
    feed.nowMs = sinceMs;
    await feed.addEvents(records);
    await expect.poll(waitWidth).toBeGreaterThan(0);
    const initial = waitWidth();
    feed.nowMs = sinceMs + 0.9 * waitMs;
    await drawn();
    expect(waitWidth()).toBe(initial);
    feed.nowMs = sinceMs + waitMs;
    await expect.poll(waitBar).toBeNull();
  });
});

describe('a message in flight', () => {
  const voteOnItsWay = async (): Promise<ReturnType<typeof frameClock>> => {
    const clock = frameClock();
    const { feed } = await showCluster();
    const vote = await oneVote();
    feed.nowMs = vote.timeMs;
    await feed.addEvents([vote]);
    await expect.poll(message).not.toBeNull();
    return clock;
  };

  test('opens its link when clicked, and the view stays live', async () => {
    await reducedMotion(true);
    frameClock();
    const { feed } = await showCluster();
    const vote = await oneVote();
    feed.nowMs = vote.timeMs;
    await feed.addEvents([vote]);
    await page.getByTestId('message').click();
    await expect.element(page.getByTestId('link-details')).toBeVisible();
    expect(feed.cluster.playhead.isLive).toBe(true);
  });

  test('disappears when its receiver is closed', async () => {
    await reducedMotion(true);
    frameClock();
    const { feed, change } = await showCluster();
    const vote = await oneVote();
    feed.nowMs = vote.timeMs;
    await feed.addEvents([vote]);
    await expect.poll(message).not.toBeNull();
    await change({
      members: MEMBERS.map((member) =>
        member.sid === vote.sid ? member : { ...member, presence: 'closed', state: null },
      ),
    });
    await expect.poll(message).toBeNull();
  });

  test('moves from its sender to its receiver, and is gone after 0.6 s', async () => {
    // On a busy machine, messages would not be animated.
    const idle = new Lateness().allowance;
    vi.spyOn(frameBudget, 'allowance', 'get').mockReturnValue(idle);
    const animate = vi.spyOn(Element.prototype, 'animate');
    const clock = await voteOnItsWay();
    expect(message()?.textContent).toMatch(/Vote for \d/);
    expect(message()?.getAttribute('title')).toMatch(/\w+ \w+/);
    const flight = animate.mock.results[0]?.value as Animation;
    flight.pause();
    const [start, middle, end] = [0, 300, 599].map((flightMs) => {
      flight.currentTime = flightMs;
      return place();
    }) as [ReturnType<typeof place>, ReturnType<typeof place>, ReturnType<typeof place>];
    expect(apart(start, end)).toBeGreaterThan(50);
    expect(apart(start, middle) + apart(middle, end)).toBeCloseTo(apart(start, end), 0);
    expect(Math.min(apart(start, middle), apart(middle, end))).toBeGreaterThan(5);
    clock.nowMs += 600;
    await expect.poll(message).toBeNull();
  });

  test('is shown still at half-way for users who prefer reduced motion, and still ends', async () => {
    await reducedMotion(true);
    const clock = await voteOnItsWay();
    expect(message()?.getAnimations()).toEqual([]);
    expect(place().x).toBeGreaterThan(0);
    const initial = place();
    clock.nowMs += 590;
    await drawn();
    expect(place()).toEqual(initial);
    clock.nowMs += 10;
    await expect.poll(message).toBeNull();
  });
});

test('the note about the messages is visible in a calm room, since released programs wait for it', async () => {
  await showCluster(MEMBERS, { footer: createRawSnippet(() => ({ render: () => '<i></i>' })) });
  await expect.element(page.getByTestId('drawn')).toBeVisible();
  await expect.element(page.getByTestId('drawn')).not.toMatchTextContent('slowed');
});
