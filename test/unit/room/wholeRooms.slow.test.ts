/** Browsers come and go in a simulated room with real servers. No acknowledged write may be lost or forked. */

import { describe, expect, it } from 'vitest';
import { runLinks, runRoom } from '../../sim/rooms/run.ts';
import type { SimTab } from '../../sim/rooms/tab.ts';
import { scene } from './scene.ts';

describe('a link that starts two histories', () => {
  async function twoHistories() {
    const made = scene();
    const { a, b, open, write, close } = made;
    await open(a);
    await write(await open(a));
    await close(...a.tabs);
    await open(b);
    await write(await open(b, 3));
    return made;
  }

  it('keeps the data and the seats of both when they meet', async () => {
    const { room, a, open, serve } = await twoHistories();
    await serve(await open(a), await open(a));
    expect(room.tabs.map(({ sid, names }) => `${sid} ${names.join()}`)).toEqual([
      '1 w2',
      '3 w2',
      '1 w1',
      '2 w1',
    ]);
    for (const { session } of room.tabs) expect(session.seating.histories.other).not.toBeNull();
  });

  it.each([false, true])(
    'moves all tabs of a browser whose user joins the other (old data: %s)',
    async (isOld) => {
      const { room, a, b, open, serve } = await twoHistories();
      if (isOld) {
        room.storeAsOlderBuild();
        await serve(await open(b), await open(b));
      }
      await serve(await open(a), await open(a));
      expect(room.tabs.map(({ names }) => names.join())).toEqual(['w2', 'w2', 'w1', 'w1']);
      room.joinOther(a.tabs[0] as SimTab);
      await room.run(15_000);
      expect(room.tabs.map(({ sid, names }) => `${sid} ${names.join()}`).sort()).toEqual([
        '1 w2',
        '2 w2',
        '3 w2',
        '4 w2',
      ]);
    },
  );

  it('leaves a single server its disk when guests arrive while it is offline', async () => {
    const { room, a, b, c, open, write } = scene(1);
    const own = await open(a);
    await write(own);
    room.network.setConnection(a, 'offline');
    await open(b);
    await open(c);
    room.network.setConnection(a, 'online');
    await room.run(10_000);
    expect([own.isServing, own.names]).toEqual([true, ['w1']]);
  });

  it.each([1, 2, 3, 4, 5])(
    'is started once by browsers that open it together (seed %i)',
    async (seed) => {
      const { room, a, b, c, serve } = scene(seed % 2 === 0 ? 1 : 3, 'plain', seed);
      await serve(...[a, b, c].map((browser) => room.open(browser)));
      expect(room.histories.size).toBe(1);
    },
  );
});

it('visitors of a room made with "Open a room" wait without a seat, and join when it is back', async () => {
  const { a, b, c, open, write, close, serve } = scene(3, 'opened');
  await open(a);
  await write(await open(a));
  await close(...a.tabs);
  const guests = [await open(b), await open(c)];
  expect(guests.map(({ sid, waitReason }) => `${sid} ${waitReason}`)).toEqual([
    'null nobody',
    'null nobody',
  ]);
  await serve(await open(a), await open(a), ...guests);
  expect(guests.map(({ names }) => names)).toEqual([['w1'], ['w1']]);
});

