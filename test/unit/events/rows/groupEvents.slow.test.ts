/** The rows of a room's Events tab, in simulated rooms. */

import { expect, test } from 'vitest';
import { Op } from '../../../../src/client/zooKeeper.ts';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { sessionIdToString } from '../../../../src/core/wire/ids.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import { TxnLabels } from '../../../../src/events/model/writes/txnLabels.ts';
import { formatTxnLabel } from '../../../../src/events/narration/words/writeText.ts';
import { groupEvents } from '../../../../src/events/narration/rows/groupEvents.ts';
import type { Names } from '../../../../src/events/narration/rows/writeGroups.ts';
import { checkRowClaims } from '../../ui/truth/rowClaims.ts';
import { openRoom } from '../../ui/truth/headlines.ts';
import type { WatchedRoom } from '../../ui/truth/watchedRoom.ts';
import { wordExplanation } from '../../../../src/events/narration/sentences/explanationText.ts';

const EPHEMERAL = { mode: 1 } as const;

/** Server 2 leads, and the room has three rows. */
const open = () => openRoom({ isSlow: false, frameMs: 1_000 });

const rowsOf = (room: WatchedRoom, sid = 1, names: Partial<Names> = {}, atMs = Infinity) =>
  groupEvents(room.page(sid).timeline, atMs, { nameWrite: null, clientNames: new Map(), ...names });

const textsOf = (...args: Parameters<typeof rowsOf>) =>
  rowsOf(...args).map(({ text }) => text.replace(/ in (under )?[\d.]+ s$/, ''));

const connect = (room: WatchedRoom, sid = 1) =>
  new ZooKeeper(room.page(sid).tab.seated.clientWorld, {
    addresses: [`tab-${sid}`],
    sessionTimeoutMs: 4_000,
  });

test('a failover with four viewers is two rows, also in a reopened tab', async () => {
  const room = await open();
  const guests = [1, 2, 3, 4].map(() => room.openViewer());
  await room.room.run(3_000);
  room.close(2);
  await room.room.run(3_000);
  await room.write(1, 'missed');
  await room.open(2);
  for (const guest of guests) guest.close();
  await room.room.run(1_000);
  expect(textsOf(room)).toEqual([
    'Server 2 was elected',
    'Server 3 joined',
    'create /hello',
    '4 viewers came',
    'Server 2, the leader, was closed',
    'Server 3 took over',
    'create /missed',
    'Server 2 caught up by DIFF',
    '4 viewers left',
  ]);
  const rows = rowsOf(room);
  expect(new Set(rows.map(({ id }) => id)).size).toBe(rows.length);
  expect(rows[4]?.sids).toEqual([2]);
  expect(rows[5]?.detail).toMatch(/epoch 2, in place of server 2\..*its id is higher/);
  expect(wordExplanation(rows[5]?.deciding ?? expect.fail()).source).toBe(
    'FastLeaderElection.totalOrderPredicate',
  );
  expect(textsOf(room, 1, {}, rows[4]?.atMs)).toHaveLength(5);
  const { timeline } = room.page(1);
  expect(
    rows.slice(5, 8).map(({ replay }) => replay && buildReplay(timeline, replay).title),
  ).toEqual([
    'How server 3 became the leader',
    'The path of “create /missed”',
    'How server 2 caught up',
  ]);
  expect(textsOf(room, 2)).toEqual(textsOf(room));
});

test.each([
  [
    ['partition 1 | 2 3', 'heal'],
    [
      'You cut server 1 off from servers 2 and 3',
      'Server 1 lost its leader, server 2',
      'The network was healed',
      'Server 1 caught up by DIFF',
    ],
  ],
  [
    ['stop 3', 'crash 1'],
    [
      'You shut down server 3',
      'You crashed server 1',
      'Server 2 stepped down',
      'Server 2 began looking for a leader',
    ],
  ],
  [['demote 3'], ['The voters changed to 1 and 2']],
])('%j has one row for each thing that happened', async (faults, expected) => {
  const room = await open();
  for (const fault of faults) {
    await room.fault(1, fault);
    await room.room.run(13_000);
  }
  expect(textsOf(room).slice(3)).toEqual(expected);
});

