/** One test for each safeguard of the seat rules. `test/sim/rooms/mutants.ts` removes them one at a time. */

import { describe, expect, it, vi } from 'vitest';
import type { Network } from '../../../../../src/core/ports/network.ts';
import { nodeRandom } from '../../../../../src/platform/node/nodeClock.ts';
import { emptyRoomRecord } from '../../../../../src/room/membership/seats/bindings.ts';
import { reconfigureRoom } from '../../../../../src/room/control/reconfigurer.ts';
import { TestBrowser, TestRoom, type TestTab } from '../testWorld.ts';
import { reportWith } from '../../memberStates.ts';

const FOLLOWING = reportWith({ epoch: '2' });

async function join(room: TestRoom, sid: number | null = null): Promise<TestTab> {
  const tab = room.open(new TestBrowser(room.link.servers));
  await room.clock.run(100);
  tab.claim({ sid });
  await room.clock.run(1_000);
  tab.roster.setReport(FOLLOWING);
  await room.clock.run(100);
  return tab;
}

/** Server 2 leads epoch 2. Every server has its own browser. */
async function servingRoom(servers: 3 | 5, tabCount: number = servers) {
  const room = new TestRoom(servers, 1);
  while (room.tabs.length < tabCount) await join(room);
  const [founder, leader, third] = room.tabs as [TestTab, TestTab, TestTab];
  leader.roster.setReport({ ...FOLLOWING, state: 'LEADING' });
  return { room, founder, leader, third };
}

/** Makes the tab's storage fail. Returns a function that repairs it. */
function fillDisk({ browser }: TestTab): () => void {
  const spy = vi.spyOn(browser, 'store').mockImplementation(() => {
    throw new Error('the disk is full');
  });
  return () => spy.mockRestore();
}

type ServingRoom = Awaited<ReturnType<typeof servingRoom>>;

function promoteServer4({ clock }: ServingRoom['room'], { roster }: ServingRoom['leader']) {
  const network = {
    connect: vi.fn(() => ({ close: () => {}, send: () => {} })),
  } as never as Network;
  const answered = vi.fn();
  void reconfigureRoom(
    {
      clock,
      random: nodeRandom,
      network,
      roster,
      wipeGuard: { changeVotersIfSafe: (_voters, change) => change() },
      servers: 3,
      sid: 2,
      superCredentials: 'super:test',
    },
    {
      joiningServers: 'server.4=tab-4:2888:3888;2181',
      leavingServers: null,
      newMembers: null,
      curConfigId: -1n,
    },
  ).then(answered);
  return { network, answered };
}

describe('rule 2', () => {
  it('a founder whose record was deleted gives out no more seats', async () => {
    const room = new TestRoom(3, 1);
    const founder = await join(room);
    founder.browser.record = emptyRoomRecord(3);
    await founder.seating.restoreRecord();
    expect((await join(room)).sid).toBeNull();
    expect(Object.keys(founder.browser.record.bindings)).toEqual(['1']);
  });
});

