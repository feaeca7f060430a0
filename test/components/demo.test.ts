/** The demo's panel and a phone's page, on simulated servers. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import { Op, type ZooKeeper } from '../../src/client/zooKeeper.ts';
import { CreateMode } from '../../src/core/wire/createModes.ts';
import { applyFault } from '../../src/faults/faultState.ts';
import { createDemo } from '../../src/room/demo/director.ts';
import type { WorkerStatus } from '../../src/room/demo/snapshot.ts';
import type { Member } from '../../src/room/membership/admin.ts';
import { ignoreStrayDoubleClicks } from '../../src/ui/base/util/doubleClicks.ts';
import AudiencePage from '../../src/ui/pages/audience/AudiencePage.svelte';
import type { AudienceState } from '../../src/ui/pages/audience/audienceState.svelte.ts';
import type { DemoLoader } from '../../src/ui/panels/demo/demoLoader.svelte.ts';
import { type DemoRoom, DemoState } from '../../src/ui/panels/demo/demoState.svelte.ts';
import DemoTab from '../../src/ui/panels/demo/DemoTab.svelte';
import * as views from '../../src/ui/panels/demo/demoViews.ts';
import { openAcknowledgementStore } from '../../src/ui/panels/demo/acknowledgementStore.ts';
import { HEAL } from '../../src/ui/panels/demo/suggestions.ts';
import { snapshotOf } from '../unit/ui/snapshot/snapshotOf.ts';
import { FakeStage } from './harness/fakeStage.ts';
import { show } from './harness/shown.svelte.ts';
import { liveServer, worldOf } from './harness/simulated.ts';
import { textOf } from './harness/textOf.ts';

const enter = (zk: ZooKeeper, name: string, parent: string, status?: WorkerStatus) =>
  zk.multi([
    Op.create(`/demo/workers/${name}`, status ? JSON.stringify(status) : null, {
      mode: CreateMode.EPHEMERAL,
    }),
    Op.create(`/demo/${parent}/lock-`, status ? name : null, {
      mode: CreateMode.EPHEMERAL_SEQUENTIAL,
    }),
  ]);

function showTab(demo: Partial<DemoLoader>, isServing = true): void {
  const props = {
    isServing,
    polls: null,
    showsPolls: false,
    oninvite() {},
    onpath() {},
  };
  show(DemoTab, { ...props, demo: { error: null, ...demo } as DemoLoader });
}

/** Server 1 leads, server 3 is absent, and Alice runs beside server 1. With `cutOff`, server 3 leads the others without that one. */
async function openPanel(alice: Partial<WorkerStatus> = {}, right = 'control', cutOff?: 1 | 2) {
  const live = await liveServer();
  await createDemo(live.client());
  const status = { home: 1, server: 1, colour: 'purple' };
  await enter(live.client(), 'Alice', 'lock', { ...status, ...alice });
  const members = [
    { sid: 1, presence: 'here', state: 'LEADING', serving: true, epoch: 1n, isSelf: true },
    { sid: 2, presence: 'here', state: 'FOLLOWING', serving: true, epoch: 1n },
    { sid: 3, presence: 'absent', state: null, serving: false, epoch: null },
  ].map((member) => ({
    kind: 'participant',
    disk: 'here',
    link: null,
    zxid: null,
    loggedZxid: null,
    ...member,
  })) as unknown as Member[];
  const healthy = { servers: [1, 2, 3], active: [] };
  const { active } = cutOff
    ? applyFault(healthy, { verb: 'partition', groups: [[cutOff]] })
    : healthy;
  if (cutOff) {
    Object.assign(members[0] as Member, { state: 'FOLLOWING' });
    Object.assign(members[2] as Member, {
      presence: 'here',
      state: 'LEADING',
      serving: true,
      epoch: 1n,
    });
  }
  const clients = { clientWorld: worldOf(live) };
  const fault = vi.fn<(line: string) => Promise<string | null>>(() => Promise.resolve(null));
  const endDemoFaults = vi.fn<() => Promise<null>>(() => Promise.resolve(null));
  const server = {
    sid: 1,
    right,
    withServer: { running: true },
    clients,
    members: () => members,
    roomControl: { fault, endDemoFaults },
  };
  const room = {
    server,
    snapshot: snapshotOf(members, { faults: active }),
    viewersCannotEdit: true,
  };
  const state = new DemoState(room as unknown as DemoRoom, new FakeStage(3).cluster);
  onTestFinished(() => state.director.close());
  showTab({ room: state.room, views, state, isExpected: true });
  await expect.element(page.getByTestId('demo-queue')).toMatchTextContent('Alice');
  return { live, state, status, fault, endDemoFaults };
}