test('an election names the server whose return made it possible', async () => {
  const room = await open();
  for (const sid of [2, 3]) {
    room.close(sid);
    await room.room.run(3_000);
  }
  await room.open(2);
  const elections = rowsOf(room).filter(({ kind }) => kind === 'election');
  expect(elections.map(({ detail }) => detail?.match(/Servers? [^.]* had started/)?.[0])).toEqual([
    undefined,
    undefined,
    'Server 2 had started',
  ]);
});

test('a run of writes is one row, which keeps its id and admits a sample', async () => {
  const room = await open();
  const id = rowsOf(room).at(-1)?.id;
  await room.write(1, 'hello/a');
  expect(rowsOf(room).slice(2)).toMatchObject([
    {
      id,
      text: '2 writes under /hello',
      lines: [{ text: 'create /hello' }, { text: 'create /hello/a' }],
    },
  ]);
  const client = connect(room);
  for (let count = 0; count < 400; count++) void client.setData('/hello', 'x');
  await room.room.run(5_000);
  await room.write(1, 'last');
  expect(rowsOf(room).slice(2)).toMatchObject([{ id, text: 'About 400 writes' }]);
});

test('an expired znode has one row, and the demo’s workers appear by name', async () => {
  const room = await open();
  const client = connect(room);
  for (const path of ['/job', '/lock'])
    void client.create(path, '', path === '/lock' ? EPHEMERAL : {});
  await room.room.run(1_000);
  const session = sessionIdToString(client.sessionId);
  await room.fault(1, `cut ${session}`);
  await room.room.run(8_000);
  expect(textsOf(room).slice(2)).toEqual([
    '3 writes',
    `You cut ${session} off from all servers`,
    '/lock expired',
  ]);
  expect(rowsOf(room).at(-1)?.replay?.kind).toBe('write');
  const names: Names = {
    clientNames: new Map([[session, 'Ada']]),
    nameWrite: ({ path }) => (path === '/hello' ? null : { text: 'job', isMinor: false }),
  };
  expect(textsOf(room, 1, names).slice(2)).toEqual([
    'create /hello',
    '2 demo writes (Ada)',
    'You cut Ada off from all servers',
    'Ada’s session expired',
  ]);
});

/** A tab sends the events of single writes in batches, and its last batch is lost when it closes. */
function loseLeaderEvents(room: WatchedRoom, from: 'proposed' | 'committed') {
  const { timeline } = room.page(1);
  const add = timeline.add.bind(timeline);
  let isLost = false;
  timeline.add = (batch) =>
    add({
      ...batch,
      records: batch.records.filter(
        ({ sid, event }) => sid !== 2n || !(isLost ||= event.type === from),
      ),
    });
}

const lastWriteOf = (room: WatchedRoom, sid = 1, atMs = Infinity) =>
  rowsOf(room, sid, {}, atMs).findLast(({ kind }) => kind === 'write');

test.each(['proposed', 'committed'] as const)(
  'an acknowledged write is committed, although the leader’s events from “%s” on never arrived',
  async (from) => {
    const room = await open();
    loseLeaderEvents(room, from);
    await room.write(1, 'last');
    expect(lastWriteOf(room)?.detail).toBe('Last committed: create /last');
    room.close(2);
    await room.room.run(3_000);
    expect(lastWriteOf(room)?.detail).toBe('Last committed: create /last');
  },
);

test('a replay and the leader’s card take a follower’s COMMIT as proof of the commit', async () => {
  const room = await open();
  room.page(1).tab.seated.eventSharing.watch(['txn', 'packet'], 200);
  const client = connect(room);
  await room.room.run(500);
  loseLeaderEvents(room, 'committed');
  void client.create('/last', '');
  await room.room.run(500);
  const { timeline } = room.page(1);
  expect(timeline.pictureAt(Infinity).write?.isCommitted).toBe(true);
  room.close(2);
  await room.room.run(3_000);
  const subject = lastWriteOf(room)?.replay;
  expect(subject && buildReplay(timeline, subject)).toMatchObject({
    summary: 'A committed write',
    caveats: ['Some events of server 2 were not recorded here, so steps are missing.'],
  });
});

