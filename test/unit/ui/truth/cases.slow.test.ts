import { expect, test, vi } from 'vitest';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { sessionIdToString, sid as sidOf, zxid } from '../../../../src/core/wire/ids.ts';
import { findLandmarks } from '../../../../src/events/narration/sentences/landmarks.ts';
import { serverViews } from '../../../../src/events/model/servers/serverViews.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { chooseColumns } from '../../../../src/events/model/writes/logColumns.ts';
import { findCell } from '../../../../src/events/model/writes/logGrid.ts';
import { LinkPair } from '../../../../src/room/transport/linkPair.ts';
import { PipeNetwork } from '../../../../src/room/transport/pipeNetwork.ts';
import { isSessionCutOff } from '../../../../src/events/model/snapshot/clusterSnapshot.ts';
import { isOutdated } from '../../../../src/ui/views/cluster/outdatedMessages.ts';
import { markClientCounts } from '../../../../src/ui/views/cluster/roomClients.ts';
import { findUnrecordedServers } from '../../../../src/ui/views/explain/unrecordedServers.ts';
import { findRowCell } from '../../../../src/ui/views/logs/logRows.ts';
import { Seats } from '../../../../src/ui/pages/room/seats.ts';
import { findUntruths } from './findUntruths.ts';
import { WatchedRoom } from './watchedRoom.ts';
import { listElections } from '../../../../src/events/model/elections/elections.ts';

/** Server 2 leads, and `/hello` is committed. */
async function openRoom(tabCount = 3, isGuest = false) {
  const room = new WatchedRoom(1);
  for (let sid = 1; sid <= tabCount; sid++) await room.open(sid, { isGuest: isGuest && sid > 1 });
  await room.write(1, 'hello');
  await room.room.run(1_000);
  expect([room.leader?.sid, room.writes.length]).toEqual([2, 1]);
  return room;
}

const helloOf = (room: WatchedRoom) =>
  ({ kind: 'txn', zxid: zxid(room.writes[0]?.zxid ?? 0n) }) as const;

function readHello(room: WatchedRoom, viewer: number) {
  const { rows } = room.page(viewer).read();
  const logs = rows.flatMap(({ log }) => log ?? []);
  return rows.map((row) => findRowCell(row, helloOf(room), logs)?.state);
}

async function headlineAfter(room: WatchedRoom, ...faults: string[]) {
  for (const line of faults) expect(await room.fault(1, line)).toBeNull();
  await room.settle();
  return room.page(1).read().headline;
}

test('a reopened tab shows an earlier write as committed, now and at the moment of its own start', async () => {
  const room = await openRoom();
  room.close(2);
  await room.settle();
  await room.write(1, 'later');
  room.close(3);
  const { timeline } = await room.open(2);
  await room.settle();
  expect(readHello(room, 2)).toEqual(['committed', 'committed', 'committed']);
  const loaded = timeline.entries.findLast(
    ({ record }) => record.sid === 2n && record.event.type === 'loaded',
  );
  const logs = [...timeline.logsAt(loaded?.atMs ?? 0).logs.values()];
  expect(logs.map((log) => findCell(log, helloOf(room), logs)?.state)).toEqual([
    'committed',
    'committed',
    'committed',
  ]);
});

test('a reopened tab calls a closed server closed, as the tab that saw it close does', async () => {
  const room = await openRoom();
  for (const sid of [2, 3]) room.close(sid);
  await room.settle();
  await room.open(2);
  await room.settle();
  const labels = [1, 2].map((viewer) => room.page(viewer).read().cards[2]?.label);
  expect(labels).toEqual(['Closed', 'Closed']);
});

test('a seat that nobody has used is empty', async () => {
  expect((await openRoom(2)).page(2).read().cards[2]?.label).toBe('Empty seat');
});

test('without a donor, a tab that opened after another had closed lacks its events, also once that is back', async () => {
  const room = await openRoom();
  room.passNoPastOn();
  const lacking = (viewer: number) => {
    const page = room.page(viewer);
    return findUnrecordedServers(page.timeline, page.read().picture);
  };
  expect([1, 2, 3].flatMap(lacking)).toEqual([]);
  for (const sid of [2, 3]) room.close(sid);
  await room.settle();
  for (const sid of [2, 3]) {
    await room.open(sid);
    await room.settle();
    expect([1, 2].map(lacking)).toEqual([[], [2, 3]]);
  }
});

