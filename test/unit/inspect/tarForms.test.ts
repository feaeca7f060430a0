/** Tars without a magic number are archives, and `tar -h` makes no second server of a linked folder. */

import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { IncidentHost } from '../../../src/extras/diagnose/incidentHost.ts';
import { loadServers } from '../../../src/inspect/loadServers.ts';
import { input } from './archives.ts';
import { HAS_TARS } from './systemTars.ts';

const LINE = '2027-01-08T16:37:31.521Z INFO [myid:1] tabkeeper: Starting server 1\n';

let root: string;

beforeEach(() => {
  const folder = (root = fs.mkdtempSync(join(tmpdir(), 'tabkeeper-tar-')));
  return () => fs.rmSync(folder, { recursive: true });
});

function write(files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(root, path)), { recursive: true });
    fs.writeFileSync(join(root, path), text);
  }
}

function pack(command: string) {
  const [program = '', ...options] = command.split(' ');
  return input('all.tar', execFileSync(program, [...options, '-cf', '-', '-C', root, '.']));
}

/** The names of each server's logs and snapshots. */
async function listServers(command: string): Promise<readonly string[]> {
  const { sets, warnings } = await loadServers([pack(command)], Infinity);
  expect(warnings).toEqual([]);
  return sets.map(({ snapshots, logs }) => [...snapshots, ...logs].map(({ name }) => name).join());
}

const diagnose = async (file: ReturnType<typeof input>) =>
  (await new IncidentHost().read([file], () => {})).files;

describe.runIf(HAS_TARS)('a tar', () => {
  test.each(['tar --format=gnu -V nightly', 'tar --format=v7', 'bsdtar --format=v7'])(
    'from "%s" is an archive',
    async (command) => {
      write({ 'zk1/zookeeper.log': LINE, 'zk1/version-2/snapshot.0': 'ZKSN' });
      expect(await listServers(command)).toEqual(['snapshot.0']);
      expect(
        (await diagnose(pack(command))).map(({ path, kind }) => `${path} ${kind}`).sort(),
      ).toEqual(['all.tar/zk1/version-2/snapshot.0 data', 'all.tar/zk1/zookeeper.log log']);
    },
  );

  describe.each(['tar -h', 'bsdtar -h'])('from "%s"', (command) => {
    const writeServer = (name: string, myid: string): void =>
      write({
        [`${name}/data/myid`]: myid,
        [`${name}/data/version-2/snapshot.0`]: 'ZKSN',
        [`${name}/datalog/version-2/log.1`]: 'ZKLG',
      });

    test.each(['data', 'data/version-2', 'datalog', 'datalog/version-2/log.1', ''])(
      'has one server if zk1/%s is a link to another disk',
      async (linked) => {
        writeServer('zk1', '1');
        const [link, target] = [join(root, 'zk1', linked), join(root, 'big-disk/zk1', linked)];
        fs.mkdirSync(dirname(target), { recursive: true });
        fs.renameSync(link, target);
        fs.symlinkSync(target, link);
        expect(await listServers(command)).toEqual(['snapshot.0,log.1']);
      },
    );

    test('has two servers if their files are equal, but not their ids', async () => {
      writeServer('alpha', '1');
      writeServer('beta', '2');
      expect(await listServers(command)).toEqual(['snapshot.0,log.1', 'snapshot.0,log.1']);
    });

    test('has two servers if their files are equal, and neither has an id', async () => {
      write({ 'alpha/version-2/snapshot.0': 'ZKSN', 'beta/version-2/snapshot.0': 'ZKSN' });
      expect(await listServers(command)).toEqual(['snapshot.0', 'snapshot.0']);
    });
  });

  test.each(['cpio', 'bin'])('is not read as a log in the format %s, but named', async (format) => {
    write({ 'zookeeper.log': LINE.repeat(3) });
    expect(await diagnose(pack(`bsdtar --format=${format}`))).toMatchObject([
      { path: 'all.tar', kind: 'other', problem: expect.stringMatching(/unpack it first/i) },
    ]);
  });
});