test.each([
  [
    'that a later epoch keeps is committed',
    'partition 1 | 2 | 3',
    /^Committed as \w+\. The next leader took over with it in its log\.$/,
  ],
  ['that is truncated is rolled back', 'partition 2 | 1 3', /and rolled back, /],
])('a proposal %s', async (_, partition, outcome) => {
  const room = await open();
  const client = connect(room, 2);
  await room.room.run(300);
  await room.fault(1, partition);
  const refused = expect(client.create('/alone', '')).rejects.toThrow(/ConnectionLoss/);
  await room.room.run(300);
  const proposedMs = room.page(2).timeline.span?.toMs;
  await room.room.run(13_000);
  await room.fault(1, 'partition 1 2 | 3');
  await room.settle();
  await refused;
  expect(room.peer(2)?.status().serving).toBe(true);
  expect(lastWriteOf(room, 2)).toMatchObject({
    text: 'create /alone',
    detail: expect.stringMatching(outcome),
  });
  expect(lastWriteOf(room, 2, proposedMs)?.detail).toMatch(/No commit is known\.$/);
});

test.each([
  [
    'crash 3',
    2,
    'Server 2, the leader, was closed',
    '1 of 3 servers remained, and a quorum needs 2.',
  ],
  [
    'freeze 3',
    2,
    'Server 2, the leader, was closed',
    '1 of 3 servers remained, and a quorum needs 2.',
  ],
  [
    'hold 1 3',
    2,
    'Server 2, the leader, was closed',
    '2 of 3 servers remained, but links between them were cut.',
  ],
  ['crash 2', 2, 'Server 2 was closed', '2 of 3 servers remained, still a quorum.'],
  ['demote 3', 3, 'Server 3 was closed', ''],
])(
  'after “%s”, the row of closed tab %i counts the servers that run',
  async (fault, sid, text, detail) => {
    const room = await open();
    await room.fault(1, fault);
    await room.room.run(2_000);
    room.close(sid);
    await room.room.run(2_000);
    expect(rowsOf(room).filter((row) => row.text.endsWith('closed'))).toMatchObject([
      { text, detail },
    ]);
  },
);

test('a tab without a donor counts no servers from before it opened', async () => {
  const room = await open();
  room.passNoPastOn();
  room.close(2);
  await room.room.run(3_000);
  await room.open(2);
  expect(rowsOf(room, 2).filter(({ text }) => text.endsWith('closed'))).toMatchObject([
    { text: 'Server 2, the leader, was closed', detail: '' },
  ]);
});

test('a refused write or multi names its error, alone and in a run', async () => {
  const room = await open();
  await room.fault(1, 'crash 3');
  await room.write(1, 'hello');
  expect(lastWriteOf(room)?.detail).toMatch(/^Refused with NodeExists\./);
  const multi = connect(room).multi([Op.create('/a'), Op.delete('/absent'), Op.create('/b')]);
  const refused = expect(multi).rejects.toThrow(/NoNode/);
  await room.room.run(500);
  await refused;
  expect(lastWriteOf(room)).toMatchObject({
    detail: 'Last: delete /absent in a multi (refused with NoNode)',
    lines: [{ text: 'create /hello (refused with NodeExists)' }, {}],
  });
});

test('a multi reads as refused also if its events name no error, as in an old recording', async () => {
  const room = await open();
  await room.fault(1, 'crash 3');
  const multi = connect(room).multi([Op.create('/a'), Op.delete('/absent')]);
  const refused = expect(multi).rejects.toThrow(/NoNode/);
  await room.room.run(500);
  await refused;
  await room.room.run(2_000);
  const { timeline } = room.page(1);
  timeline.labels = new TxnLabels();
  for (const { record } of timeline.entries) {
    for (const field of ['errorCode', 'refused']) Reflect.deleteProperty(record.event, field);
    timeline.labels.read(record);
  }
  expect(lastWriteOf(room)?.detail).toMatch(/^Refused\. The error was logged/);
});

