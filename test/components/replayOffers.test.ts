/** Which replay the button beside the headline offers, and how it plays. */

import type { Component } from 'svelte';
import { assert, expect, onTestFinished, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import { ZooKeeper } from '../../src/client/zooKeeper.ts';
import { sid } from '../../src/core/wire/ids.ts';
import { Membership } from '../../src/events/recording/membership.ts';
import { SimEnsemble } from '../../src/platform/sim/ensemble.ts';
import { SERVER_TOPICS } from '../../src/platform/sim/simWorld.ts';
import ReplayOffers from '../../src/ui/views/headline/ReplayOffers.svelte';
import { ReplayPlayer } from '../../src/ui/views/replay/replayPlayer.svelte.ts';
import { ClusterState } from '../../src/ui/state/clusterState.svelte.ts';
import { recordRun } from '../unit/events/labRun.ts';
import { drawn, show } from './harness/shown.svelte.ts';

const STEP_MS = 2_000;

test.each([
  ['write', 'join', 'Watch server 3 catch up'],
  ['join', 'write', 'Watch the election'],
] as const)('after an election, a %s and a %s, it offers "%s"', async (first, second, label) => {
  const endMs = (): number => 3 * STEP_MS;
  const cluster = new ClusterState(0, Membership.ofCount(3), endMs, endMs);
  const ensemble = new SimEnsemble({ seed: 5, participantCount: 3 });
  ensemble.simulation.subscribe(SERVER_TOPICS, (record) =>
    cluster.addEvents({ sid: sid(0), records: [record], missedCount: 0 }),
  );
  const options = { addresses: [ensemble.clientAddress(1)], sessionTimeoutMs: 20_000 };
  const steps = {
    election: () => [1, 2].forEach((server) => ensemble.start(server)),
    join: () => ensemble.start(3),
    write: () => void new ZooKeeper(ensemble.clientMachine().boot(), options).create('/hello'),
  };
  for (const step of ['election', first, second] as const) {
    steps[step]();
    await ensemble.simulation.sleep(STEP_MS);
  }
  const { replays, playhead } = cluster;
  playhead.show(endMs());
  await expect.poll(() => [replays.election, replays.join, replays.lastWrite]).not.toContain(null);

  show(ReplayOffers, { replays, isMenuOnly: false });
  expect(page.getByRole('button', { name: /^Watch/ }).element()).toMatchTextContent(label);
});

test('an old election does not pass for a server’s return after a change of voters', async () => {
  const endMs = (): number => 4 * STEP_MS;
  const cluster = new ClusterState(0, Membership.ofCount(3), endMs, endMs);
  const records = recordRun(['@1000 stop 1', '@3000 start 1', '@6000 demote 2'], {
    settings: 'reconfig=on',
    untilMs: endMs(),
  });
  cluster.addEvents({ sid: sid(0), records, missedCount: 0 });
  cluster.playhead.show(5_000);
  await expect.poll(() => cluster.replays.comeback).toMatchObject({ kind: 'join', sid: 1 });
  cluster.playhead.show(endMs());
  await expect.poll(() => cluster.replays.comeback).toBeNull();
});

/** Server 1's tab after server 2 has taken over at 1 s. `addLate` delivers the new leader's last events. */
function openTab(): { cluster: ClusterState; addLate: () => void } {
  const cluster = new ClusterState(1, Membership.ofCount(3), () => STEP_MS);
  const run = recordRun(['@1000 stop 3'], { untilMs: STEP_MS })
    .filter(({ event }) => event.topic !== 'room')
    .map((record) => ({ ...record, wallTimeMs: record.timeMs }));
  const end = run.findLastIndex(({ event }) => event.type === 'established');
  const add = (isLate: boolean): void => {
    const records = run.filter((record, at) => (at >= end && record.sid === 2n) === isLate);
    cluster.addEvents({ sid: sid(0), records, missedCount: 0 });
    cluster.version++;
  };
  add(false);
  return { cluster, addLate: () => add(true) };
}

test('the last election is the present leader’s, also if its follower reports first', () => {
  const { cluster, addLate } = openTab();
  expect(cluster.replays.lastElection).toBeNull();
  addLate();
  expect(cluster.replays.lastElection?.fromMs).toBeGreaterThanOrEqual(1_000);
});

test('Next stays on a step that playback has only just shown', async () => {
  const { cluster, addLate } = openTab();
  addLate();
  const subject = cluster.replays.lastElection;
  assert(subject !== null);
  await drawn();
  vi.useFakeTimers({ toFake: ['requestAnimationFrame', 'cancelAnimationFrame', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const players: ReplayPlayer[] = [];
  const open = (): void =>
    void players.push(new ReplayPlayer(cluster, { subject, isAutomatic: true }));
  show(open as unknown as Component, {});
  const [player] = players;
  assert(player !== undefined);
  await vi.advanceTimersByTimeAsync(player.stepMs + 200);
  expect(player.index).toBe(1);
  player.next();
  expect([player.index, player.isPlaying]).toEqual([1, false]);
  player.next();
  expect(player.index).toBe(2);
});
