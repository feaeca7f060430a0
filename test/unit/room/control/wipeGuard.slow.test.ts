/** No sequence of wipes leaves a room without a majority that has data. */

import { describe, expect, it } from 'vitest';
import { MAX_TRANSIT_MS } from '../../../../src/room/control/deadlines.ts';
import { UnfinishedChanges } from '../../../../src/room/control/unfinishedChanges.ts';
import type { SimTab } from '../../../sim/rooms/tab.ts';
import { scene } from '../scene.ts';
import { controlledRoom, type Member } from './controlledRoom.ts';

const REFUSAL = 'must keep their data';

/** Until its disk is open, a server cannot report that the disk is empty. */
function delayStart({ tab: { server, clock } }: Member): void {
  const start = server.start.bind(server);
  server.start = (...args) => void clock.after(3_000, () => start(...args));
}

it('refuses a second wipe while the first is under way', async () => {
  const { host, third, give } = await controlledRoom();
  third.tab.browser.storeMs = 3_000;
  void host.control.fault('wipe 3');
  expect((await give('wipe 2')).answer).toContain(REFUSAL);
});

it.each(['heal', 'start 3'])('refuses a second wipe right after "%s"', async (line) => {
  const { third, give } = await controlledRoom();
  await give('wipe 3');
  delayStart(third);
  await give(line);
  expect((await give('wipe 2')).answer).toContain(REFUSAL);
});

it.each(['leader', 'third'] as const)(
  'refuses a second wipe in the tab of the %s, which did not give the first',
  async (name) => {
    const { room, give, ...members } = await controlledRoom();
    await give('wipe 3');
    await room.run(1_000);
    delayStart(members.third);
    await give('heal');
    const answer = members[name].control.fault('wipe 1');
    await room.run(1_000);
    expect(await answer).toContain(REFUSAL);
  },
);

it('refuses a second wipe after the wiped server’s tab has closed', async () => {
  const { room, third, give } = await controlledRoom();
  await give('wipe 3');
  third.tab.close();
  await room.run(5_000);
  expect((await give('wipe 2')).answer).toContain(REFUSAL);
});

it('allows the next wipe once the server has had its data back, even if it is down again', async () => {
  const { room, give } = await controlledRoom();
  await give('wipe 3');
  await give('heal');
  await room.run(15_000);
  await give('crash 3');
  expect((await give('wipe 2')).answer).toBeNull();
});

it('does not count a wipe of a server that is not in the room', async () => {
  const { room, third, give } = await controlledRoom();
  third.tab.close();
  await room.run(5_000);
  expect((await give('wipe 3')).answer).toContain('not in the room');
  expect((await give('wipe 2')).answer).toBeNull();
});

const isWiped = ({ tab }: Member): boolean => tab.disk?.isWiped === true;

/** Changes the notices in the tab's reports. Without any, it looks like version 1.3.0. */
function replaceNotices({ session: { roster }, present }: SimTab, wipes: unknown): void {
  const send = roster.sendControl.bind(roster);
  roster.sendControl = (to, text) => send(to, JSON.stringify({ ...JSON.parse(text), wipes }));
  present.control.ownFaultsChanged();
}

it('refuses a second wipe while a tab sleeps through the first', async () => {
  const { third, stall, give } = await controlledRoom();
  stall(third, 60_000);
  expect((await give('wipe 3')).answer).toContain('outcome is unknown');
  expect((await give('wipe 2')).answer).toContain(REFUSAL);
});

it('skips a wipe that a tab has slept through, if another tab has wiped a server since', async () => {
  const { room, leader, third, viewer, stall, give } = await controlledRoom();
  stall(third, 20_000);
  await give('wipe 3');
  void viewer.control.fault('wipe 2');
  await room.run(20_000);
  expect([leader, third].map(isWiped)).toEqual([true, false]);
});

it('carries out at most one of two simultaneous wipes, and forgets a refused one', async () => {
  const { room, leader, third, give } = await controlledRoom();
  const answers = [leader.control.fault('wipe 2'), third.control.fault('wipe 3')];
  await room.run(2_000);
  expect(await Promise.all(answers)).toContainEqual(expect.stringContaining(REFUSAL));
  expect([leader, third].map(({ server }) => server.crashCount)).toContain(0);
  await give('heal');
  await room.run(10_000);
  expect((await give('wipe 1')).answer).toBeNull();
});