test('a tab that returns alone does not call its stored writes uncommitted', async () => {
  const room = await openRoom();
  for (const sid of [1, 2, 3]) room.close(sid);
  await room.open(1);
  expect(readHello(room, 1)).toEqual(['earlier', 'unknown', 'unknown']);
});

test('the logs start with an unknown column once no server has the first epochs in memory', async () => {
  const room = await openRoom(2);
  for (const name of ['a', 'b', 'c']) {
    for (const sid of [1, 2]) room.peer(sid)?.takeSnapshot(() => {});
    await room.room.run(500);
    for (const sid of [1, 2]) room.close(sid);
    for (const sid of [1, 2]) await room.open(sid);
    await room.write(1, name);
  }
  const logs = room
    .page(1)
    .read()
    .rows.flatMap(({ log }) => log ?? []);
  const [first] = chooseColumns(logs, { availableWidth: 100, widthOf: () => 1 });
  expect(logs.map((log) => first && findCell(log, first, logs)?.state)).toEqual([
    'unknown',
    'unknown',
  ]);
});

test('sessions do not crowd a write out of what a new tab learns', async () => {
  const room = await openRoom(2);
  const { clientWorld } = room.page(1).tab.seated;
  for (let count = 0; count < 60; count++)
    void new ZooKeeper(clientWorld, { addresses: ['tab-1'] }).exists('/');
  await room.room.run(2_000);
  const { timeline } = await room.open(3, { getsPast: false });
  expect(timeline.labels.find(helloOf(room).zxid, Infinity)?.path).toBe('/hello');
});

test('keep-alives carry the outline to a new tab, but not after each write', async () => {
  const room = await openRoom(2);
  const tick = vi.spyOn(LinkPair.prototype, 'tick');
  const countOutlines = () =>
    tick.mock.calls.filter(([text]) => text?.includes('"outline"')).length;
  for (let count = 0; count < 10; count++) await room.write(1, `n${count}`);
  const afterWrites = countOutlines();
  await room.open(3);
  const afterArrival = countOutlines();
  tick.mockRestore();
  expect(afterWrites).toBe(0);
  expect(afterArrival).toBeGreaterThan(0);
});

test('an observer sees the clients of another observer', async () => {
  const room = await openRoom(5);
  const { clientWorld, parts } = room.page(5).tab.seated;
  const network = new PipeNetwork(
    0,
    (header, handler) => parts.server.open({ ...header, isGuest: true }, handler),
    parts.clock,
  );
  const client = new ZooKeeper({ ...clientWorld, network }, { addresses: ['tab-5'] });
  await room.room.run(3_000);
  const { members } = room.page(4).read().snapshot.room;
  expect(markClientCounts(members)).toMatchObject([{ server: 5, label: '1 client' }]);
  expect(members.at(-1)?.sessions?.connected).toEqual([client.sessionId]);
});

test('an observer’s signalled report does not hide the later zxid that the leader has forwarded', async () => {
  const room = await openRoom(5);
  const { roster } = room.page(5).tab.session;
  const earlier = roster.own.report;
  await room.write(1, 'later');
  await room.room.run(3_000);
  roster.setReport(earlier);
  await room.room.run(3_000);
  expect(findUntruths(room, 4)).toEqual([]);
});

test('a frozen leader’s tab follows the election, also if another tab reloads meanwhile', async () => {
  const room = await openRoom();
  await headlineAfter(room, 'freeze 2');
  expect(findUntruths(room, 2)).toEqual([]);
  room.close(1);
  await room.open(1);
  await room.settle();
  expect(findUntruths(room, 2)).toEqual([]);
});

test('a tab that joined as an observer keeps its vote when it reloads', async () => {
  const room = await openRoom(4);
  await headlineAfter(room, 'promote 4');
  room.close(4);
  const { tab } = await room.open(4);
  await room.settle();
  expect([tab.seated.sid, room.peer(4)?.status().state]).toEqual([4, 'FOLLOWING']);
});

test('a follower is in sync after a snapshot from the start of an epoch', async () => {
  const room = await openRoom();
  await headlineAfter(room, 'wipe 2');
  await headlineAfter(room, 'heal');
  expect(room.page(1).read().cards[1]?.line).toBe('epoch 2 · in sync');
});

