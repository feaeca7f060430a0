/**
 * Identifies dropped data directories. The fixtures are from an Apache ZooKeeper ensemble with voters 1 to 3 and
 * observer 4.
 */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readRunFile } from '../../../../src/inspect/readRunFile.ts';
import { groupFilesByServer, type FileSet } from '../../../../src/inspect/data/dataFiles.ts';
import {
  identifyEnsemble,
  importDirectories,
  listDoubtfulChoices,
} from '../../../../src/inspect/runs/importedEnsemble.ts';
import { lastZxid } from '../../../../src/inspect/runs/truncateDataDirectory.ts';
import { sessionId } from '../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { encodeTxn } from '../../../../src/core/wire/txns.ts';
import { StorageWorld, z } from '../../core/storage/storageWorld.ts';
import { filesOf, selected } from '../../core/storage/goldenDisk.ts';

function dropped(sids: readonly number[], withIds = true): readonly FileSet[] {
  const files = sids.flatMap((sid) => {
    const directory = selected(`client-blocks/server.${sid}/version-2`);
    const data = [...filesOf(directory)].map(([name, bytes]) => ({
      path: `${sid}/version-2/${name}`,
      bytes,
    }));
    const myid = new Uint8Array(readFileSync(`${directory.path}/../myid`));
    return withIds ? [...data, { path: `${sid}/myid`, bytes: myid }] : data;
  });
  return groupFilesByServer(files);
}

test('files in ZooKeeper’s first format are refused as too old, not as empty', () => {
  // No session, an empty root without an access control list, and the end of the list of nodes.
  const snapshot = `${'00'.repeat(12)}ffffffff${'00'.repeat(52)}000000012f`;
  const bytes = new Uint8Array(Buffer.from(snapshot, 'hex'));
  expect(() =>
    identifyEnsemble(groupFilesByServer([{ path: 'snapshot.100000000', bytes }])),
  ).toThrow(
    'The lab cannot import snapshot.100000000. This file is not damaged, but it uses the format from before ZooKeeper 3.0',
  );
});

test.each([
  ['voters have the places of their ids', [1, 3], true, [1, 3]],
  ['an observer takes no voter’s place', [1, 3, 4], true, [1, 3]],
  ['an observer alone is better than nothing', [4], true, [1]],
  ['without their ids they are numbered as they come', [1, 3], false, [1, 2]],
])('%s', (_, sids, withIds, places) => {
  const { servers, participantCount } = identifyEnsemble(dropped(sids, withIds));
  expect(servers.map(({ sid }) => sid)).toEqual(places);
  expect(participantCount).toBe(3);
});

/** A directory with only the empty first snapshot, and one transaction of a late epoch. */
function young(type: typeof OpCode.setData | typeof OpCode.reconfig): readonly FileSet[] {
  const world = new StorageWorld();
  world.load();
  const zxid = z(99, 1);
  const header = { clientId: sessionId(1n), cxid: 1, zxid, time: 0, type };
  const txn = { type, path: '/zookeeper/config', data: null, version: 1 };
  world.write({ zxid, bytes: encodeTxn({ header, txn, digest: null }) });
  return groupFilesByServer(
    [...world.disk.durableFiles()].map(([path, bytes]) => ({ path, bytes })),
  );
}

/** Young servers in these folders, each with that `myid` or none. */
const youngIn = (ids: Readonly<Record<string, number | null>>): readonly FileSet[] =>
  Object.entries(ids).flatMap(([folder, id]) =>
    young(OpCode.setData).map((set) => ({
      ...set,
      folder,
      epochs: [
        { name: 'currentEpoch', text: folder },
        ...(id === null ? [] : [{ name: 'myid', text: `${id}\n` }]),
      ],
    })),
  );

test.each<[string, Record<string, number | null>, readonly string[]]>([
  ['the order of the folders does not matter', { a: 3, b: 1, c: 2 }, ['1 b', '2 c', '3 a']],
  ['a missing server’s id stays free', { a: 1, b: 3 }, ['1 a', '3 b']],
  ['a directory without a myid gets the free id', { a: 3, b: null, c: 1 }, ['1 c', '2 b', '3 a']],
  ['large ids are renumbered', { a: 30, b: 10, c: 20 }, ['1 b', '2 c', '3 a']],
  ['an old history is no server', { a: 1, 'a/superseded-1': null }, ['1 a']],
  ['a chosen backup is a server', { a: 1, 'a/version-2.bak': null }, ['1 a', '2 a/version-2.bak']],
])('if the voters are unknown, %s', (_, ids, expected) => {
  const { servers } = identifyEnsemble(youngIn(ids));
  expect(
    servers.map(({ sid, files }) => `${sid} ${new TextDecoder().decode(files[0]?.bytes)}`),
  ).toEqual(expected);
});

test.each<[string, Record<string, number | null>, readonly string[] | null]>([
  ['distinct ids', { a: 1, b: 2 }, null],
  ['a single directory', { a: null }, null],
  ['an old history', { a: 1, 'a/superseded-1': null }, null],
  ['a folder without a myid', { a: 1, 'a/version-2.bak': null }, ['0 true', '1 false']],
  ['no ids at all', { a: null, 'a/superseded-1': null, b: null }, ['0 false', '2 false']],
  ['one id twice', { a: 1, b: 1, c: 2 }, ['0 false', '1 false', '2 true']],
])('the lab asks only if it cannot tell the servers: %s', (_, ids, expected) => {
  const choices = listDoubtfulChoices(youngIn(ids));
  expect(choices?.map(({ index, isCertain }) => `${index} ${isCertain}`) ?? null).toEqual(expected);
});

test('a server that has only its myid starts empty', () => {
  const wiped = youngIn({ c: 3 }).map((set) => ({ ...set, logs: [], snapshots: [] }));
  expect(importDirectories([...youngIn({ a: 1, b: 2 }), ...wiped])).toMatchObject({
    sids: [1, 2],
    missing: [3],
  });
});

test('a second directory of one server is refused, and not copied as another server', () => {
  expect(() => identifyEnsemble(youngIn({ a: 1, b: 1 }))).toThrow('a and b both have the myid 1');
});

const withLater = (type: Parameters<typeof young>[0]): readonly FileSet[] =>
  dropped([1, 3]).map((set) => ({
    ...set,
    logs: [...set.logs, ...young(type).flatMap(({ logs }) => logs)],
  }));

test.each([
  ['no snapshot has the members', () => [...young(OpCode.setData), ...young(OpCode.setData)]],
  [
    'there are more directories than voters',
    () => [...dropped([1, 3, 4], false), ...dropped([1], false)],
  ],
  ['the members have changed since the snapshots', () => withLater(OpCode.reconfig)],
])('the number of voters is a guess if %s', (_, sets) => {
  expect(identifyEnsemble(sets()).isMembershipUnknown).toBe(true);
});

test('ordinary writes since the snapshots leave the voters known', () => {
  expect(identifyEnsemble(withLater(OpCode.setData)).isMembershipUnknown).toBe(false);
});

test('a transaction that only one of three known voters has is kept', async () => {
  const sets = [...withLater(OpCode.setData).slice(0, 1), ...dropped([1], false), ...dropped([3])];
  const { pieces, ...notes } = importDirectories(sets);
  expect(notes).toMatchObject({
    missing: [],
    isMembershipUnknown: false,
    mayHaveUncommitted: true,
  });
  const [first = []] = (await readRunFile(new Uint8Array(Buffer.concat(pieces)))).disks.values();
  expect(lastZxid([...first].map(([path, bytes]) => ({ path, bytes })))).toBe(z(99, 1));
});