describe('rule 3', () => {
  it('a first disk that the leader let in abstains until it is synchronized', async () => {
    const { room, founder } = await servingRoom(5, 4);
    founder.close();
    const { browser } = await join(room);
    expect(browser.record.bindings[5]).toMatchObject({ generation: 1, epoch: 2 });
    expect(browser.disks.get(5)).toMatchObject({ trustEmpty: false });
  });

  it('a new disk waits until a majority has stored its grant', async () => {
    const { room, founder, third } = await servingRoom(3);
    third.close();
    const repair = fillDisk(founder);
    const heir = await join(room, 3);
    expect([heir.browser.record.bindings[3]?.epoch, heir.roster.hasSeat]).toEqual([2, false]);
    repair();
    await room.clock.run(5_000);
    expect(heir.roster.hasSeat).toBe(true);
  });

  it('a leader that has lost its quorum grants nothing', async () => {
    const { room, founder, leader, third } = await servingRoom(3);
    for (const tab of [founder, third]) tab.close();
    await join(room, 3);
    expect(leader.browser.record.bindings[3]?.diskId).toBe(third.browser.disks.get(3)?.diskId);
  });

  it('an observer is granted its seat before it is promoted', async () => {
    const { room, founder, leader } = await servingRoom(3);
    const { browser } = await join(room);
    await leader.roster.grants.whileReconfiguring([4], async () => {
      await room.clock.run(200);
      const diskId = browser.disks.get(4)?.diskId;
      expect(founder.browser.record.bindings[4]).toMatchObject({ diskId, epoch: 2 });
    });
  });

  it.each([
    { stalledMs: 6_000, isSent: true },
    { stalledMs: 13_000, isSent: false },
  ])(
    'a promotion waits for silent voters to store it until contact is lost: %j',
    async ({ stalledMs, isSent }) => {
      const { room, founder, leader, third } = await servingRoom(3, 4);
      const repairs = [founder, third].map(fillDisk);
      const { network, answered } = promoteServer4(room, leader);
      await room.clock.run(stalledMs);
      expect(network.connect).not.toHaveBeenCalled();
      for (const repair of repairs) repair();
      await room.clock.run(3_000);
      expect(answered.mock.calls).toEqual(
        isSent ? [] : [[{ text: expect.stringContaining('Too few voters') }]],
      );
      expect(network.connect).toHaveBeenCalledTimes(isSent ? 1 : 0);
    },
  );

  it.each([
    { lateMs: 600, isSent: true },
    { lateMs: 2_000, isSent: false },
  ])(
    'a promotion waits a moment for the report that the server is in sync: %j',
    async ({ lateMs, isSent }) => {
      const { room, leader } = await servingRoom(3);
      const { roster } = await join(room);
      roster.setReport({ ...FOLLOWING, state: 'OBSERVING', serving: false });
      await room.clock.run(200);
      const { network, answered } = promoteServer4(room, leader);
      await room.clock.run(lateMs);
      roster.setReport({ ...FOLLOWING, state: 'OBSERVING' });
      await room.clock.run(1_000);
      expect(answered.mock.calls).toEqual(
        isSent ? [] : [[{ text: expect.stringContaining('must be running') }]],
      );
      expect(network.connect).toHaveBeenCalledTimes(isSent ? 1 : 0);
    },
  );

  it('no seat is granted while an earlier change is unfinished', async () => {
    const { room, leader, third } = await servingRoom(3);
    third.close();
    leader.roster.setReport({ ...FOLLOWING, state: 'LEADING', nextVoters: [2, 3] });
    await join(room, 3);
    expect(leader.browser.record.bindings[3]?.generation).toBe(1);
  });

  it('no seat is granted during a reconfiguration', async () => {
    const { room, leader, third } = await servingRoom(3);
    third.close();
    const heir = await leader.roster.grants.whileReconfiguring([], async () => {
      const tab = await join(room, 3);
      expect(leader.browser.record.bindings[3]?.generation).toBe(1);
      return tab;
    });
    await room.clock.run(1_000);
    expect(heir.roster.hasSeat).toBe(true);
  });
});

describe('rule 4', () => {
  it('a voter that has missed a grant gets no link until it has stored it', async () => {
    const { room, founder, leader, third } = await servingRoom(5);
    for (const tab of [founder, third]) tab.close();
    await join(room, 3);
    const back = room.open(founder.browser);
    for (const tab of room.tabs) back.cutFrom.add(tab);
    back.claim();
    await room.clock.run(6_000);
    const repair = fillDisk(back);
    back.cutFrom.clear();
    back.roster.sayHello();
    await room.clock.run(500);
    expect([back.sid, leader.roster.holderOf(1)]).toEqual([1, null]);
    repair();
    await room.clock.run(5_000);
    expect(leader.roster.holderOf(1)?.tab).toBe(back.roster.tab);
  });

  it('a voter does not count for a grant while it links to one that lacks it', async () => {
    const { room, founder, third } = await servingRoom(5);
    third.close();
    fillDisk(founder);
    const heir = await join(room, 3);
    expect([heir.browser.record.bindings[3]?.epoch, heir.roster.hasSeat]).toEqual([2, false]);
    founder.close();
    await room.clock.run(1_000);
    expect(heir.roster.hasSeat).toBe(true);
  });
});