test('the advice is Heal if no server that returns could reach another', async () => {
  const room = await openRoom();
  await room.fault(1, 'partition 1 | 2 | 3');
  for (const sid of [2, 3]) room.close(sid);
  expect(await headlineAfter(room)).toBe(
    'No quorum. The network is split. Press Heal. Then more servers must come back to reach 2 of 3.',
  );
});

test('the advice names the server on this side of a partition', async () => {
  const room = await openRoom();
  await room.fault(1, 'partition 1 3 | 2');
  for (const sid of [2, 3]) room.close(sid);
  expect(await headlineAfter(room)).toContain('Open server 3 to reach 2 of 3.');
});

test('the advice for frozen guests is to resume one, not to leave the room', async () => {
  expect(await headlineAfter(await openRoom(3, true), 'freeze 2 3')).toContain(
    'Resume server 2 to reach 2 of 3.',
  );
});

test('the advice passes over a server whose disk is empty or full', async () => {
  expect(await headlineAfter(await openRoom(), 'wipe 2', 'crash 3')).toContain(
    'Bring server 3 back',
  );
  expect(await headlineAfter(await openRoom(), 'crash 2 3', 'disk 2 full')).toContain(
    'Bring server 3 back',
  );
});

test('the headline answers Heal, until the next write', async () => {
  const room = await openRoom();
  await headlineAfter(room, 'partition 2 | 1 3');
  expect(await headlineAfter(room, 'heal')).toContain('The network is healed.');
  await room.write(1, 'next');
  expect(await headlineAfter(room)).toContain('A majority saved the creation of /next.');
});

test('the headline says why a higher id that joins later does not lead', async () => {
  const room = new WatchedRoom(1);
  for (const sid of [1, 2, 3]) await room.open(sid);
  for (const page of room.pages.values())
    expect(page.read().caption).toMatchObject({
      detail: 'Server 3 came later.',
      why: expect.stringContaining('Ids count only in an election.'),
    });
});

test('a reloaded tab shows which writes another server got in a snapshot', async () => {
  const room = await openRoom(2);
  await room.open(3);
  room.close(1);
  await room.open(1, { getsPast: false });
  expect(readHello(room, 1)).toEqual(['committed', 'committed', 'snapshot']);
});

test('a reopened server still shows which writes it got in a snapshot', async () => {
  const room = await openRoom(2);
  await room.open(3);
  await room.write(1, 'logged');
  for (let round = 0; round < 2; round++) {
    room.close(3);
    await room.open(3);
    for (const viewer of [1, 3])
      expect(readHello(room, viewer)).toEqual(['committed', 'committed', 'snapshot']);
  }
  // Server 1 saves a snapshot when it starts, but keeps its log.
  for (let round = 0; round < 2; round++) {
    room.close(1);
    await room.open(1);
    expect(readHello(room, 3)).toEqual(['committed', 'committed', 'snapshot']);
  }
});

test('a closed server’s card says which browser can bring it back', async () => {
  const room = await openRoom(2);
  await room.open(3, { isGuest: true });
  const summarize = async (sid: number) => {
    room.close(sid);
    await room.room.run(2_000);
    return room
      .page(1)
      .read()
      .cards.find((card) => card.sid === sid)?.summary;
  };
  expect(await summarize(3)).toContain('until the browser with its data opens the room again.');
  expect(await summarize(2)).toContain('until it is reopened.');
});

test('at a moment before it joined, a tab shows no committed write as absent from a serving log', async () => {
  const room = await openRoom();
  room.passNoPastOn();
  room.close(3);
  await room.write(1, 'missed');
  const { timeline } = await room.open(3);
  // The views of a real tab load later than its server, so its first reports come after the synchronization.
  const late = new Timeline({ self: 3, membership: timeline.membership });
  const records = timeline.entries
    .map(({ record }) => record)
    .filter(({ event }) => event.type !== 'seat');
  for (const record of records) late.add({ sid: record.sid, records: [record], missedCount: 0 });
  const { seated } = room.page(3).tab;
  late.add(
    new Seats(sidOf(3)).changes(seated.members(), seated.parts.events.nowMs + 60_000).batch ??
      expect.fail(),
  );
  const sync = late.entries.findLast(({ record }) => record.event.type === 'syncChosen');
  const { logs } = late.logsAt(sync?.atMs ?? 0);
  const missed = { kind: 'txn', zxid: zxid(room.writes[1]?.zxid ?? 0n) } as const;
  const states = [1, 2, 3].map(
    (id) => findCell(logs.get(id) ?? expect.fail(), missed, [...logs.values()])?.state,
  );
  expect(states).toEqual(['unknown', 'committed', undefined]);
});

