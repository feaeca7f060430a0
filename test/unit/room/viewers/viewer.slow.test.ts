/** What a viewer sees and can do, and what it costs the room. */

import { expect, test } from 'vitest';
import { ErrorCode } from '../../../../src/core/wire/errorCodes.ts';
import { MAX_VIEWER_COUNT } from '../../../../src/room/membership/seats/seats.ts';
import { Perms } from '../../../../src/core/wire/dataRecords.ts';
import {
  describeMarkRow,
  formatMessageLabel,
  groupEvents,
} from '../../../../src/events/narration/index.ts';
import { emptyRoomRecord } from '../../../../src/room/membership/seats/bindings.ts';
import { generateDigest } from '../../../../src/core/tree/passwordDigest.ts';
import { openViewedRoom, type ViewedRoom } from './viewedRoom.ts';

type Tab = ViewedRoom['voters'][0];

/** Every text that the page can show about the present and the past. */
function readTexts({ pageOf }: ViewedRoom, tab: Tab): string {
  const page = pageOf(tab);
  const { headline, caption, cards } = page.read();
  const { timeline } = page;
  const rows = groupEvents(timeline, Infinity, { nameWrite: null, clientNames: new Map() });
  return [
    headline,
    caption.why,
    ...cards.flatMap(({ sid, label, summary }) => [`card ${sid}`, label, summary]),
    ...rows.flatMap(({ text, detail, lines }) => [text, detail, ...lines.map((line) => line.text)]),
    ...timeline.rows.map((row) =>
      row.type === 'mark'
        ? describeMarkRow(row.record)?.text
        : formatMessageLabel(row, timeline.writesAt(Infinity)),
    ),
  ].join('\n');
}

async function openWithViewer() {
  const viewed = await openViewedRoom();
  const viewer = await viewed.addViewer();
  await viewed.room.run(3_000);
  const home = () =>
    viewed.room.tabs.find(({ sid }) => sid === Number(viewer.present.status().readsFrom)) ??
    expect.fail();
  return { ...viewed, viewer, home, headline: () => viewed.pageOf(viewer).read().headline };
}

test('a viewer has no server, disk, record or seat, and nobody lists it as a server', async () => {
  const viewed = await openWithViewer();
  const { viewer, voters, host } = viewed;
  expect(viewer.isReading).toBe(true);
  expect(viewer.browser.disks.size).toBe(0);
  expect(viewer.browser.record).toEqual(emptyRoomRecord(3));
  expect(Object.keys(host.record.bindings)).toEqual(['1', '2', '3']);
  expect(voters[0].session.roster.members.get(viewer.id)?.state).toMatchObject({
    seat: { kind: 'none' },
    report: null,
  });
  for (const tab of [viewer, ...voters]) {
    expect(tab.present.members().map(({ sid, viewerCount }) => [sid, viewerCount])).toEqual([
      [1n, 1],
      [2n, 1],
      [3n, 1],
    ]);
    expect(readTexts(viewed, tab)).toContain('1 viewer came');
  }
});

