/** Telling a clock's offset from a message's delay. */

import { describe, expect, test } from 'vitest';
import { read, vote } from './serverLogs.ts';

type Message = readonly [from: number, to: number, sentS: number, delayS: number];

const timeAt = (seconds: number) =>
  new Date(Date.UTC(2026, 11, 22, 3) + seconds * 1000).toISOString().slice(11, 23);

/** Estimates how far each server's clock is ahead of server 1's, in whole seconds. */
async function estimate(aheadS: number[], messages: Message[], sessionsS: number[] = []) {
  const logs = aheadS.map((ownS, at) => {
    const myid = at + 1;
    return [
      `${timeAt(ownS)} INFO New election. My id = ${myid}, proposed zxid=0x0`,
      ...sessionsS.map((s) => `${timeAt(ownS + s)} INFO Committing global session 0x1000000${s}`),
      ...messages.flatMap(([from, to, sentS, delayS], index) => {
        if (myid !== from && myid !== to) return [];
        const time = timeAt(ownS + sentS + (myid === to ? delayS : 0));
        return vote(time, from, index + 1).replace('myid=1', `myid=${myid}`);
      }),
    ].sort();
  });
  const { servers } = await read(...logs);
  return servers.map(({ clock }) => 0 - Math.round(clock.offsetMs / 1000));
}

describe.for([
  [1, 2, 1],
  [2, 1, -1],
] as const)('with votes only from server %i to %i', ([from, to, sign]) => {
  test('votes that a partition held do not move a clock', async () => {
    const held: Message[] = [
      [from, to, 1, 30],
      [from, to, 10.9, 20.1],
      [from, to, 11, 20],
    ];
    expect(await estimate([0, 0], held)).toEqual([0, 0]);
  });

  test('votes that two partitions held do not move a clock', async () => {
    expect(
      await estimate(
        [0, 0],
        [
          [from, to, 1, 30],
          [from, to, 100, 20],
        ],
      ),
    ).toEqual([0, 0]);
  });

  test('the same lag at two times is an offset', async () => {
    const clocks = [0, 20 * sign];
    expect(
      await estimate(clocks, [
        [from, to, 1, 0],
        [from, to, 60, 0],
      ]),
    ).toEqual(clocks);
  });

  test.for([
    ['arrives before it was sent', -20],
    ['lags by a time zone', 3600],
    ['lags by a second', 1],
  ] as const)('a vote that %s shows an offset', async ([, lagS]) => {
    expect(await estimate([0, lagS * sign], [[from, to, 1, 0]])).toEqual([0, lagS * sign]);
  });

  test.for([5, -5, 3600])('a late answer does not change an offset of %i s', async (aheadS) => {
    const messages: Message[] = [
      [from, to, 1, 0],
      [from, to, 60, 0],
      [to, from, 30, 20],
    ];
    expect(await estimate([0, aheadS], messages)).toEqual([0, aheadS]);
  });

  test.for([5, -5])('sessions show an offset of %i s beside a longer delay', async (aheadS) => {
    expect(await estimate([0, aheadS], [[from, to, 1, 20]], [40])).toEqual([0, aheadS]);
  });
});

test.for([
  [1, 2],
  [2, 1],
] as const)(
  'a quick vote from server %i shows an offset that a delay hides from server %i',
  async ([quick, slow]) => {
    const messages: Message[] = [
      [1, 2, 1, 0],
      [2, 1, 1, 0],
      [quick, 3, 2, 0],
      [slow, 3, 3, 20],
      [3, slow, 3, 20],
    ];
    expect(await estimate([0, 0, -5], messages)).toEqual([0, 0, -5]);
  },
);

test('one sync shows the offset of an observer, which sends no votes', async () => {
  const { servers } = await read(
    [
      '03:00:00.000 INFO New election. My id = 1, proposed zxid=0x0',
      '03:00:01.000 INFO Sending DIFF zxid=0x0 for peer sid: 2',
    ],
    ['03:00:41.000 INFO Getting a diff from the leader 0x0'],
  );
  expect(servers[1]?.clock.offsetMs).toBeCloseTo(-40_000, -3);
});
