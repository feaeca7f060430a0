import { expect, test } from 'vitest';
import { UNRESOLVED_EVENT_COUNT } from '../../../../src/inspect/runs/timedCommand.ts';
import { createInitialRun } from '../../../../src/inspect/runs/initialRun.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import type { Pace } from '../../../../src/inspect/runs/run.ts';
import { TreeReader } from '../../../../src/extras/lab/treeComparison.ts';

/** How long the leader's election took, by the servers' own events. */
function electionMs(pace: Pace, seed: number): number {
  const tookMs: number[] = [];
  const playback = new Playback(createInitialRun({ pace, seed }), {
    record: ({ event }) => {
      if (event.type === 'decided') tookMs.push(event.tookMs);
    },
    client: () => {},
  });
  playback.playUntil(1_000);
  return Math.max(...tookMs);
}

test('an election takes milliseconds, or a realistic time with pace=real', () => {
  for (let seed = 1; seed <= 10; seed++) {
    expect(electionMs('quick', seed)).toBeLessThan(20);
    // Three servers of Apache ZooKeeper 3.8 on one machine took 245 to 496 ms, and always wait for 200 of them.
    expect(electionMs('real', seed)).toBeGreaterThan(200);
    expect(electionMs('real', seed)).toBeLessThan(500);
  }
});

function playCommands(script: readonly (readonly [timeMs: number, command: string])[]): Playback {
  const commands = script.map(([timeMs, command]) => ({
    timeMs,
    eventCount: UNRESOLVED_EVENT_COUNT,
    command,
  }));
  const { setup } = createInitialRun();
  const playback = new Playback({ setup, commands }, { record: () => {}, client: () => {} });
  playback.playUntil(script.at(-1)?.[0] ?? 0);
  return playback;
}

test.each([
  ['crash', ['/hello']],
  ['powerOff', []],
])('%s of all servers before a write is flushed leaves %j', (fault, nodes) => {
  const { run, position } = playCommands([
    [0, 'start 1 2 3'],
    [300, 'client alice 3'],
    [400, 'disk 1 slow'],
    [400, 'disk 2 slow'],
    [400, 'disk 3 slow'],
    [410, 'create alice /hello 42'],
    [420, `${fault} 1 2 3`],
    [500, 'start 1 2 3'],
    [3_000, 'client bob 1'],
  ]);
  expect(new TreeReader(run).at(position).rows.map(({ path }) => path)).toEqual(nodes);
});