test('a viewer follows a failover, a partition, a lost quorum and the host’s return, and is never called a server', async () => {
  const viewed = await openWithViewer();
  const { room, viewer, home, headline, leader, finish, connect } = viewed;
  const texts: string[] = [];
  const look = async (durationMs: number) => {
    for (let ms = 0; ms < durationMs; ms += 1_000) {
      await room.run(1_000);
      texts.push(headline());
    }
    texts.push(readTexts(viewed, viewer));
    return headline();
  };
  const zk = connect(viewer);
  await finish(zk.connected());
  const { sessionId } = zk;
  const expectWrite = async (path: string) => {
    await finish(connect(leader()).create(path));
    await room.run(500);
    expect(await finish(zk.exists(path))).not.toBeNull();
    expect(viewed.pageOf(viewer).read().snapshot.room.isCurrent).toBe(true);
  };

  const first = leader();
  first.close();
  expect(await look(3_000)).toContain(
    `Server ${first.sid} closed, and server ${leader().sid} took over`,
  );
  await expectWrite('/afterFailover');
  await viewed.serve(await viewed.openVoter());
  const second = home();
  second.close();
  await look(3_000);
  await expectWrite('/afterOwnVoter');
  await viewed.serve(await viewed.openVoter());

  const cutOff = home();
  const others = [1, 2, 3].filter((sid) => sid !== cutOff.sid).join(' ');
  await finish(cutOff.seated.control.fault(`partition ${cutOff.sid} | ${others}`));
  await look(14_000);
  expect(
    viewed
      .pageOf(viewer)
      .read()
      .cards.map(({ role }) => role)
      .sort(),
  ).toEqual(['FOLLOWING', 'LEADING', 'LOOKING']);
  await expectWrite('/inPartition');
  expect(zk.sessionId).toBe(sessionId);
  await finish(cutOff.seated.control.fault('heal'));
  await look(2_000);

  const [one, two, last] = room.tabs.filter(({ isViewer }) => !isViewer);
  one?.close();
  two?.close();
  expect(await look(5_000)).toContain('No quorum. 1 of 3 servers can vote.');
  last?.close();
  expect(await look(5_000)).toContain('No quorum. 0 of 3 servers can vote.');
  await viewed.serve(await viewed.openVoter(), await viewed.openVoter());
  await look(3_000);
  expect(viewer.isReading).toBe(true);
  expect(texts.join('\n').match(/.*(\b256\b|[Tt]his server|observer).*/)?.[0]).toBeUndefined();
});

test('Messages names the public path of a forwarded request, and hides a protected one', async () => {
  const viewed = await openWithViewer();
  const zk = viewed.connect(viewed.voters.find(({ isLeader }) => !isLeader) ?? expect.fail());
  await viewed.finish(zk.create('/open'));
  await viewed.finish(
    zk.create('/staff', '', {
      acl: [{ perms: Perms.CREATE, id: { scheme: 'world', id: 'anyone' } }],
    }),
  );
  await viewed.finish(zk.create('/staff/alice'));
  await viewed.room.run(1_000);
  expect(
    [...new Set(readTexts(viewed, viewed.viewer).match(/REQUEST create\d? .*/g))].map((text) =>
      text.split(' ').at(-1),
    ),
  ).toEqual(['/open', '/staff', '/staff/…']);
});

test('a viewer that signs in reads what the ACL allows, and learns of a new ACL', async () => {
  const { viewer, connect, finish, leader, room } = await openWithViewer();
  const acl = [{ perms: Perms.ALL, id: { scheme: 'digest', id: generateDigest('a:b') } }];
  const host = connect(leader());
  await finish(host.create('/staff', 'value'));
  const { aclChangeCount } = viewer.present.status();
  await finish(host.setACL('/staff', acl));
  await room.run(1_500);
  expect(viewer.present.status().aclChangeCount).not.toBe(aclChangeCount);
  const zk = connect(viewer);
  await expect(finish(zk.getData('/staff'))).rejects.toMatchObject({ code: ErrorCode.NoAuth });
  await finish(zk.addAuth('digest', 'a:b'));
  expect((await finish(zk.getData('/staff'))).stat.dataLength).toBe(5);
});

test('a closed server has the same label for every viewer, whenever it came', async () => {
  const viewed = await openWithViewer();
  const labelOf = (tab: Tab) => viewed.pageOf(tab).read().cards[2]?.label;
  const [first, second, third] = viewed.voters;
  third.close();
  await viewed.room.run(3_000);
  const late = await viewed.addViewer();
  await viewed.room.run(3_000);
  expect([viewed.viewer, late].map(labelOf)).toEqual(['Closed', 'Closed']);
  // Now no open tab of a server has seen server 3 leave.
  for (const tab of [first, second]) tab.close();
  await viewed.serve(await viewed.openVoter(), await viewed.openVoter());
  const last = await viewed.addViewer();
  await viewed.room.run(3_000);
  expect([viewed.viewer, late, last].map(labelOf)).toEqual(['Closed', 'Closed', 'Closed']);
});