test('workers whose tabs were reloaded or are not back are shown as expiring', async () => {
  const { live, state, status } = await openPanel({ isAbandoned: true });
  await enter(live.client(), 'Carol', 'lock', { ...status, home: 3 });
  await enter(live.client(), 'Bob', 'lock', { ...status, home: 2 });
  await expect
    .element(page.getByTestId('demo-queue'))
    .toMatchTextContent(/Alice.*running out.*Carol.*running out.*Bob.*watches Carol/);
  await expect.element(page.getByTestId('demo-online')).toMatchTextContent('3 online, 2 expiring');
  expect(state.headline).toMatchObject({ detail: 'Bob gets it when that session expires.' });
});

test('a tab that is cut off shows no present holder, and suggests only Heal', async () => {
  const { state } = await openPanel({}, 'control', 1);
  await expect.element(page.getByTestId('demo-queue')).toMatchTextContent('last known holder');
  expect(state.marks).toMatchObject([{ label: 'Alice', hasLock: false, status: 'last known' }]);
  expect([state.headline, state.suggestion]).toEqual([null, HEAL]);
});

test('while a partition cuts the holder off, the headline says what the others wait for', async () => {
  const { live, state, status } = await openPanel({ home: 2, server: 2 }, 'control', 2);
  await enter(live.client(), 'Bob', 'lock', status);
  await expect
    .poll(() => state.headline)
    .toEqual({
      title: 'Alice is cut off, but still holds the lock.',
      detail: 'Bob gets it when that session expires.',
    });
});

test('a worker stays in the picture while the headline reports its expiry', async () => {
  const { live, state, status } = await openPanel({ home: 3 });
  await enter(live.client(), 'Bob', 'lock', { ...status, home: 2 });
  await expect.poll(() => state.headline?.detail).toContain('Bob gets it');
  const path = state.snapshot?.queue[0]?.path ?? expect.fail();
  await live.client().multi([Op.delete(path), Op.delete('/demo/workers/Alice')]);
  await expect.poll(() => state.headline?.title).toContain('Alice’s session expired');
  await expect.poll(() => state.marks).toMatchObject([{ label: 'Alice', status: 'expired' }, {}]);
});

test('the microphone takes one line, stays out of the headline, and the host can skip its holder', async () => {
  const { live, state } = await openPanel();
  const line = page.getByTestId('demo-microphone');
  await expect.element(line).not.toBeInTheDocument();
  for (const name of ['Otter', 'Fox', 'Wren']) await enter(live.client(), name, 'microphone');
  await expect.element(line).toMatchTextContent(/Otter has the microphone\s*2 waiting/);
  expect(state.headline?.title).toBe('Alice holds the lock, so only Alice does jobs.');
  await page.getByRole('button', { name: 'Skip' }).click();
  await expect.element(line).toMatchTextContent(/Fox has the microphone\s*1 waiting/);
});

test('a viewer cannot skip', async () => {
  const { live } = await openPanel({}, 'watch');
  await enter(live.client(), 'Otter', 'microphone');
  await expect.element(page.getByTestId('demo-microphone')).toMatchTextContent('Otter');
  await expect.element(page.getByTestId('skip-turn')).not.toBeInTheDocument();
});