test('a tab that was frozen lists a missed write as a part of its catch-up', async () => {
  const room = await open();
  await room.fault(1, 'freeze 3');
  await room.room.run(15_000);
  await room.write(1, 'early');
  await room.fault(1, 'heal');
  await room.room.run(15_000);
  await room.write(1, 'late');
  const rows = rowsOf(room, 3);
  expect(rows.filter(({ kind }) => kind === 'write').map(({ text }) => text)).toEqual([
    'create /hello',
    'create /late',
  ]);
  expect(rows.at(-2)?.lines).toContainEqual({ text: 'Server 3 had missed: create /early' });
});

test('each crash has one row, also after a guest was offline', async () => {
  const room = await open();
  for (const count of [1, 2]) {
    await room.fault(1, 'crash 2');
    await room.room.run(7_000);
    await room.dropGuests(15_000);
    await room.room.run(20_000);
    for (const sid of [1, 2, 3])
      expect(textsOf(room, sid).filter((text) => text.endsWith('crashed server 2'))).toHaveLength(
        count,
      );
    await room.fault(1, 'start 2');
    await room.room.run(3_000);
  }
});

test('the replay of an expiry starts at the leader, and that of a closed session at its server', async () => {
  const room = await open();
  const { tab, timeline } = room.page(1);
  tab.seated.eventSharing.watch(['txn', 'packet'], 200);
  await room.room.run(500);
  const readFirstStep = () => {
    const zxid = timeline.commits.at(-1)?.zxid;
    return zxid && buildReplay(timeline, { kind: 'write', zxid, atMs: Infinity }).steps[0]?.kind;
  };
  connect(room, 3);
  await room.write(1, 'closed');
  expect(readFirstStep()).toBe('forward');
  room.close(3);
  await room.room.run(10_000);
  expect(readFirstStep()).toBe('propose');
});

test('a guest that was offline lists a crash before the election that it caused', async () => {
  const room = await openRoom({ isSlow: false, frameMs: 1_000, servers: 5 });
  await room.dropGuests(15_000);
  await room.room.run(20_000);
  const { tab } = room.page(1);
  tab.clock.after(15_000, () => void tab.seated.control.fault(`crash ${room.leader?.sid}`));
  await room.dropGuests(30_000);
  await room.room.run(20_000);
  expect(textsOf(room, 3).filter((text) => text.includes('crashed'))).toHaveLength(1);
  expect(checkRowClaims(room, 3)).toEqual([]);
});

const labelsOf = (room: WatchedRoom, sid = 1) => {
  const { commits, labels } = room.page(sid).timeline;
  return commits
    .map(({ zxid }) => labels.find(zxid, Infinity) ?? expect.fail())
    .filter(({ session }) => session === null)
    .map(formatTxnLabel);
};

test('a promotion while a voter is closed is one row, which explains its steps, also in a reopened tab', async () => {
  const room = await open();
  await room.open(4);
  room.close(3);
  await room.room.run(3_000);
  expect(await room.fault(1, 'promote 4')).toBeFalsy();
  await room.room.run(5_000);
  await room.open(3);
  for (const sid of [1, 3, 4]) {
    expect(textsOf(room, sid).slice(4, -1)).toEqual([
      'Server 3 was closed',
      'The voters changed to 1, 2, 3 and 4',
    ]);
    expect(
      rowsOf(room, sid)[5]
        ?.lines.map(({ text }) => text)
        .join(' '),
    ).toMatch(
      /^The leader refused the first attempt .* The room removed server 4 from the observers .* adopted/,
    );
    expect(labelsOf(room, sid).slice(1)).toEqual([
      'reconfig',
      'reconfig: remove server 4',
      'reconfig: add voter 4',
    ]);
  }
});

test('a user’s refused reconfig stays a refusal, also right before a change of voters', async () => {
  const room = await open();
  const request = { joiningServers: null, leavingServers: '3', newMembers: null, curConfigId: -1n };
  const refusal = connect(room)
    .reconfigure(request)
    .catch((error) => error.code);
  await room.room.run(1_000);
  expect(await refusal).toBeLessThan(0);
  await room.fault(1, 'demote 3');
  await room.room.run(5_000);
  expect(labelsOf(room).slice(1)).toEqual(['reconfig', 'reconfig: remove voter 3']);
});
