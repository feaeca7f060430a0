/** The list of a data directory's files. */

import { expect, test } from 'vitest';
import { describeFiles } from '../../../../../src/ui/panels/storage/storedFiles.ts';

test('the page describes each file by its name, and lists the newest log and snapshot first', () => {
  const file = (name: string, sizeBytes: number) => ({ name, sizeBytes, recordCount: 1 });
  const rows = describeFiles({
    files: [
      file('acceptedEpoch', 1),
      file('currentEpoch', 1),
      file('log.100000001', 58),
      file('log.20000000a', 20),
      file('snapshot.0', 10),
      file('snapshot.f00000001', 5),
      file('snapshot.100000000a', 5),
      file('strange', 0),
    ],
    acceptedEpoch: '3',
    currentEpoch: '2',
  });
  expect(rows.map(({ name, kind, description }) => [name, kind, description])).toEqual([
    ['log.20000000a', 'log', 'Transactions starting at 0x20000000a'],
    ['log.100000001', 'log', 'Transactions starting at 0x100000001'],
    ['snapshot.100000000a', 'snapshot', 'The tree at 0x100000000a'],
    ['snapshot.f00000001', 'snapshot', 'The tree at 0xf00000001'],
    ['snapshot.0', 'snapshot', 'The tree before the first transaction'],
    ['currentEpoch', 'epoch', 'Last synchronized epoch: 2'],
    ['acceptedEpoch', 'epoch', 'Last accepted epoch: 3'],
    ['strange', 'other', 'Not a ZooKeeper file'],
  ]);
});