test('an observer’s history shows that another observer has stopped serving', async () => {
  const room = await openRoom(5);
  const isServing = () => room.page(5).timeline.logsAt(Infinity).logs.get(4)?.isServing;
  await room.settle();
  expect(isServing()).toBe(true);
  await room.fault(3, 'crash 1 2');
  await room.settle();
  expect(isServing()).toBe(false);
  const picture = room.page(5).timeline.pictureAt(Infinity);
  expect(serverViews(picture, { self: 5 })[3]?.state).toBe('LOOKING');
});

/** Every text of one page's headline while `act` runs and the room recovers. */
async function collectHeadlines(room: WatchedRoom, viewer: number, act: () => unknown) {
  const texts = new Set<string>();
  const page = room.page(viewer);
  const note = ({ headline }: { headline: string }) => {
    texts.add(headline);
  };
  page.listeners.add(note);
  await act();
  await room.room.run(3_000);
  page.listeners.delete(note);
  expect([...room.frames.untruths.values()]).toEqual([]);
  return [...texts];
}

test('a failover goes from one sentence about the election to its outcome', async () => {
  const room = await openRoom();
  const headlines = await collectHeadlines(room, 1, () => room.close(2));
  expect(headlines.filter((text) => !text.startsWith('Server 3 has won'))).toEqual([
    'The servers are electing a leader.',
    // The winner's report overtakes its events, which have the reason.
    'Server 2 closed, and server 3 took over. The data is still there.',
    'Server 2 closed, and server 3 took over. The data is still there. The higher id broke a tie.',
  ]);
});

test('a tab that is back before its server runs is starting, until that takes too long', async () => {
  const room = await openRoom();
  room.close(2);
  await room.settle();
  const page = room.page(1);
  const { seated } = page.tab;
  const members = seated.members().map((member) => ({ ...member, presence: 'here' as const }));
  vi.spyOn(seated, 'members').mockReturnValue(members);
  expect(page.read().headline).toBe('Server 2 is starting.');
  await room.room.run(4_000);
  expect(page.screen.cards[1]?.label).toBe('Stopped');
});

test('a reopened server starts up, and is never empty', async () => {
  const room = await openRoom();
  room.close(2);
  await room.settle();
  const lines = new Set<string | undefined>();
  room.page(1).listeners.add(({ cards }) => lines.add(cards[1]?.line));
  const headlines = await collectHeadlines(room, 1, () => room.open(2));
  expect(lines).toContain('starting up');
  expect(lines).not.toContain('empty log');
  expect(headlines.slice(-3)).toEqual([
    'Server 2 is starting.',
    'Server 2 is joining the leader, server 3.',
    'Server 3 is the leader. Server 2 is back, and follows it.',
  ]);
});

test('an election is put down to the server whose return began it', async () => {
  const room = await openRoom();
  for (const sid of [2, 3]) {
    room.close(sid);
    await room.settle();
  }
  const headlines = await collectHeadlines(room, 1, () => room.open(2));
  expect(headlines.at(-1)).toMatch(/^The quorum is back, and server 1 is the leader\./);
  expect(headlines.join()).not.toMatch(/lost its quorum|took over/);
});

test.each([1, 3])('after Heal, tab %i says that a thawed server reconnects', async (viewer) => {
  const room = await openRoom();
  await headlineAfter(room, 'freeze 3');
  const headlines = await collectHeadlines(room, viewer, async () => {
    await room.fault(1, 'heal');
    await room.settle();
  });
  expect(headlines).toContain(
    viewer === 1 ? 'Server 3 is reconnecting.' : 'This tab is reconnecting to the room.',
  );
  expect(headlines.join()).not.toMatch(/cut off|not responding|No quorum|came later/);
  expect(headlines.at(-1)).toBe('Server 2 is the leader. Server 3 is back, and follows it.');
});

