/** The demo's panel and a phone's page, on simulated servers. */

import { expect, onTestFinished, test } from 'vitest';
import { page } from 'vitest/browser';
import { Op, type ZooKeeper } from '../../src/client/zooKeeper.ts';
import type { World } from '../../src/core/ports/world.ts';
import { CreateMode } from '../../src/core/wire/createModes.ts';
import { createDemo } from '../../src/room/demo/director.ts';
import type { WorkerStatus } from '../../src/room/demo/snapshot.ts';
import type { Member } from '../../src/room/membership/admin.ts';
import AudiencePage from '../../src/ui/audience/AudiencePage.svelte';
import type { AudienceState } from '../../src/ui/audience/audienceState.svelte.ts';
import type { DemoLoader } from '../../src/ui/demo/demoLoader.svelte.ts';
import { type DemoRoom, DemoState } from '../../src/ui/demo/demoState.svelte.ts';
import DemoTab from '../../src/ui/demo/DemoTab.svelte';
import * as views from '../../src/ui/demo/demoViews.ts';
import { FakeStage } from './harness/fakeStage.ts';
import { show } from './harness/shown.svelte.ts';
import { type LiveServer, liveServer } from './harness/simulated.ts';

/** Every address leads to the one live server. */
const worldOf = ({ world, address }: LiveServer): Pick<World, 'clock' | 'network' | 'random'> => ({
  clock: world.clock,
  random: world.random,
  network: {
    listen: (...args) => world.network.listen(...args),
    connect: (_address, port, handler) => world.network.connect(address, port, handler),
  },
});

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
  const props = { isServing, polls: null, showsPolls: false, oninvite() {}, onpath() {} };
  show(DemoTab, { ...props, demo: { error: null, ...demo } as DemoLoader });
}

/** Server 1 leads, server 3 is absent, and Alice runs beside server 1. */
async function openPanel(alice: Partial<WorkerStatus> = {}, right = 'control') {
  const live = await liveServer();
  await createDemo(live.client());
  const status = { home: 1, server: 1, colour: 'purple', allowsMicrophone: true };
  await enter(live.client(), 'Alice', 'lock', { ...status, ...alice });
  const members = [
    { sid: 1, presence: 'here', state: 'LEADING', serving: true, epoch: 1n, isSelf: true },
    { sid: 2, presence: 'here', state: 'FOLLOWING', serving: true, epoch: 1n },
    { sid: 3, presence: 'absent', state: null, serving: false, epoch: null },
  ].map((member) => ({ kind: 'participant', ...member })) as unknown as Member[];
  const clients = { clientWorld: worldOf(live) };
  const server = { sid: 1, right, running: true, clients, members: () => members };
  const room = { server, present: { members }, faults: [], viewersCannotEdit: true };
  const state = new DemoState(room as unknown as DemoRoom, new FakeStage(3).cluster);
  onTestFinished(() => state.director.close());
  showTab({ room: state.room, views, state, isExpected: true });
  await expect.element(page.getByTestId('demo-queue')).toHaveTextContent('Alice');
  return { live, state, status };
}

test('workers whose tabs were reloaded or are not back are shown as expiring', async () => {
  const { live, state, status } = await openPanel({ isAbandoned: true });
  await enter(live.client(), 'Carol', 'lock', { ...status, home: 3 });
  await enter(live.client(), 'Bob', 'lock', { ...status, home: 2 });
  await expect
    .element(page.getByTestId('demo-queue'))
    .toHaveTextContent(/Alice.*running out.*Carol.*running out.*Bob.*watches Carol/);
  await expect.element(page.getByTestId('demo-online')).toHaveTextContent('3 online, 2 expiring');
  expect(state.story).toMatchObject({ detail: 'Bob gets it when that session expires.' });
});

