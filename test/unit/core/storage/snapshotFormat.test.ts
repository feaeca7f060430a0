import { expect, test } from 'vitest';
import { Adler32 } from '../../../../src/core/storage/adler32.ts';
import { readSnapshotTail, snapshotTail } from '../../../../src/core/storage/snapshotFormat.ts';
import type { ZxidDigest } from '../../../../src/core/tree/digestLog.ts';
import { JuteError, toBytes } from '../../../../src/core/wire/jute.ts';
import { z } from './storageWorld.ts';

const DIGEST: ZxidDigest = { zxid: z(1, 5), version: 2, treeDigest: 77n };

/** The trailer of ZooKeeper 3.9, which ends with the last zxid and another seal. */
function tailWithLastZxid(digest: ZxidDigest | null): Uint8Array {
  const sealed = toBytes((writer) => {
    writer.raw(snapshotTail(new Adler32(), digest));
    writer.long(z(1, 5));
  });
  const sum = new Adler32();
  sum.update(sealed);
  return Uint8Array.from([...sealed, ...snapshotTail(sum, null)]);
}

test.for([
  { sections: 'a digest and the last zxid', digest: DIGEST },
  { sections: 'only the last zxid', digest: null },
])('a trailer with $sections is read, unless the zxid is damaged', ({ digest }) => {
  const tail = tailWithLastZxid(digest);
  expect(readSnapshotTail(tail, new Adler32())).toEqual(digest);
  const damaged = tail.map((byte, at) => (at === tail.length - 14 ? byte ^ 1 : byte));
  expect(() => readSnapshotTail(damaged, new Adler32())).toThrow(JuteError);
});