test('the second click of a double click does not carry out the next suggestion', async () => {
  onTestFinished(ignoreStrayDoubleClicks());
  const { state, fault } = await openPanel();
  const button = page.getByTestId('suggestion');
  await button.click();
  await expect.element(button).toMatchTextContent('Cut off the lock’s holder');
  await expect.element(button).toBeEnabled();
  const follow = vi.spyOn(state, 'follow');
  button.element().dispatchEvent(new MouseEvent('click', { bubbles: true, detail: 2 }));
  expect([follow.mock.calls, fault.mock.calls]).toEqual([
    [],
    [['crash 1', 10_000, { isDemo: true }]],
  ]);
});

test('a click leaves no focus on the suggestion, so that Space can pause', async () => {
  const { state } = await openPanel();
  const follow = vi.spyOn(state, 'follow').mockResolvedValue();
  await page.getByTestId('suggestion').click();
  expect(follow).toHaveBeenCalledOnce();
  expect(page.getByTestId('suggestion').element()).not.toHaveFocus();
});

test('a suggestion that another tab has just brought up cannot be pressed at once', async () => {
  const { live } = await openPanel();
  const button = page.getByTestId('suggestion');
  const seen: (readonly [text: string, isDisabled: boolean])[] = [];
  const observer = new MutationObserver(() =>
    seen.push([textOf(button.element()), button.element().hasAttribute('disabled')]),
  );
  observer.observe(button.element(), { attributes: true, characterData: true, subtree: true });
  onTestFinished(() => observer.disconnect());
  await live.client().setData('/demo/step', '1');
  await expect
    .poll(() => seen)
    .toEqual([true, false].map((isDisabled) => ['Cut off the lock’s holder', isDisabled]));
});

test('a question stays until its answer has played, and the next button does not wait for that', async () => {
  const { live, state, status } = await openPanel();
  const [zk, panel] = [live.client(), page.getByTestId('demo')];
  await zk.setData('/demo/step', '1');
  await enter(live.client(), 'Bob', 'lock', { ...status, home: 2 });
  await expect.element(panel).toMatchTextContent('Who gets the lock then?');
  await zk.multi([
    Op.setData('/demo/step', '2'),
    Op.setData('/demo/workers/Alice', JSON.stringify({ ...status, isAbandoned: true })),
  ]);
  await expect.element(page.getByTestId('suggestion')).toMatchTextContent('Change the colour');
  // The pause after a new step is over, so only the holder's absence keeps the question.
  await expect.poll(() => state.canFollow({ ...HEAL, action: { colour: 'red' } })).toBe(true);
  expect(textOf(panel.element())).toContain('Who gets the lock then?');
  const path = state.snapshot?.queue[0]?.path ?? expect.fail();
  await zk.multi([Op.delete(path), Op.delete('/demo/workers/Alice')]);
  await expect.element(panel).toMatchTextContent('Who will see the change?');
  await zk.setData('/demo/workers/Bob', JSON.stringify({ ...status, isAbandoned: true }));
  await expect.element(page.getByTestId('suggestion')).toBeDisabled();
  expect(textOf(panel.element())).toContain('Who will see the change?');
});

test('Stop ends the demo’s faults without waiting for a quorum', async () => {
  const { live, endDemoFaults } = await openPanel();
  await live.meanwhile(async () => {
    await page.getByTestId('stop-demo').click();
    expect(endDemoFaults).toHaveBeenCalledOnce();
  });
});

test('healing does not wait for a suggestion that waits for the servers', async () => {
  const { live, state, fault } = await openPanel();
  await live.meanwhile(async () => {
    await page.getByTestId('suggestion').click();
    await state.follow(HEAL);
    expect(fault.mock.calls).toEqual([['heal', Infinity, { isDemo: true }]]);
  });
});