describe('a seat', () => {
  it('is not given to an empty disk by a voter that has missed its first use', async () => {
    const { a, b, c, open, write, close, serve } = scene();
    const first = await open(a);
    const third = await open(b, 3);
    await write(third);
    await close(third);
    await write(await open(c));
    await close(first, ...c.tabs);
    const [back, empty] = [await open(b), await open(b)];
    expect([back.isServing, empty.waitReason]).toEqual([false, 'noQuorum']);
    await serve(await open(c), back, empty);
    expect([empty.sid, empty.names]).toEqual([4, ['w1', 'w2']]);
  });

  it('is granted by a majority while the founder is away, and the founder’s own disk for it never votes', async () => {
    const { room, a, b, c, open, write, close, serve } = scene(5);
    for (const browser of [a, b, b, b]) await open(browser);
    await close(...a.tabs);
    const fifth = await open(c);
    await serve(fifth);
    await close(b.tabs[0] as SimTab);
    await write(fifth);
    await close(...room.tabs);
    await open(a);
    expect((await open(a)).sid).toBe(5);
    await open(b);
    await room.run(15_000);
    expect(room.tabs.filter(({ isServing }) => isServing).map(String)).toEqual([]);
    await serve(await open(c), ...a.tabs);
    expect(a.tabs.map(({ names }) => names)).toEqual([['w1'], ['w1']]);
  });

  it.each(['online', 'noSignalling'] as const)(
    'of a crashed tab is free again in a browser without Web Locks (%s)',
    async (connection) => {
      const { room, a, open, serve } = scene();
      Object.assign(a, { hasLocks: false, connection });
      await open(a);
      const crashed = room.open(a);
      await serve(crashed);
      crashed.crash();
      await room.run(12_000);
      await serve(await open(a, 2));
    },
  );

  it('that an observer took while the voters were away is left when they know another disk', async () => {
    const { room, a, b, c, open, close, serve } = scene(1);
    await open(a);
    await close(await open(b));
    await open(c);
    await close(...room.tabs);
    const late = room.open(c, { observer: true }, { lastSid: 2 });
    await room.run(4_000);
    expect(late.sid).toBe(2);
    await open(a);
    await serve(late.latest);
  });

  it('stays with its disk if it is asked for while there is no quorum', async () => {
    const { a, b, c, open, write, close, serve } = scene();
    const [first, ...others] = [await open(a), await open(a), await open(a)];
    await write(first);
    await close(...others);
    expect([(await open(b, 2)).sid, (await open(c, 3)).sid]).toEqual([2, 3]);
    const back = await open(a);
    await serve(back);
    expect([back.sid, back.names]).toEqual([2, ['w1']]);
  });

  it('moves to a new disk with &sid=, and the replaced disk keeps its data but not its vote', async () => {
    const { room, a, b, c, open, write, close, serve } = scene();
    const [first, , old] = [await open(a), await open(a), await open(b)];
    await write(old);
    await close(old);
    const heir = await open(c, 3);
    await serve(heir);
    await close(first);
    await write(heir);
    await close(...room.tabs);
    await open(b);
    await open(a);
    await room.run(15_000);
    expect(room.tabs.map(({ sid, isServing }) => `${sid} ${isServing}`)).toEqual([
      '1 false',
      '4 false',
    ]);
    expect(b.disks.get(3)).toBe(old.disk);
  });

  it('is not taken over while a voter that cannot hear of it is still linked', async () => {
    const { room, a, b, c, open, close, serve } = scene(5);
    const deaf = await open(b);
    while (a.tabs.length < 4) await open(a);
    await close(a.tabs.find(({ isLeader }) => !isLeader) as SimTab);
    room.network.setConnection(b, 'noSignalling');
    await serve(await open(c, 2));
    expect(deaf.session.links.linked().size).toBe(0);
    room.network.setConnection(b, 'online');
    await serve(deaf);
  });
});

describe('a room that an older build has stored', () => {
  it('stays one room when its members come back separately', async () => {
    const { room, a, b, c, open, write, close, serve } = scene();
    await open(a);
    await write(await open(b));
    room.storeAsOlderBuild();
    for (const browser of [a, b]) await close(await open(browser));
    await serve(await open(a), await open(b), await open(c));
    expect(room.tabs.map(({ sid, names }) => `${sid} ${names.join()}`)).toEqual([
      '1 w1',
      '2 w1',
      '3 w1',
    ]);
  });

  it.each([1, 2])(
    'never waits if it lives in one browser that has used %i seats',
    async (count) => {
      const { room, a, open, serve } = scene();
      while (a.tabs.length < count) await open(a);
      room.storeAsOlderBuild();
      await serve(await open(a), await open(a, 3));
    },
  );

  it('finds its history again if that build had joined a newer room', async () => {
    const { room, a, b, open, write, close, serve } = scene();
    await open(a);
    await write(await open(b));
    await close(...room.tabs);
    b.storeAsOlderBuild();
    await open(b);
    await serve(await open(a));
    await serve(...b.tabs);
    expect(b.tabs.map(({ sid, names }) => [sid, names])).toEqual([[2, ['w1']]]);
  });
});

it.each([
  1, 2, 3, 4, 5, 6, 7, 8, 132, 7340094, 30122154, 30122382, 30122937, 481516443, 481516929,
  481517273, 481517640,
])('random comings and goings break no rule (seed %i)', async (seed) => {
  // The higher seeds once found bugs.
  const { violations, steps } = await runRoom(seed, { hasFallbacks: seed <= 8 });
  expect(violations, steps.join('\n')).toEqual([]);
});

// In seed 218, a tab stalls while its sockets move from a BroadcastChannel.
it.each([1, 2, 3, 218])(
  'a short gap interrupts no server, on any kind of link (seed %i)',
  async (seed) => {
    const { violations, steps } = await runLinks(seed);
    expect(violations, steps.join('\n')).toEqual([]);
  },
);
