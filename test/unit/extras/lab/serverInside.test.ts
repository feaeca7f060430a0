/** What a server reports about its queues, in simulated runs. */

import { expect, test } from 'vitest';
import { NO_LISTENER } from '../../../../src/extras/lab/labWorld.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import { parseRun } from '../../../../src/extras/lab/runText.ts';

function play(...lines: readonly string[]) {
  const playback = new Playback(parseRun(['tabkeeper run 1', ...lines].join('\n')), NO_LISTENER);
  return (timeMs: number, sid: number) => {
    playback.playUntil(timeMs);
    return playback.world.ensemble.inside(sid);
  };
}

const THREE = ['ensemble 3 seed=7', '@0 start 1 2 3'];
const writes = (timeMs: number): string[] =>
  ['a', 'b', 'c'].map((name) => `@${timeMs} create Alice /${name} 1`);

test('a partitioned leader piles up writes, and the peak outlasts them by ten seconds', () => {
  const at = play(
    ...THREE,
    '@500 client Alice 3',
    '@1000 partition 1 2 | 3',
    ...writes(1001),
    '@1200 heal',
  );
  expect(at(1_100, 3)?.processors).toMatchObject({
    mode: 'leader',
    outstanding: { count: 3, peakCount: 3 },
    commit: { count: 3, peakCount: 3 },
    sync: { count: 0 },
  });
  const drained = { count: 0, peakCount: 3 };
  expect(at(10_500, 3)?.processors).toMatchObject({ outstanding: drained, commit: drained });
  const idle = { count: 0, peakCount: 0 };
  expect(at(13_000, 3)?.processors).toMatchObject({ outstanding: idle, commit: idle, sync: idle });
});

test('writes wait in Sync on a follower with a slow disk', () => {
  const at = play(...THREE, '@500 client Alice 3', '@1000 disk 1 slow', ...writes(1001));
  expect(at(1_020, 1)?.processors).toEqual({
    mode: 'follower',
    sync: { count: 3, peakCount: 3 },
    commit: { count: 0, peakCount: 0 },
  });
  expect(at(3_000, 1)?.processors?.sync).toEqual({ count: 0, peakCount: 3 });
});

test('a vote waits in the send queue of a server that is down', () => {
  const at = play('ensemble 3 seed=7', '@0 start 1 2');
  expect(at(1_000, 2)?.election).toEqual([
    { peer: 1, isConnected: true, hasUnsentVote: false },
    { peer: 3, isConnected: false, hasUnsentVote: true },
  ]);
  expect(at(1_000, 3)).toBeNull();
});

test('a server without a leader has no processors', () => {
  expect(play('ensemble 3', '@0 start 1')(1_000, 1)?.processors).toBeNull();
});

test('an observer has election queues only for the voters', () => {
  const inside = play('ensemble 3 2 seed=7', '@0 start 1 2 3 4 5')(2_000, 4);
  expect(inside?.processors?.mode).toBe('observer');
  expect(inside?.election.map(({ peer }) => peer)).toEqual([1, 2, 3]);
});

test('a standalone server has a Sync queue and no election', () => {
  expect(play('ensemble 1', '@0 start 1')(1_000, 1)).toEqual({
    processors: { mode: 'standalone', sync: { count: 0, peakCount: 0 } },
    election: [],
  });
});