test('a refusal is one sentence that can be dismissed, and the suggestion stays', async () => {
  const { fault } = await openPanel();
  fault.mockResolvedValue('there is no session 0x9. Open sessions: 0x1, 0x2.');
  await page.getByTestId('suggestion').click();
  const alert = page.getByRole('alert');
  await expect.element(alert).toMatchTextContent(/^That did not work: there is no session 0x9\.$/);
  await expect.element(page.getByTestId('suggestion')).toMatchTextContent('Crash the leader');
  await page.getByRole('button', { name: 'Dismiss' }).click();
  await expect.element(alert).not.toBeInTheDocument();
});

test.each([
  ['in the leader’s tab', 1, false, 'Alice'],
  ['in a frame of the leader’s tab', 2, true, 'Alice'],
  ['in a follower’s tab', 2, false, null],
])('closing the leader with the holder %s', async (_where, home, isInFrame, ended) => {
  const { state } = await openPanel({ home });
  expect(state.findHolderWithLeader(() => isInFrame)).toBe(ended);
});

test('the code opens at the lock, which is highlighted', async () => {
  await page.viewport(1280, 400);
  onTestFinished(() => page.viewport(1280, 900));
  await openPanel();
  await page.getByRole('button', { name: 'Show the code' }).click();
  const mark = page.getByTestId('demo-code').getByRole('mark');
  await expect.element(mark).toMatchTextContent(/^\/\/ The lock.*withLock\(zk.*options\);$/);
  await expect.element(mark).toBeInViewport({ ratio: 0.9 });
});

test('a worker remembers its latest job although localStorage is full', () => {
  const setItem = vi.spyOn(Storage.prototype, 'setItem').mockImplementation(() => {
    throw new DOMException('full', 'QuotaExceededError');
  });
  onTestFinished(() => setItem.mockRestore());
  const store = openAcknowledgementStore('full');
  const latest = { worker: 'Alice', job: 8, counter: '1/1' };
  store.save(latest);
  expect(store.read()).toEqual([latest]);
});

test('Stop waits for the servers, and says so', async () => {
  const { live, state } = await openPanel();
  await live.meanwhile(async () => {
    await page.getByTestId('stop-demo').click();
    await expect
      .element(page.getByTestId('demo'))
      .toMatchTextContent('stops once there is a quorum');
  });
  await expect.poll(() => [state.snapshot, state.error]).toEqual([null, null]);
});

test('without a quorum, a demo that exists is not offered to be started', async () => {
  showTab({ views: null, isExpected: true }, false);
  await expect.element(page.getByTestId('demo-waiting')).toMatchTextContent('waiting for a quorum');
  await expect.element(page.getByTestId('start-demo')).not.toBeInTheDocument();
});

test('a phone is not "Connected" while its demo session is offline, and is told that it lost its turn', async () => {
  const live = await liveServer();
  await createDemo(live.client());
  const polls = {
    server: 1,
    leadership: { leader: 3, formerLeader: null },
    question: null,
    count: null,
  };
  const audience = { ...polls, room: 'room', demoRun: '1', clientWorld: worldOf(live) };
  show(AudiencePage, { audience: audience as AudienceState });
  const [card, header] = [page.getByTestId('phone-demo'), page.getByTestId('audience-state')];
  await page.getByRole('button', { name: 'Queue for the microphone' }).click();
  await expect.element(card).toMatchTextContent('You have the microphone');
  await live.client().setData('/demo/colour', 'teal');
  await expect.element(card).toHaveClass('filled');
  await live.meanwhile(async (other) => {
    await expect.element(card).toMatchTextContent('You are offline');
    await expect.element(card).not.toHaveClass('filled');
    await expect.element(header).toMatchTextContent('Reconnecting');
    await expect.poll(() => other.exists('/demo/microphone')).toMatchObject({ numChildren: 0 });
  });
  await expect.element(card).toMatchTextContent('ZooKeeper released the microphone');
  await expect.element(header).toMatchTextContent('Connected to server 1');
  await page.getByRole('button', { name: 'Queue again' }).click();
  await expect.element(card).toMatchTextContent('You have the microphone');
});
