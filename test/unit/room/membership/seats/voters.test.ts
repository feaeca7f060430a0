/** Who may change a room's voters, and how tabs learn of the change. */

import { describe, expect, it } from 'vitest';
import { ControlKey, newRoomLink } from '../../../../../src/room/membership/invites/control.ts';
import type { RoomLink } from '../../../../../src/room/membership/invites/roomLink.ts';
import { previewVoterChange } from '../../../../../src/room/membership/seats/voterChange.ts';
import { TestBrowser, testRandom, TestRoom, type TestTab } from '../testWorld.ts';
import { reportWith } from '../../memberStates.ts';

const SERVING = reportWith();
/** A modified page without `vote`, which calls itself an observer although every seat is refused to it. */
async function joinWithoutVote(room: Parameters<typeof join>[0]) {
  const tab = await join(room, { secret: null });
  expect(tab.result).toMatchObject({ kind: 'refused' });
  tab.roster.setSeat({ kind: 'holding', sid: 4, diskId: 'd'.repeat(32), generation: 1 });
  await room.clock.run(100);
  return tab;
}
const REPLACED = { version: '100000007', voters: [1, 2, 4], removed: [] };

async function join(
  room: TestRoom,
  changes: Partial<RoomLink> = {},
  browser = new TestBrowser(3),
): Promise<TestTab> {
  const tab = room.open(browser, changes);
  await room.clock.run(100);
  tab.claim();
  await room.clock.until(() => tab.result !== null);
  tab.roster.setReport(SERVING);
  await room.clock.run(100);
  return tab;
}

/** Server 1 leads. */
async function threeServers() {
  const room = new TestRoom(3, 1, newRoomLink(3, testRandom(7)));
  return { room, first: await join(room), second: await join(room), third: await join(room) };
}

async function settled<T>(room: TestRoom, promise: Promise<T>): Promise<T> {
  await room.clock.run(200);
  return promise;
}

describe('an order to reconfigure', () => {
  it('goes to the leader with the current version, and has no effect when it is replayed', async () => {
    const { room, first, second, third } = await threeServers();
    expect(await settled(room, second.control.fault('replace 3 4'))).toBeNull();
    const joiningServers =
      'server.4=tab-4:2888:3888:participant;2181,server.3=tab-3:2888:3888:observer;2181';
    expect(first.reconfigs).toEqual([
      { joiningServers, leavingServers: null, newMembers: null, curConfigId: 0n },
    ]);
    const order = first.controlHeard.findLast((text) => text.includes('"order"')) ?? '';
    expect(order).toContain('reconfig');
    const poser = await joinWithoutVote(room);
    for (const { signalling } of [first, third]) poser.roster.sendControl(signalling.tab, order);
    await room.clock.run(200);
    expect([first.reconfigs.length, third.reconfigs.length]).toEqual([1, 0]);
  });

  it('is refused by the leader if it comes from an audience link with an invented secret', async () => {
    const { room, first } = await threeServers();
    const seed = testRandom(9).bytes(16);
    expect(new ControlKey(seed).room).not.toBe(room.link.room);
    const intruder = room.open(new TestBrowser(3), { secret: { right: 'control', seed } });
    await room.clock.run(100);
    expect(await settled(room, intruder.control.fault('demote 3'))).toContain('does not let it');
    expect(first.controlHeard.join()).toContain('reconfig');
    expect(first.reconfigs).toEqual([]);
  });

  it.each([
    ['promote 2', 'server 2 is not an observer'],
    ['add 99', 'no server 99'],
    ['remove 1 2 3', 'at least one voter'],
  ])('"%s" is refused with the reason', async (line, reason) => {
    const { second } = await threeServers();
    expect(await second.control.fault(line)).toContain(reason);
  });

  it('fails at once if the leader leaves before it answers', async () => {
    const { room, first, second } = await threeServers();
    const answer = second.control.fault('demote 3');
    first.close();
    expect(await settled(room, answer)).toContain('may still take effect');
  });

  it('does not promote an observer whose data differs from the leader’s', async () => {
    const { room, first } = await threeServers();
    (await join(room)).roster.setReport({ ...SERVING, hasDiverged: true });
    await room.clock.run(100);
    expect(first.control.preview({ verb: 'promote', members: [4] }).obstacle?.text).toContain(
      'in sync',
    );
  });
});

