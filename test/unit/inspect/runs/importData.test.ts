/** Loads the data of a real ensemble into the lab. Its directories were copied one after another while clients wrote. */

import { describe, expect, test } from 'vitest';
import { readRunFile } from '../../../../src/inspect/readRunFile.ts';
import { groupFilesByServer, type NamedBytes } from '../../../../src/inspect/data/dataFiles.ts';
import {
  lastZxid,
  majorityZxid,
  MAX_ZXID,
  toFileEntries,
} from '../../../../src/inspect/runs/truncateDataDirectory.ts';
import { copyRunningServers } from '../../../../src/inspect/runs/copyRunningServers.ts';
import { type ServerFiles, importData } from '../../../../src/inspect/runs/importData.ts';
import { importDirectories } from '../../../../src/inspect/runs/importedEnsemble.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import { MAX_DATA_BYTES } from '../../../../src/inspect/runs/runLimits.ts';
import { parseRun } from '../../../../src/extras/lab/runText.ts';
import type { Run } from '../../../../src/inspect/runs/run.ts';
import { servingLeader } from '../../../../src/extras/lab/servingLeader.ts';
import { sid, type Zxid } from '../../../../src/core/wire/ids.ts';
import { filesOf, selected } from '../../core/storage/goldenDisk.ts';
import { writing } from '../../extras/lab/writingRun.ts';

const NONE = new Uint8Array();

interface Copies {
  /** The last transaction committed before the first copy. */
  readonly committed: Zxid;
  /** Server 1 was copied first, and lacks the later writes. */
  readonly servers: readonly ServerFiles[];
}

function copiesWhileWriting(): Copies {
  const playback = writing(50, 'load alice /load 1');
  const { ensemble, time } = playback.world;
  const now = (): number => time.nowMs;
  playback.playUntil(now() + 100);
  const committed = ensemble.memory(1)?.lastProcessedZxid;
  if (committed === undefined) throw new Error('server 1 has no tree');
  const servers = [1, 2, 3].map((each) => {
    playback.playUntil(now() + 50);
    const files = ensemble.machine(each).disk.durableFiles();
    return { sid: each, files: [...files].map(([path, bytes]) => ({ path, bytes })) };
  });
  return { committed, servers };
}

async function runOf(pieces: readonly Uint8Array<ArrayBuffer>[]): Promise<Run> {
  const { text, disks } = await readRunFile(new Uint8Array(Buffer.concat(pieces)));
  return parseRun(text, disks);
}

/** The ensemble after some seconds in the lab. */
function played(run: Run): Playback {
  const playback = new Playback(run, { record: () => {}, client: () => {}, broken: () => {} });
  playback.playUntil(3_000);
  return playback;
}

const endOf = (run: Run, server: number): Zxid =>
  lastZxid([...(run.disks?.get(sid(server)) ?? [])].map(([path, bytes]) => ({ path, bytes })));

