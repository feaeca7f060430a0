/** Which folders form one server. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { findServerFolders } from '../../../../src/inspect/data/serverFolders.ts';

const group = (...paths: readonly string[]): Record<string, readonly string[]> =>
  Object.fromEntries(
    findServerFolders(paths.map((path) => ({ path }))).map(({ folder, files }) => [
      folder,
      files.map(({ path }) => path).sort(),
    ]),
  );

/** `dataDir` and `dataLogDir`. `@` is the host, and `#` the suffix of an archive, if any. */
const LAYOUTS = [
  ['@#/data', '@#/data'],
  ['@#/data', '@#/datalog'],
  ['data#/@', 'datalog#/@'],
  ['@-data#', '@-txn#'],
  ['app_@_data#/_data', 'app_@_datalog#/_data'],
  ['data-@#/data', 'datalog-@#/log'],
  ['@#/disk-1/zookeeper', '@#/disk-2/zookeeper'],
  ['@#/var/lib/zookeeper', '@#/mnt/ssd/zk'],
] as const;
const HOSTS = [
  ['zk1', 'zk2', 'zk3'],
  ['zk1', 'zk11', 'zk10'],
  ['zk-1', 'zk-2', 'zk-0'],
  ['oak', 'elm', 'ash'],
  ['10.0.1.2', '10.0.2.1', '10.0.1.1'],
] as const;

test('each server gets its own logs, in any ordinary layout and order', async () => {
  const suffixes = fc.iterator(fc.constantFrom('', '.zip', '.tar.gz', '.tgz'), {
    minLength: Infinity,
  });
  const [layouts, hostLists] = [fc.constantFrom(...LAYOUTS), fc.constantFrom(...HOSTS)];
  const count = fc.integer({ min: 1, max: 3 });
  await fc.assert(
    fc.property(
      layouts,
      hostLists,
      count,
      suffixes,
      fc.boolean(),
      fc.boolean(),
      (layout, hosts, serverCount, suffix, hasMyid, isReversed) => {
        const servers = hosts.slice(0, serverCount).map((host, at) => {
          const place = (folder: string): string =>
            folder.replace('@', host).replace('#', String(suffix.next().value));
          const data = place(layout[0]);
          const logs = layout[0] === layout[1] ? data : place(layout[1]);
          const files = [
            `${data}/version-2/snapshot.0`,
            `${logs}/version-2/log.${at}`,
            `${logs}/README`,
          ];
          return [data, [...files, ...(hasMyid ? [`${data}/myid`] : [])].sort()] as const;
        });
        const paths = [...servers.flatMap(([, files]) => files), 'zk1/conf/zoo.cfg', 'logs/zk.log'];
        expect(group(...(isReversed ? paths.toReversed() : paths))).toEqual(
          Object.fromEntries(servers),
        );
      },
    ),
    { numRuns: 500 },
  );
});

test('a dataLogDir joins a dataDir that still has older logs, but another server’s logs do not', () => {
  const old = ['zk1/data/version-2/log.1', 'zk1/data/version-2/snapshot.0'];
  const foldersWith = (log: string): readonly string[] => Object.keys(group(...old, log));
  expect(foldersWith('zk1/datalog/version-2/log.9')).toEqual(['zk1/data']);
  expect(foldersWith('zk1/datalog/version-2/log.1')).toEqual(['zk1/data', 'zk1/datalog']);
  expect(foldersWith('zk2/data/version-2/log.9')).toEqual(['zk1/data', 'zk2/data']);
});

test.each([
  ['zk1/datalog', 'zk3/data'],
  ['zk1.zip/mnt/ssd/zk', 'zk3/data'],
  ['txn/logs/zk1', 'data/zk3'],
  ['zk1/disk2', 'zk3/disk1'],
  ['10.0.1.2/datalog', '10.0.2.1/data'],
])('the logs in %s do not join the only dataDir, %s, which is another server’s', (logs, data) => {
  const own = [`${data}/myid`, `${data}/version-2/snapshot.0`];
  const log = `${logs}/version-2/log.1`;
  expect(group(log, ...own)).toEqual({ [logs]: [log], [data]: own });
});

test('a myid beside zoo.cfg is no server of its own', () => {
  const data = ['var/lib/zookeeper/version-2/log.1', 'var/lib/zookeeper/version-2/snapshot.0'];
  expect(group(...data, 'etc/zookeeper/conf/myid')).toEqual({ 'var/lib/zookeeper': data });
});

test('too many folders to compare are refused', () => {
  const paths = Array.from({ length: 5_000 }, (_, at) => [`${at}/a/snapshot.0`, `${at}/b/log.1`]);
  expect(() => group(...paths.flat())).toThrow('too many data directories');
});