test.each([40_000, 55_000])('a server that was frozen for %i ms is back at once', async (forMs) => {
  const room = await openRoom();
  await room.fault(1, 'freeze 3');
  await room.room.run(forMs);
  await room.fault(1, 'heal');
  await room.room.run(3_000);
  const links = room.page(3).tab.session.links.linked();
  expect([...links.values()].toSorted()).toEqual([1, 2]);
});

test('a guest whose network drops says so, and afterwards reports no election', async () => {
  const room = await openRoom();
  const guest = await room.open(4, { isGuest: true });
  const headlines = await collectHeadlines(room, 4, async () => {
    await room.dropGuests(15_000);
    expect(guest.screen.cards.map(({ label }) => label)).toEqual([
      'Unknown',
      'Unknown',
      'Unknown',
      '',
    ]);
    await room.settle();
  });
  expect(headlines).toContain(
    'This tab has lost its connection to the room. It cannot tell whether the others have a quorum.',
  );
  expect(headlines.join()).not.toMatch(/No quorum|electing|took over|is back|hears no/);
  expect(headlines.at(-1)).toBe('Server 2 is the leader. Servers 1 and 3 follow it.');
});

test.each([
  ['watches', 4],
  ['leads', 2],
])('a guest that %s does not count on a link that only has a longer timeout', async (_, sid) => {
  const room = new WatchedRoom(1);
  for (let each = 1; each <= Math.max(3, sid); each++)
    await room.open(each, { isGuest: each === sid });
  room.close(3);
  await room.settle();
  // A new link starts with the longest timeout.
  await room.open(3);
  const texts = new Set<string>();
  room.page(sid).listeners.add(({ headline }) => texts.add(headline));
  room.room.network.setConnection(room.page(sid).tab.browser, 'offline');
  await room.room.run(5_600);
  expect(room.page(sid).screen.caption.topic).toBe('offline');
  await room.room.run(10_000);
  expect([...texts].join()).not.toContain('No quorum');
});

test('a leader that has lost both followers gets its advice before it steps down', async () => {
  const room = await openRoom();
  for (const sid of [1, 3]) room.close(sid);
  await room.room.run(100);
  const { header, headline } = room.page(2).screen;
  expect([header.role, headline]).toEqual(['LEADING', expect.stringContaining('Open one more')]);
});

test('a new leader that has lost its supporter counts down initLimit, and then steps down', async () => {
  const room = await openRoom();
  const leader = room.page(3);
  // Server 1 closes after it has stored the new epoch, and before it has said so. Its later ACKEPOCH does not count.
  await room.fault(1, 'disk 1 slow');
  room.close(2);
  while (leader.read().picture.facts.of(3).proposedEpoch !== 2n) await room.room.run(1);
  await room.room.run(15);
  room.close(1);
  await room.open(1);
  await room.room.run(1_000);
  expect(leader.screen.snapshot.stalledLeader).toMatchObject({ sid: 3, timeoutMs: 20_000 });
  expect(leader.screen.headline).toBe(
    'Server 3 has won the election, and is waiting for its followers.',
  );
  const { endsAtMs = NaN } = leader.screen.snapshot.stalledLeader ?? {};
  await room.room.run(endsAtMs - leader.tab.input.nowMs - 100);
  expect(leader.read().snapshot.stalledLeader?.isOverdue).toBe(true);
  expect(room.leader).toBeUndefined();
  await room.room.run(2_000);
  expect(room.leader).toBeDefined();
  expect(leader.screen.snapshot.stalledLeader).toBeNull();
});

test('an observer that catches up a while after a failover is a part of that election', async () => {
  const room = await openRoom();
  await room.open(4, { isGuest: true });
  await room.fault(1, 'slow 3 4 400');
  const joins = () => listElections(room.page(1).timeline.explained).joins.length;
  const before = joins();
  room.close(2);
  await room.settle();
  expect(room.page(4).tab.isServing).toBe(true);
  expect(joins()).toBe(before);
});

/** A guest observes from another browser, which has lost the room server but keeps its peer links. */
async function openRoomWithStrandedGuest() {
  const room = await openRoom();
  const guest = await room.open(4, { isGuest: true });
  room.room.network.setConnection(guest.tab.browser, 'noSignalling');
  room.close(1);
  await room.settle();
  expect(guest.read().cards[0]?.label).toBe('Closed');
  await room.open(1);
  await room.settle();
  return { room, guest };
}

