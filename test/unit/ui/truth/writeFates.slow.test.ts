/** Each fate of a write, as each view of a room words it. Server 2 leads at first. */

import { expect, test } from 'vitest';
import { Op, ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { KeeperError } from '../../../../src/core/wire/errorCodes.ts';
import { sessionIdToString } from '../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { TxnLabels } from '../../../../src/events/txns/txnLabels.ts';
import { checkFateClaims, drawLogs, readReplay, readViews } from './fateClaims.ts';
import { readRowTexts } from './rowClaims.ts';
import { WatchedRoom } from './watchedRoom.ts';

const EPHEMERAL = { mode: CreateMode.EPHEMERAL };
const PHONE_REM = 21;

async function open() {
  const room = new WatchedRoom(1);
  room.frameMs = 1_000;
  room.topics = ['txn', 'packet'];
  for (const sid of [1, 2, 3]) await room.open(sid, { isGuest: sid === 3 });
  const client = new ZooKeeper(room.page(2).tab.seated.clientWorld, {
    addresses: ['tab-2'],
    sessionTimeoutMs: 10_000,
  });
  const after = async (request: Promise<unknown>, waitMs = 1_000) => {
    // The views are the subject, whatever the client is told.
    void request.catch((error: unknown) => expect(error).toBeInstanceOf(KeeperError));
    await room.room.run(waitMs);
  };
  await after(client.create('/hello'));
  let skewMs = 0;
  /** Gives the next write a row of its own in Events. */
  const endRun = () => room.fault(1, `clock 1 +${++skewMs}`);
  /** The leader logs a write that no follower gets. */
  const writeAlone = async (partition: string, waitMs: number) => {
    await room.fault(1, `partition ${partition}`);
    await after(client.create('/ghost'), waitMs);
  };
  const heal = async () => {
    await room.fault(1, 'heal');
    await room.room.run(5_000);
  };
  await endRun();
  return { room, client, after, endRun, writeAlone, heal };
}

type Stage = Awaited<ReturnType<typeof open>>;

/** Each view must have a text that contains this. A view without an entry says nothing about the write. */
interface Said {
  headline: string;
  cell: string;
  tooltip: string;
  events?: string;
  messages?: string;
  summary: string;
  steps: string[];
}

const refusal = (name: string, error: string, cell = name): Said => ({
  headline: `It refused “${name}” with ${error}, so nothing changed.`,
  cell: `× ${cell}: ${error}`,
  tooltip: `${name} (refused with ${error})`,
  events: `${name} | Refused with ${error}.`,
  messages: `“${name}” is refused with ${error}.`,
  summary: `A write that was refused with ${error}`,
  steps: [`refuses the write: ${error}`, 'commits the error', 'nothing', 'replies with the error'],
});

const loss = (headline: string, fate: string, event: string): Said => ({
  headline,
  cell: 'create /ghost',
  tooltip: `create /ghost (${fate})`,
  events: `, and ${event}, because a later leader did not have it.`,
  summary: `A write that was ${fate}`,
  steps: ['Server 3 starts epoch 2 without the write'],
});

const deletion = (headline: string, events: string): Said => ({
  headline,
  cell: 'delete /e',
  tooltip: 'delete /e (committed). The end of a session deletes its ephemeral znodes',
  events,
  messages: 'committed it',
  summary: 'A write that was committed',
  steps: ['proposes to end a session', 'delete /e'],
});

const voterChange = (name: string, voters: string, cell = name): Said => ({
  headline: `The voters are now servers ${voters}.`,
  cell,
  tooltip: `reconfig: ${name} (committed)`,
  messages: 'committed it',
  summary: 'A write that was committed',
  steps: ['proposes the new configuration'],
});

const ROLLED_BACK = 'It rolled back the creation of /ghost, which was never committed.';

const FATES: [string, (stage: Stage) => Promise<unknown>, Said][] = [
  [
    'committed',
    ({ after, client }) => after(client.create('/a')),
    {
      headline: 'A majority saved the creation of /a.',
      cell: 'create /a',
      tooltip: 'create /a (committed)',
      events: 'create /a | Committed as',
      messages: 'so server 2 committed it',
      summary: 'A write that was committed in',
      steps: ['commits it', 'apply it'],
    },
  ],
  [
    'refused for its missing parent',
    ({ after, client }) => after(client.create('/x/y', 'secret')),
    refusal('create /x/y', 'NoNode'),
  ],
  [
    'refused for its version',
    ({ after, client }) => after(client.setData('/hello', 'secret', 7)),
    refusal('set /hello', 'BadVersion'),
  ],
  [
    'refused as a part of a multi',
    ({ after, client }) => after(client.multi([Op.create('/a'), Op.delete('/b'), Op.create('/c')])),
    refusal('delete /b in a multi', 'NoNode', 'delete /b'),
  ],
  [
    'refused under /demo, but is not the demo’s',
    ({ after, client }) => after(client.create('/demo/mine')),
    refusal('create /demo/mine', 'NoNode'),
  ],
  [
    'open on a leader that is cut off',
    ({ writeAlone }) => writeAlone('2 | 1 3', 1_000),
    {
      headline: '',
      cell: 'create /ghost',
      tooltip: 'create /ghost (no commit known)',
      events: 'This tab knows of no commit.',
      summary: 'A proposed write',
      steps: ['proposes the write'],
    },
  ],
  [
    'lost, but still on a disk',
    ({ writeAlone }) => writeAlone('2 | 1 3', 15_000),
    loss('It lacks the creation of /ghost, so that write is lost.', 'lost', 'lost'),
  ],
  [
    'rolled back',
    async ({ writeAlone, heal }) => {
      await writeAlone('2 | 1 3', 12_000);
      await heal();
    },
    loss(ROLLED_BACK, 'lost and rolled back', 'rolled back'),
  ],
  [
    'committed by the next leader',
    async ({ room, writeAlone }) => {
      await writeAlone('1 | 2 | 3', 13_000);
      await room.fault(1, 'partition 1 2 | 3');
      await room.settle();
    },
    {
      headline: '',
      cell: 'create /ghost',
      tooltip: 'create /ghost (committed)',
      events: 'The next leader took over with it in its log.',
      summary: 'A write that the next leader committed',
      steps: ['Server 2 starts epoch 2, and commits the write'],
    },
  ],
  [
    'the deletion of an ephemeral znode by close',
    async ({ after, client, endRun }) => {
      await after(client.create('/e', '', EPHEMERAL));
      await endRun();
      await after(client.close());
    },
    deletion(
      '/e was deleted, because its owner’s session ended.',
      'delete /e | The end of a session deletes its ephemeral znodes.',
    ),
  ],
  [
    'the deletion of an ephemeral znode by a forced expiry',
    async ({ room, after, client }) => {
      await after(client.create('/e', '', EPHEMERAL));
      await room.fault(1, `expire ${sessionIdToString(client.sessionId)}`);
      await room.room.run(1_000);
    },
    deletion(
      '/e was deleted, because its owner’s session expired.',
      '/e expired | The owner’s session was expired on request.',
    ),
  ],
  [
    'the deletion of an empty container',
    async ({ room, after, client, endRun }) => {
      await after(client.create('/box', '', { mode: CreateMode.CONTAINER }));
      await after(client.multi([Op.create('/box/a'), Op.delete('/box/a')]));
      await endRun();
      await room.room.until(() => !room.peer(1)?.db.tree.getNode('/box'), 90_000);
      await room.room.run(1_000);
    },
    {
      headline: 'It deleted /box, an empty container or expired TTL znode.',
      cell: 'delete /box',
      tooltip: 'delete /box (committed). The leader deletes an empty container',
      events: 'delete /box | The leader deletes an empty container',
      messages: 'committed it',
      summary: 'A write that was committed',
      steps: ['proposes a deletion of its own', 'delete /box'],
    },
  ],
  [
    'the removal of an absent voter',
    async ({ room }) => {
      room.close(3);
      await room.fault(1, 'demote 3');
      await room.room.run(3_000);
    },
    voterChange('remove voter 3', '1 and 2'),
  ],
  [
    'the replacement of a voter',
    async ({ room }) => {
      await room.open(4);
      await room.fault(1, 'replace 3 4');
      await room.room.run(5_000);
    },
    voterChange('replace voter 3 with 4', '1, 2 and 4'),
  ],
];

function findLastWrite({ history }: WatchedRoom) {
  const isWrite = ({ txnType, paths }: { txnType: number; paths?: readonly string[] }) =>
    (txnType !== OpCode.createSession && txnType !== OpCode.closeSession) || paths?.length;
  return history.list('proposed').findLast(isWrite)?.zxid ?? expect.fail();
}

function expectViews(room: WatchedRoom, viewer: number, said: Said): void {
  const zxid = findLastWrite(room);
  const screen = room.page(viewer).read();
  const views = { ...readViews(room, viewer, [])(zxid), ...readReplay(room.page(viewer), zxid) };
  const having = (text: string | undefined) =>
    text === undefined ? [] : expect.arrayContaining([expect.stringContaining(text)]);
  expect(views).toEqual({
    cells: [said.cell],
    tooltips: having(said.tooltip),
    events: having(said.events),
    messages: having(said.messages),
    summary: expect.stringContaining(said.summary),
    steps: expect.arrayContaining(said.steps.map((step) => expect.stringContaining(step))),
  });
  expect(drawLogs(screen, PHONE_REM).zxids).toContain(zxid);
  expect([...checkFateClaims(room, viewer)]).toEqual([]);
}

test.each(FATES)('every view agrees on a write that is %s', async (_, act, said) => {
  const stage = await open();
  const { room } = stage;
  await act(stage);
  expect(room.page(1).read().headline).toContain(said.headline);
  for (const viewer of [1, 2]) expectViews(room, viewer, said);
  // A guest who comes later inherits the paths, but no payload of a multi or of a session's end.
  if (room.page(1).screen.snapshot.picture.faults.some(({ kind }) => kind !== 'clock')) return;
  const guest = await room.open(5, {
    browser: Object.assign(room.room.addBrowser(), { storeMs: 2 }),
  });
  expectViews(room, guest.tab.seated.sid, said);
});

test('a rolled-back write is named in its catch-up, and no session gets a cell beside it', async () => {
  const { room, writeAlone, heal } = await open();
  await writeAlone('2 | 1 3', 25_000);
  for (const name of ['a', 'b', 'c']) await room.write(1, name);
  await heal();
  expect(readRowTexts(room, 1).at(-1)).toMatch(
    /^Server 2 caught up by SNAP .* It rolled back create \/ghost\.$/,
  );
  const readRow = (widthRem?: number) =>
    drawLogs(room.page(1).read(), widthRem).cells[1]?.map((cell) => `${cell?.text} ${cell?.mark}`);
  expect(readRow(60)).toEqual([
    'create /hello snapshot',
    'create /ghost removed',
    ...['a', 'b', 'c'].map((name) => `create /${name} snapshot`),
  ]);
  expect(readRow(PHONE_REM)).toContain('create /ghost removed');
  for (const name of ['d', 'e', 'f']) await room.write(1, name);
  expect(readRow(40)?.join()).not.toMatch(/removed|snapshot/);
});

test('the replay of a lost write does not end the old leader first if it outlasted the election', async () => {
  const { room, writeAlone } = await open();
  await writeAlone('2 | 1 3', 1_000);
  // Restarted followers elect at once, long before the leader's timeout.
  for (const line of ['crash 1', 'crash 3', 'start 1', 'start 3']) await room.fault(1, line);
  await room.room.run(3_000);
  expect([2, 3].map((sid) => room.peer(sid)?.status().state)).toEqual(['LEADING', 'LEADING']);
  await room.room.run(12_000);
  const { steps } = readReplay(room.page(2), findLastWrite(room));
  expect(steps).toContainEqual(expect.stringContaining('crash'));
  expect(steps).not.toContain('Server 2 steps down');
  expect(steps.at(-1)).toBe('Server 3 starts epoch 2 without the write');
});

test('a run of writes counts its refusals', async () => {
  const { room, after, client } = await open();
  for (const path of ['/a', '/a', '/x/y', '/b']) await after(client.create(path));
  expect(readRowTexts(room, 1).at(-1)).toBe('4 writes, 2 refused | Last committed: create /b');
});

test('a poll’s writes and the page’s refusals replace no headline, and those refusals have no cell or row', async () => {
  const { room, after, client } = await open();
  await after(client.create('/hall'));
  await after(client.create('/hall/question'));
  await room.fault(1, 'crash 2');
  await room.room.run(3_000);
  const { headline } = room.page(1).read();
  expect(headline).toContain('took over');
  const page = new ZooKeeper(room.page(1).tab.seated.clientWorld, { addresses: ['tab-1'] });
  await after(page.setData('/hall/question', 'x'));
  await after(page.setData('/hall/question', 'x', 0));
  await after(page.create('/demo/workers/Carol'));
  const screen = room.page(1).read();
  expect(screen.headline).toBe(headline);
  expect(
    drawLogs(screen)
      .cells.flat()
      .filter((cell) => cell?.isFailed),
  ).toEqual([]);
  expect(readRowTexts(room, 1).at(-1)).toMatch(/^set \/hall\/question x \| Committed/);
});

test('under a leader of 1.11.0, a refusal has its error, and a forced expiry its cause', async () => {
  const { room, after, client } = await open();
  await after(client.create('/e', '', EPHEMERAL));
  await after(client.create('/x/y'));
  const zxid = findLastWrite(room);
  await room.fault(1, `expire ${sessionIdToString(client.sessionId)}`);
  await room.room.run(1_000);
  const { timeline } = room.page(1);
  timeline.labels = new TxnLabels();
  for (const { record } of timeline.entries) {
    for (const field of ['refused', 'isForced']) Reflect.deleteProperty(record.event, field);
    timeline.labels.read(record);
  }
  room.page(1).read();
  expect(readViews(room, 1, [])(zxid)).toMatchObject({
    cells: ['× write: NoNode'],
    events: ['write (refused with NoNode)'],
  });
  expect(readRowTexts(room, 1).join()).toContain('was expired on request');
});