it('refuses to wipe a voter that has lost its network', async () => {
  const { room, third, give } = await controlledRoom();
  room.network.setConnection(third.tab.browser, 'offline');
  await room.run(20_000);
  expect((await give('wipe 2')).answer).toBeNull();
  const answer = third.control.fault('wipe 3');
  await room.run(15_000);
  expect(await answer).toContain('too few voting servers have confirmed');
});

it('passes the wipe of a closed tab on to tabs that reload', async () => {
  const { room, host, leader, third, give } = await controlledRoom();
  await give('wipe 3');
  third.tab.close();
  for (const { tab } of [host, leader]) tab.reload();
  await room.run(5_000);
  const answer = host.tab.latest.seated.control.fault('wipe 2');
  await room.run(2_000);
  expect(await answer).toContain(REFUSAL);
});

it.each(['stop 1 2', 'freeze 1 2'])('gets its answers at once after "%s"', async (line) => {
  const { room, give } = await controlledRoom();
  await give(line);
  await room.run(12_000);
  const { answer, tookMs } = await give('wipe 3');
  expect(answer).toBeNull();
  expect(tookMs).toBeLessThan(1_500);
});

it.each(['close', 'crash'] as const)('wipes the last voter after the others %s', async (end) => {
  const { room, leader, third, give } = await controlledRoom();
  for (const { tab } of [leader, third]) tab[end]();
  await room.run(15_000);
  expect((await give('wipe 1')).answer).toBeNull();
});

it('wipes the last voter after its reload, if another tab has seen the leader', async () => {
  const { room, host, leader, third } = await controlledRoom();
  for (const { tab } of [host, leader]) tab.close();
  third.tab.reload();
  await room.run(15_000);
  const answer = third.tab.latest.seated.control.fault('wipe 3');
  await room.run(15_000);
  expect(await answer).toBeNull();
});

it('wipes the first voter of a room whose other seats were never taken', async () => {
  const { room, a, open } = scene(3, 'control');
  const answer = (await open(a)).seated.control.fault('wipe 1');
  await room.run(15_000);
  expect(await answer).toBeNull();
});

it('wipes two of five voters at once, but not a third', async () => {
  const { room, a, open, serve } = scene(5, 'control');
  const { control } = (await open(a)).seated;
  while (room.tabs.length < 5) await open(a);
  await serve(...room.tabs);
  const answer = control.fault('wipe 4 5');
  await room.run(1_000);
  expect(await answer).toBeNull();
  expect(await control.fault('wipe 3')).toContain(REFUSAL);
});

it('wipes an observer even if no voter answers', async () => {
  const { room, host, leader, third, viewer, stall } = await controlledRoom();
  for (const member of [host, leader, third]) stall(member, 60_000);
  void viewer.control.fault('wipe 4');
  await room.run(MAX_TRANSIT_MS + 1_000);
  expect(isWiped(viewer)).toBe(true);
});

it('waits for no answers for "Wipe and rejoin"', async () => {
  const { room, host, leader, third, viewer, stall } = await controlledRoom();
  for (const member of [host, leader]) stall(member, 60_000);
  delayStart(third);
  void third.tab.seated.wipe(true);
  await room.run(1_000);
  expect(isWiped(third)).toBe(true);
  expect(await viewer.control.fault('wipe 2')).toContain(REFUSAL);
});

it('does not let a watch-only tab hide a wipe', async () => {
  const { room, third, give } = await controlledRoom();
  const spectator = room.open(room.addBrowser(), { observer: true, secret: null });
  await room.run(5_000);
  await give('wipe 3');
  third.tab.close();
  replaceNotices(spectator, [{ sid: 3, number: Number.MAX_SAFE_INTEGER, isWiped: false }]);
  await room.run(1_000);
  expect((await give('wipe 2')).answer).toContain(REFUSAL);
});

it('keeps the disk of a member that leaves while it waits for answers', async () => {
  const { room, leader, third, stall } = await controlledRoom();
  stall(leader, 3_000);
  const answer = third.control.fault('wipe 3');
  await room.run(1_000);
  void third.tab.seated.leave();
  await room.run(4_000);
  expect(await answer).toContain('has left the room');
  expect(isWiped(third)).toBe(false);
});