test('a guest that cannot meet a reopened server no longer calls it closed', async () => {
  const { guest } = await openRoomWithStrandedGuest();
  const { cards, headline } = guest.read();
  expect(cards[0]?.label).toBe('Unreachable');
  expect(headline).toMatch(/^Server 2 is the leader\./);
  expect(headline).not.toContain('down');
});

test('a guest that reaches only the leader does not deny its quorum', async () => {
  const { room, guest } = await openRoomWithStrandedGuest();
  room.close(2);
  await room.settle();
  expect(room.leader?.sid).toBe(3);
  expect(guest.read().headline).toContain('Connecting to server 1.');
  room.close(1);
  await room.settle();
  expect(guest.read().headline).toContain('No quorum.');
});

test('a held client counts as cut off, and a slow one does not', async () => {
  const room = await openRoom();
  const client = new ZooKeeper(room.page(1).tab.seated.clientWorld, { addresses: ['tab-1'] });
  await room.room.run(500);
  const isCutOffAfter = async (line: string) => {
    expect(await room.fault(1, line.replace('ID', sessionIdToString(client.sessionId)))).toBeNull();
    await room.room.run(500);
    return isSessionCutOff(room.page(3).read().snapshot, client.sessionId);
  };
  expect([await isCutOffAfter('slow ID 100'), await isCutOffAfter('hold ID')]).toEqual([
    false,
    true,
  ]);
});

test('after a guest’s network has dropped, every tab lists each event once and in order', async () => {
  const room = await openRoom();
  await room.open(4, { isGuest: true });
  await room.dropGuests(15_000);
  await room.settle();
  for (const [sid, { timeline }] of room.pages) {
    const epochs = timeline.explained.filter(({ record }) => record.event.type === 'established');
    expect(epochs, `tab ${sid}`).toHaveLength(1);
    expect(findUntruths(room, sid)).toEqual([]);
  }
});

test('the timeline of a guest whose network drops does not blame the other servers', async () => {
  const room = await openRoom();
  const { timeline } = await room.open(4, { isGuest: true });
  await room.dropGuests(15_000);
  await room.settle();
  await room.dropGuests(15_000);
  const labels = findLandmarks(timeline.explained, 4).map(({ label }) => label);
  expect(labels.toSorted()).toEqual(
    [1, 1, 2, 2, 3, 3].map((sid) => `No contact with server ${sid}`),
  );
});

test('a voter that leaves is never shown as one that was not there', async () => {
  const room = await openRoom();
  const presences = new Set<string | undefined>();
  room.page(1).listeners.add(({ snapshot }) => presences.add(snapshot.room.members[2]?.presence));
  room.close(3);
  await room.settle();
  expect([...presences].filter((presence) => presence !== 'here')).toEqual(['closed']);
});

test('no message travels from a server that has closed', async () => {
  const room = await openRoom();
  const page = room.page(1);
  page.tab.seated.eventSharing.watch(['txn', 'packet'], 200);
  await room.room.run(100);
  await room.write(1, 'last');
  await room.room.run(500);
  const commit = page.timeline.takeFresh().findLast(({ kind }) => kind === 'commit');
  const isDrawn = () => commit && !isOutdated(commit, page.read().snapshot.servers);
  expect(isDrawn()).toBe(true);
  room.close(2);
  await room.room.run(100);
  expect(isDrawn()).toBe(false);
});

test.each([
  [1, [3]],
  [1, [1, 3]],
  [3, [3]],
  [3, [1, 3]],
])(
  'tab %i tells the outcome of a failover while the events of %j are late',
  async (viewer, late) => {
    const room = await openRoom();
    const page = room.page(viewer);
    const add = page.timeline.add.bind(page.timeline);
    vi.spyOn(page.timeline, 'add').mockImplementation((batch) => {
      const isOfPage = batch.records.every(({ event }) => event.topic === 'room');
      if (isOfPage || !late.includes(Number(batch.sid))) add(batch);
      else page.tab.clock.after(600, () => [add(batch), page.read()]);
    });
    const headlines = await collectHeadlines(room, viewer, () => room.close(2));
    // The reason is added when the votes have arrived.
    const outcome = 'Server 2 closed, and server 3 took over. The data is still there.';
    expect(headlines.filter((text) => !/electing|is waiting|hello/.test(text))).toEqual([
      outcome,
      `${outcome} The higher id broke a tie.`,
    ]);
  },
);