describe('the new voters', () => {
  it('reach a newcomer, which takes neither the old voter’s seat nor the absent new one’s', async () => {
    const { room, first, third } = await threeServers();
    const fourth = await join(room);
    first.roster.voters.learn(REPLACED);
    await room.clock.run(100);
    third.close();
    fourth.close();
    const newcomer = await join(room);
    expect([newcomer.sid, newcomer.roster.voters.sids]).toEqual([5, [1, 2, 4]]);
  });

  it('survive closing every tab, and new tabs take their seats first', async () => {
    const room = new TestRoom(3, 1, newRoomLink(3, testRandom(7)));
    const browser = new TestBrowser(3);
    const tabs = [];
    for (let count = 0; count < 4; count++) tabs.push(await join(room, {}, browser));
    tabs[0]?.roster.voters.learn(REPLACED);
    await room.clock.run(100);
    for (const tab of tabs) tab.close();
    const sids = [];
    for (let count = 0; count < 4; count++) sids.push((await join(room, {}, browser)).sid);
    expect(sids).toEqual([1, 2, 4, 3]);
  });

  it('are not believed from a tab that may not vote', async () => {
    const { room, first } = await threeServers();
    const poser = await joinWithoutVote(room);
    poser.roster.voters.learn(REPLACED);
    await room.clock.run(200);
    expect(first.roster.members.get(poser.signalling.tab)?.state.membership).toEqual(REPLACED);
    expect([first.roster.voters.sids, first.roster.voters.isDynamic]).toEqual([[1, 2, 3], false]);
  });

  it('keep a viewer’s link out of a promoted seat', async () => {
    const { room, first } = await threeServers();
    first.roster.voters.learn(REPLACED);
    await joinWithoutVote(room);
    expect(first.roster.holderOf(4)).toBeNull();
  });

  it('do not let an empty disk in a promoted seat vote before it has synchronized', async () => {
    const { room, first } = await threeServers();
    first.roster.voters.learn(REPLACED);
    first.roster.setReport({ ...SERVING, state: 'LEADING', epoch: '1' });
    const { browser } = await join(room);
    expect(browser.disks.get(4)).toMatchObject({ trustEmpty: false });
  });
});

describe('a tab that took a seat while it could not reach the room', () => {
  /** Server 3 has left. Another browser takes seat 3 with an empty disk, and is returned before it meets server 1. */
  async function apart() {
    const { room, first, second, third } = await threeServers();
    for (const tab of [second, third]) tab.close();
    const late = room.open(new TestBrowser(3));
    late.cutFrom.add(first);
    await room.clock.run(100);
    late.claim({ sid: 3 });
    await room.clock.until(() => late.result !== null);
    return { room, first, late };
  }

  it('is neither linked nor believed when it reports voters of its own', async () => {
    const { room, first, late } = await apart();
    late.roster.voters.learn(REPLACED);
    late.cutFrom.clear();
    late.roster.sayHello();
    await room.clock.run(200);
    expect([first.roster.holderOf(3), late.roster.holderOf(1)]).toEqual([null, null]);
    expect(first.roster.voters.sids).toEqual([1, 2, 3]);
  });
});

describe('the preview of a change', () => {
  const running = (...sids: number[]) =>
    sids.map((sid) => ({ sid, isServing: true, mayVote: true }));

  it('counts only running voters as spare', () => {
    expect(previewVoterChange([1, 2, 3], [1, 2, 4], running(1, 2, 4))).toMatchObject({
      before: { quorumSize: 2, spareCount: 0 },
      after: { quorumSize: 2, spareCount: 1 },
      obstacle: null,
    });
  });

  it.each([
    [[1, 3], running(1, 2), 'would lose its quorum'],
    [[1], running(1), 'no leader'],
    [[1, 2, 3, 4], running(1, 2, 3), 'Server 4 must be running'],
    [[1, 2, 3, 4, 5, 6, 7, 8], running(1, 2, 3, 4, 5, 6, 7, 8), 'at most 7'],
  ])('names the obstacle to voters %j', (after, seats, text) => {
    expect(previewVoterChange([1, 2, 3], after, seats).obstacle?.text).toContain(text);
  });
});