test('a worker stays in the picture while the headline reports its expiry', async () => {
  const { live, state, status } = await openPanel({ home: 3 });
  await enter(live.client(), 'Bob', 'lock', { ...status, home: 2 });
  await expect.poll(() => state.story?.detail).toContain('Bob gets it');
  const path = state.snapshot?.queue[0]?.path ?? expect.fail();
  await live.client().multi([Op.delete(path), Op.delete('/demo/workers/Alice')]);
  await expect.poll(() => state.story?.title).toContain('Alice’s session expired');
  await expect.poll(() => state.marks).toMatchObject([{ label: 'Alice', status: 'expired' }, {}]);
});

test('the microphone takes one line, stays out of the headline, and the host can skip its holder', async () => {
  const { live, state } = await openPanel();
  const line = page.getByTestId('demo-microphone');
  await expect.element(line).not.toBeInTheDocument();
  for (const name of ['Otter', 'Fox', 'Wren']) await enter(live.client(), name, 'microphone');
  await expect.element(line).toHaveTextContent(/Otter has the microphone\s*2 waiting/);
  expect(state.story?.title).toBe('Alice holds the lock, so only Alice does jobs.');
  await page.getByRole('button', { name: 'Skip' }).click();
  await expect.element(line).toHaveTextContent(/Fox has the microphone\s*1 waiting/);
});

test('a viewer cannot skip', async () => {
  const { live } = await openPanel({}, 'watch');
  await enter(live.client(), 'Otter', 'microphone');
  await expect.element(page.getByTestId('demo-microphone')).toHaveTextContent('Otter');
  await expect.element(page.getByTestId('skip-turn')).not.toBeInTheDocument();
});

test('the host is asked to reload an older leader’s tab once phones are there', async () => {
  const { live } = await openPanel({ allowsMicrophone: undefined });
  await expect.element(page.getByTestId('demo')).not.toHaveTextContent('older version');
  await enter(live.client(), 'Otter', 'microphone');
  await expect
    .element(page.getByTestId('demo'))
    .toHaveTextContent('Server 1 runs an older version');
});

test('Stop waits for the servers, and says so', async () => {
  const { live, state } = await openPanel();
  await live.meanwhile(async () => {
    await page.getByTestId('stop-demo').click();
    await expect
      .element(page.getByTestId('demo'))
      .toHaveTextContent('stops once there is a quorum');
  });
  await expect.poll(() => [state.snapshot, state.error]).toEqual([null, null]);
});

test('without a quorum, a demo that exists is not offered to be started', async () => {
  showTab({ views: null, isExpected: true }, false);
  await expect.element(page.getByTestId('demo-waiting')).toHaveTextContent('waiting for a quorum');
  await expect.element(page.getByTestId('start-demo')).not.toBeInTheDocument();
});

test('a phone is not "Connected" while its demo session is offline, and is told that it lost its turn', async () => {
  const live = await liveServer();
  await createDemo(live.client());
  const polls = { server: 1, leader: 3, formerLeader: null, question: null, count: null };
  const audience = { ...polls, room: 'room', demoRun: '1', clientWorld: worldOf(live) };
  show(AudiencePage, { audience: audience as AudienceState });
  const [card, header] = [page.getByTestId('phone-demo'), page.getByTestId('audience-state')];
  await page.getByRole('button', { name: 'Queue for the microphone' }).click();
  await expect.element(card).toHaveTextContent('You have the microphone');
  await live.meanwhile(async (other) => {
    await expect.element(card).toHaveTextContent('You are offline');
    await expect.element(header).toHaveTextContent('Reconnecting');
    await expect.poll(() => other.exists('/demo/microphone')).toMatchObject({ numChildren: 0 });
  });
  await expect.element(card).toHaveTextContent('ZooKeeper released the microphone');
  await expect.element(header).toHaveTextContent('Connected to server 1');
  await page.getByRole('button', { name: 'Queue again' }).click();
  await expect.element(card).toHaveTextContent('You have the microphone');
});