test('a guest that was offline when the leader closed is told that cause afterwards', async () => {
  const room = await openRoom();
  const guest = await room.open(4, { isGuest: true });
  room.room.time.schedule(12_000, () => room.close(2));
  await room.dropGuests(15_000);
  await room.settle();
  expect(guest.read().caption.title).toBe('Server 2 closed, and server 3 took over.');
  expect(guest.read().cards[1]?.label).toBe('Closed');
});

test('a guest that missed a departure sees that server’s return', async () => {
  const room = await openRoom();
  const guest = await room.open(4, { isGuest: true });
  room.room.time.schedule(12_000, () => room.close(3));
  await room.dropGuests(15_000);
  await room.settle();
  expect(guest.read().cards[2]?.label).toBe('Closed');
  await room.open(3);
  await room.settle();
  expect(guest.read().cards[2]?.role).toBe('FOLLOWING');
  expect(findUntruths(room, 4)).toEqual([]);
});

test.each(['stop', 'freeze'])(
  'after a %s of server 1, its old list of links does not revive a closed server',
  async (verb) => {
    const room = new WatchedRoom(1);
    for (const sid of [1, 2, 3]) await room.open(sid, { isGuest: sid === 2 });
    await room.fault(3, `${verb} 1`);
    room.close(2);
    await room.room.run(6_000);
    expect(room.page(3).read().cards[1]?.label).toBe('Closed');
  },
);

test('a room whose every election fails on a held link advises Heal after initLimit', async () => {
  const room = await openRoom();
  await room.fault(1, 'hold 2 3');
  void room.page(1).tab.seated.control.fault('demote 2', Infinity);
  await room.room.run(15_000);
  expect(room.page(1).screen.headline).not.toContain('Heal');
  await room.room.run(25_000);
  for (const viewer of [1, 2, 3]) {
    expect(await collectHeadlines(room, viewer, () => room.room.run(22_000))).toEqual([
      'No leader is serving. A link between the voters has a fault. Press Heal.',
    ]);
    expect(findUntruths(room, viewer)).toEqual([]);
  }
  expect(await headlineAfter(room, 'heal')).toContain('is the new leader');
});

test('a wiped voter that starts without a leader has no data yet, and no epoch', async () => {
  const room = await openRoom();
  await headlineAfter(room, 'wipe 3', 'crash 2', 'start 3');
  for (const page of room.pages.values()) {
    const { cards, snapshot } = page.read();
    expect([cards[2]?.line, snapshot.servers[2]?.epoch]).toEqual(['no data yet', null]);
  }
});

test('a failover says that the newest log won', async () => {
  const room = await openRoom();
  await room.fault(1, 'hold 2 > 3');
  await room.write(1, 'newer');
  await room.fault(1, 'crash 2');
  expect(await headlineAfter(room)).toBe(
    'Server 2 crashed, and server 1 took over. The data is still there. The newest log won.',
  );
});

test('a silent link is given up after 5 s within a browser, and 8 s between browsers', async () => {
  const room = await openRoom(3, true);
  // A new link has a longer timeout.
  await room.room.run(30_000);
  const silences: number[] = [];
  const { tick } = LinkPair.prototype;
  const spy = vi.spyOn(LinkPair.prototype, 'tick').mockImplementation(function (
    this: LinkPair,
    text,
    nowMs,
  ) {
    const { via, heardMs } = this;
    tick.call(this, text, nowMs);
    if (via !== null && this.via === null) silences.push(nowMs - heardMs);
  });
  await room.stall(2, 9_000);
  spy.mockRestore();
  expect(silences.map((silenceMs) => Math.floor(silenceMs / 1_000))).toEqual([5, 8]);
  expect(room.page(1).timeline.explained.map(({ record }) => record.event)).toContainEqual(
    expect.objectContaining({ reason: expect.stringMatching(/^nothing was heard for 5\.\d s$/) }),
  );
});

test('the first leader is not said to have the highest id if a higher one started later', async () => {
  const room = new WatchedRoom(1);
  await room.open(1);
  const details = new Set<string | undefined>();
  room.page(1).listeners.add(({ caption }) => details.add(caption.detail));
  await room.open(2);
  await room.open(3);
  await room.settle();
  expect(details).toContain('Its log was as new as server 1’s, and its id is higher.');
  expect([...details].join()).not.toContain('highest id');
});