describe('during an unfinished change of the voters', () => {
  /** The change waits for the ACK of server 3. */
  async function changing(line: string) {
    const controlled = await controlledRoom();
    const { room, host, leader, give } = controlled;
    await give('hold 2 > 3');
    void host.control.fault(line);
    expect(await room.until(() => leader.tab.nextVoters !== null, 5_000)).toBe(true);
    return controlled;
  }

  it('refuses a wipe that leaves the next voters without a majority', async () => {
    const { room, give } = await changing('demote 1');
    expect((await give('wipe 3')).answer).toContain(REFUSAL);
    expect((await give('wipe 1')).answer).toBeNull();
    await give('heal');
    expect(await room.until(() => room.tabs.every(({ isServing }) => isServing), 60_000)).toBe(
      true,
    );
  });

  it('remembers the change while the servers that have logged it are down', async () => {
    const { room, join, give } = await changing('demote 1');
    await give('crash 1 2');
    await room.run(5_000);
    const answer = (await join()).control.fault('wipe 3');
    await room.run(5_000);
    expect(await answer).toContain(REFUSAL);
  });

  it('refuses the wipe after the tabs that knew of the change have closed or reloaded', async () => {
    const { room, host, leader, third, viewer } = await changing('demote 1');
    for (const { tab } of [host, leader, viewer]) tab.close();
    third.tab.reload();
    await room.run(15_000);
    const answer = third.tab.latest.seated.control.fault('wipe 3');
    await room.run(15_000);
    expect(await answer).toContain('unfinished change');
    expect(third.tab.latest.disk?.isWiped).not.toBe(true);
  });

  it('takes only a serving server’s word that it has logged no change', async () => {
    const { leader } = await changing('demote 1');
    const { roster } = leader.tab.session;
    const report = { ...(roster.report ?? expect.fail()), nextVoters: undefined };
    const own = {
      report: roster.report,
      members: new Map(),
      voters: roster.voters,
      holderOf: () => null,
    };
    const changes = new UnfinishedChanges({ clock: leader.tab.clock, sid: 2, roster: own });
    const seen = [own.report, { ...report, serving: false }, report].map((each) => {
      own.report = each;
      changes.update();
      return changes.own;
    });
    expect(seen).toEqual([[[2, 3]], [[2, 3]], []]);
  });

  it('counts the wipe of an observer that is being promoted', async () => {
    const { viewer, give } = await changing('promote 4');
    expect((await give('wipe 4')).answer).toBeNull();
    expect((await give('wipe 3')).answer).toContain(REFUSAL);
    expect(isWiped(viewer)).toBe(true);
  });

  it('refuses to wipe an observer that the next voters need', async () => {
    const { viewer, give } = await changing('promote 4');
    expect((await give('wipe 3')).answer).toBeNull();
    expect((await give('wipe 4')).answer).toContain(REFUSAL);
    expect(isWiped(viewer)).toBe(false);
  });

  it('forgets the change once it is over, even if a server that logged it stays down', async () => {
    const { room, leader, give } = await changing('demote 1');
    await give('crash 1');
    await give('hold 2 > 3', 1);
    await room.until(() => leader.tab.nextVoters === null, 60_000);
    await room.run(2_000);
    expect((await give('promote 4')).answer).toBeNull();
    expect((await give('wipe 3')).answer).toBeNull();
  });
});

describe('a change of the voters that the leader has not proposed yet', () => {
  it('is refused if a wipe that it would make unsafe has been announced', async () => {
    const { room, host, third, give } = await controlledRoom();
    // Server 3 keeps serving while it waits for the answer of server 1.
    host.tab.browser.signallingDelayMs = 3_000;
    const wipe = third.control.fault('wipe 3');
    await room.run(500);
    const change = third.control.fault('demote 1');
    await room.run(20_000);
    expect(await Promise.all([wipe, change])).toEqual([
      null,
      expect.stringContaining('because of a wipe'),
    ]);
    expect((await give('heal')).answer).toBeNull();
  });

  it('is not undone by the wipe of an observer that has yet to hear of it', async () => {
    const { room, leader, viewer, give } = await controlledRoom();
    await give('wipe 3');
    viewer.tab.browser.signallingDelayMs = 3_000;
    const answers = [leader.control.fault('promote 4'), viewer.control.fault('wipe 4')];
    await room.run(100_000);
    expect(await answers[1]).toContain(REFUSAL);
    expect(isWiped(viewer)).toBe(false);
  });

  it('makes a later wipe unsafe', async () => {
    const { room, leader, third, give } = await controlledRoom();
    // The leader first stores that the room is being reconfigured.
    leader.tab.browser.storeMs = 3_000;
    const change = third.control.fault('demote 1');
    await room.run(500);
    expect(leader.tab.nextVoters).toBeNull();
    expect((await give('wipe 3')).answer).toContain(REFUSAL);
    await room.run(20_000);
    expect(await change).toBeNull();
  });
});