describe('copies of a running ensemble’s data', () => {
  const { committed, servers } = copiesWhileWriting();

  test('start all servers at the last transaction committed before the first copy', async () => {
    const ends = servers.map(({ files }) => lastZxid(files));
    expect(new Set(ends).size).toBe(3);
    const taken = importData(servers, 3, committed);
    expect(taken).toMatchObject({ sids: [1, 2, 3], missing: [] });
    const run = await runOf(taken?.pieces ?? []);
    expect([1, 2, 3].map((server) => endOf(run, server))).toEqual([
      committed,
      committed,
      committed,
    ]);
    const { ensemble } = played(run).world;
    expect(servingLeader(ensemble)).not.toBeNull();
    expect(ensemble.memory(1)?.getNode('/hello')).not.toBeNull();
  });

  test('may lack a server, which starts empty and gets its data from the others', async () => {
    const taken = importData(servers.slice(0, 1), 3, committed);
    expect(taken).toMatchObject({ sids: [1], missing: [2, 3] });
    const run = await runOf(taken?.pieces ?? []);
    expect(run.commands.map(({ command }) => command)).toEqual(['start 1', 'start 2 3']);
    const { ensemble } = played(run).world;
    expect(ensemble.memory(3)?.getNode('/hello')).not.toBeNull();
  });

  test('end at the last transaction that a majority has, if no server knows what was committed', () => {
    const ends = servers.map(({ files }) => lastZxid(files));
    expect(
      majorityZxid(
        servers.map(({ files }) => files),
        3,
      ),
    ).toBe(ends[1]);
  });

  test('keep what one server and a missing or wiped one may have committed', () => {
    const [behind = [], ahead = []] = servers.map(({ files }) => files);
    expect(lastZxid(behind)).toBeLessThan(lastZxid(ahead));
    expect(majorityZxid([behind, ahead], 3)).toBe(lastZxid(ahead));
    expect(majorityZxid([behind, ahead, []], 3)).toBe(lastZxid(ahead));
    expect(majorityZxid([behind, ahead], 5)).toBe(lastZxid(ahead));
  });

  test('contain the writes that a majority has saved since the servers last reported', async () => {
    const directories = servers.map(({ sid: server, files }) => ({
      sid: server,
      list: async () => toFileEntries(files),
      read: async (names: readonly string[]) => files.filter(({ path }) => names.includes(path)),
    }));
    const copyEnds = async (reported: Zxid) => {
      const run = await runOf((await copyRunningServers(directories, 3, reported))?.pieces ?? []);
      return [1, 2, 3].map((server) => endOf(run, server));
    };
    const [first, second, third] = servers.map(({ files }) => lastZxid(files));
    expect(await copyEnds(committed)).toEqual([first, second, second]);
    expect(await copyEnds(third ?? committed)).toEqual([first, second, third]);
  });

  test.for([1, 2, 3])(
    'that are dropped on Inspect keep the writes that only server %i has',
    async (ahead) => {
      const [oldest = [], , newest = []] = servers.map(({ files }) => files);
      const sets = [1, 2, 3].flatMap((each) =>
        groupFilesByServer(each === ahead ? newest : oldest),
      );
      const run = await runOf(importDirectories(sets).pieces);
      expect(endOf(run, ahead)).toBe(lastZxid(newest));
      expect(Number(servingLeader(played(run).world.ensemble))).toBe(ahead);
    },
  );

  test('cannot be used if a snapshot is newer than the chosen transaction', () => {
    const files = servers[0]?.files.map((file) =>
      file.path.startsWith('snapshot.') ? { ...file, path: 'snapshot.ffffffffff' } : file,
    );
    expect(importData([{ sid: 1, files: files ?? [] }], 1, committed)).toBeNull();
  });
});

test('servers start from a directory that Apache ZooKeeper wrote', async () => {
  const files = [...filesOf(selected('trunc-only/before/version-2'))].map(([path, bytes]) => ({
    path,
    bytes,
  }));
  const taken = importData([{ sid: 1, files }], 3, MAX_ZXID);
  const { ensemble } = played(await runOf(taken?.pieces ?? [])).world;
  expect(ensemble.memory(3)?.nodeCount).toBe(ensemble.memory(1)?.nodeCount);
  expect(ensemble.memory(3)?.nodeCount).toBeGreaterThan(5);
});

describe('the lab refuses with a reason', () => {
  const { committed, servers } = copiesWhileWriting();
  const [first = { sid: 1, files: [] }] = servers;
  const withFile = (file: NamedBytes): ServerFiles => ({
    sid: 1,
    files: [...first.files.filter(({ path }) => path !== file.path), file],
  });
  const log = first.files.find(({ path }) => path.startsWith('log.')) ?? { path: '', bytes: NONE };

  test('more data than the lab takes', () => {
    const large = withFile({ path: 'snapshot.1', bytes: new Uint8Array(MAX_DATA_BYTES + 1) });
    expect(() => importData([large], 1, committed)).toThrow(
      'The servers hold 17 MiB, but the lab’s limit is 16 MiB. Use the inspector',
    );
  });

  test('a damaged log', () => {
    const bytes = log.bytes.map((byte, at) => (at === 60 ? byte ^ 1 : byte));
    expect(() => importData([withFile({ ...log, bytes })], 1, committed)).toThrow(
      /^log\.\w+ is damaged at byte 16: .* Take another copy/,
    );
  });

  test('a file without data, a truncated zip and a zip from another program', async () => {
    expect(() => importData([{ sid: 1, files: [] }], 1, committed)).toThrow('no data yet');
    const whole = Buffer.concat([...(importData(servers, 3, committed)?.pieces ?? [])]);
    await expect(readRunFile(new Uint8Array(whole.subarray(0, 5_000)))).rejects.toThrow(
      /^This file cannot be opened\. .* Ask for a new copy\.$/,
    );
    const emptyZip = new Uint8Array(22);
    emptyZip.set([0x50, 0x4b, 5, 6]);
    await expect(readRunFile(emptyZip)).rejects.toThrow('not a lab run');
  });
});