test('a viewer waits for an empty room, and joins when the host returns', async () => {
  const { room, voters, openViewer, openVoter } = await openViewedRoom();
  for (const tab of voters) tab.close();
  const viewer = openViewer();
  await room.run(10_000);
  expect([viewer.viewer, viewer.waitReason]).toEqual([null, 'nobody']);
  await openVoter();
  await openVoter();
  expect(await room.until(() => viewer.isReading, 10_000)).toBe(true);
});

test('a closed room refuses a new viewer, and lets one back that has watched before', async () => {
  const { room, viewer, voters, openViewer, finish } = await openWithViewer();
  await finish(voters[0].seated.control.setRoomClosed(true));
  await room.run(1_000);
  const [newcomer, reloaded] = [openViewer(), viewer.reload()];
  await room.run(5_000);
  expect(newcomer.refusal).toContain('closed to newcomers');
  expect(reloaded.isReading).toBe(true);
});

test.each([
  ['a voter', false],
  ['an observer', true],
])(
  'a replay that %s shows is followed and counted while the room server is down',
  async (_who, observer) => {
    const { room, viewer, voters, host, serve } = await openWithViewer();
    const presenter = observer ? room.open(host, { observer }) : voters[0];
    await serve(presenter);
    const [own, guests] = [
      presenter.seated.control.shownReplays,
      viewer.present.control.shownReplays,
    ];
    const show = async (stepCount: number) => {
      const steps = Array.from({ length: stepCount }, () => ({ kind: 'vote', sids: [1] }));
      own.show(
        stepCount === 0
          ? null
          : { kind: 'election', event: { sid: 1, sequence: 1, timeMs: 1 }, steps },
      );
      await room.run(2_000);
      expect(guests.current?.replay.steps.length ?? 0).toBe(stepCount);
    };
    await show(1);
    room.network.restartRoomServer(60_000);
    await show(2);
    for (const isFollowing of [true, false]) {
      guests.follow(presenter.id, isFollowing);
      await room.run(1_000);
      expect(own.followerCount).toBe(Number(isFollowing));
    }
    await show(0);
  },
);

test('a room takes 100 viewers and still all its observers, and the last arrival costs the host no more messages than the second', async () => {
  const { room, voters, openViewer, serve } = await openViewedRoom();
  const arrive = async () => {
    await room.run(1_000);
    let count = 0;
    room.network.onReceived = (tab, traffic) =>
      void (count += Number(
        traffic === 'signalling' && (voters.includes(tab as Tab) || tab.isViewer === true),
      ));
    const viewer = openViewer();
    await room.run(3_000);
    expect(viewer.isReading).toBe(true);
    return count;
  };
  openViewer();
  await room.run(2_000);
  const second = await arrive();
  for (let count = 2; count < MAX_VIEWER_COUNT - 1; count++) openViewer();
  const viewers = () => room.tabs.filter(({ isViewer }) => isViewer);
  expect(await room.until(() => viewers().every(({ isReading }) => isReading), 10_000)).toBe(true);
  expect(await arrive()).toBeLessThanOrEqual(second);
  const homes = Map.groupBy(viewers(), ({ present }) => present.status().readsFrom);
  expect(Math.max(...[...homes.values()].map(({ length }) => length))).toBeLessThan(60);

  const [extra, observer] = [openViewer(), room.open(room.addBrowser(), { observer: true })];
  await serve(observer);
  await room.run(1_000);
  expect([observer.sid, viewers().length]).toEqual([4, MAX_VIEWER_COUNT]);
  expect(extra.refusal).toContain('has 100 viewers');
  expect(room.network.overLimitCount).toBe(0);
});
