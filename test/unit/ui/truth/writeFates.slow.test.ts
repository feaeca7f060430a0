/** Writes among other writes. The transcripts in test/transcripts/writes have each fate's words. Server 2 leads at first. */

import { expect, test } from 'vitest';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { KeeperError } from '../../../../src/core/wire/errorCodes.ts';
import { sessionIdToString } from '../../../../src/core/wire/ids.ts';
import { TxnLabels } from '../../../../src/events/model/writes/txnLabels.ts';
import { drawLogs, readReplay, readViews } from './fateClaims.ts';
import { readRowTexts } from './rowClaims.ts';
import { findLastWrite } from './screenText.ts';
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
  /** The leader logs a write that no follower gets. */
  const writeAlone = async (partition: string, waitMs: number) => {
    await room.fault(1, `partition ${partition}`);
    await after(client.create('/ghost'), waitMs);
  };
  const heal = async () => {
    await room.fault(1, 'heal');
    await room.room.run(5_000);
  };
  // Gives the next write a row of its own in Events.
  await room.fault(1, 'clock 1 +1');
  return { room, client, after, writeAlone, heal };
}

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
  await after(client.create('/tabkeeper-polls'));
  await after(client.create('/tabkeeper-polls/question'));
  await room.fault(1, 'crash 2');
  await room.room.run(3_000);
  const { headline } = room.page(1).read();
  expect(headline).toContain('took over');
  const page = new ZooKeeper(room.page(1).tab.seated.clientWorld, { addresses: ['tab-1'] });
  await after(page.setData('/tabkeeper-polls/question', 'x'));
  await after(page.setData('/tabkeeper-polls/question', 'x', 0));
  await after(page.create('/demo/workers/Carol'));
  const screen = room.page(1).read();
  expect(screen.headline).toBe(headline);
  expect(
    drawLogs(screen)
      .cells.flat()
      .filter((cell) => cell?.isFailed),
  ).toEqual([]);
  expect(readRowTexts(room, 1).at(-1)).toMatch(/^set \/tabkeeper-polls\/question x \| Committed/);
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
