import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  CRC32_START,
  crc32Array,
  crc32Bytes,
  crc32Finish,
  crc32Int,
  crc32Text,
  type NativeCrc32,
  useNativeCrc32,
} from '../../../../src/core/tree/crc32.ts';
import { DigestLog, type DigestMismatch } from '../../../../src/core/tree/digestLog.ts';
import { readZxidDigest, writeZxidDigest } from '../../../../src/core/tree/digestLog.ts';
import { AdHash, contentCrcOf, nodeDigest } from '../../../../src/core/tree/treeDigest.ts';
import { zxid } from '../../../../src/core/wire/ids.ts';
import { JuteReader, JuteWriter } from '../../../../src/core/wire/jute.ts';
import { Replica } from './treeFixture.ts';

/** Bit-by-bit reference implementation. */
function slowCrc32(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0xedb88320 : crc >>> 1;
  }
  return ~crc >>> 0;
}

describe('CRC-32', () => {
  it('of "123456789" is the standard check value', () => {
    expect(crc32Finish(crc32Text(CRC32_START, '123456789'))).toBe(0xcbf43926);
  });

  it('computed eight bytes at a time equals the one computed bit by bit, however the bytes are split', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), fc.nat(100), (bytes, cut) => {
        const at = Math.min(cut, bytes.length);
        const state = crc32Bytes(CRC32_START, bytes, 0, at);
        expect(crc32Finish(crc32Bytes(state, bytes, at, bytes.length))).toBe(slowCrc32(bytes));
      }),
    );
  });

  it('of an int is that of its four bytes, most significant first', async () => {
    await fc.assert(
      fc.property(fc.integer(), fc.integer(), (state, value) => {
        const bytes = Buffer.alloc(4);
        bytes.writeInt32BE(value);
        expect(crc32Int(state, value)).toBe(crc32Bytes(state, bytes, 0, 4));
      }),
    );
  });

  it("is the same with zlib's implementation, which only gets long arrays", () => {
    const native = vi.fn<NativeCrc32>(crc32);
    useNativeCrc32(native);
    onTestFinished(() => useNativeCrc32(null));
    const state = crc32Text(CRC32_START, '/path');
    for (const length of [0, 100, 1000]) {
      const bytes = Uint8Array.from({ length: length + 3 }, (_, at) => at * 7).subarray(3);
      expect(crc32Array(state, bytes)).toBe(crc32Bytes(state, bytes, 0, length));
    }
    expect(native).toHaveBeenCalledTimes(1);
  });

  it('of text uses its UTF-8 bytes, with a question mark for a lone surrogate', async () => {
    const encoder = new TextEncoder();
    const codePoint = fc.oneof(
      fc.integer({ min: 0, max: 0x7ff }),
      fc.integer({ min: 0x800, max: 0xd7ff }),
      fc.integer({ min: 0xe000, max: 0x10ffff }),
    );
    await fc.assert(
      fc.property(fc.array(codePoint, { maxLength: 20 }), (points) => {
        const text = String.fromCodePoint(...points);
        const expected = slowCrc32(encoder.encode(text));
        expect(crc32Finish(crc32Text(CRC32_START, text))).toBe(expected);
      }),
    );
    expect(crc32Text(CRC32_START, 'a\ud800b')).toBe(crc32Text(CRC32_START, 'a?b'));
  });
});

describe('the sum of digests', () => {
  it('is computed with 64-bit numbers', async () => {
    const change = fc.record({ digest: fc.nat({ max: 0xffffffff }), add: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 200 }), (changes) => {
        const hash = new AdHash();
        let expected = 0n;
        for (const { digest, add } of changes) {
          if (add) hash.add(digest);
          else hash.remove(digest);
          expected += add ? BigInt(digest) : -BigInt(digest);
        }
        expect(hash.value()).toBe(BigInt.asIntN(64, expected));
      }),
    );
  });

  it('excludes znodes under /zookeeper/, and treats "" and "/" as the same root', () => {
    const { tree } = new Replica();
    const root = tree.getNode('/');
    if (root === null) throw new Error('no root');
    const digestOf = (path: string, data: Uint8Array | null) =>
      nodeDigest(path, contentCrcOf(path, data), root);
    expect(digestOf('/zookeeper/quota/a', new Uint8Array(3))).toBe(0);
    expect(digestOf('/', null)).toBe(digestOf('', null));
    expect(digestOf('/zookeeper', null)).not.toBe(0);
  });

  it('is 0 and never compared when digests are off', () => {
    const replica = new Replica({ digestEnabled: false });
    replica.create('/a');
    expect(replica.tree.treeDigest()).toBe(0n);
  });
});

describe('a digest mismatch', () => {
  it('is reported and counted', () => {
    const mismatches: DigestMismatch[] = [];
    const replica = new Replica();
    replica.create('/a');
    const { header, txn, digest } = replica.log[0] ?? { header: null, txn: null, digest: null };
    if (header === null || digest === null) throw new Error('nothing logged');
    const other = new Replica({ digestMismatched: (mismatch) => mismatches.push(mismatch) });
    other.create('/b');
    other.tree.processTxn(header, txn, digest);
    expect(mismatches).toEqual([
      { zxid: header.zxid, expected: digest.treeDigest, actual: other.tree.treeDigest() },
    ]);
    expect(other.tree.digestMismatchCount).toBe(1);
  });

  it('is ignored for other digest versions, and until a fuzzy snapshot is replayed', () => {
    const mismatches: DigestMismatch[] = [];
    const log = new DigestLog((mismatch) => mismatches.push(mismatch));
    log.compare(zxid(5n), { version: 3, treeDigest: 1n }, () => 2n);
    log.expect({ zxid: zxid(7n), version: 2, treeDigest: 9n }, zxid(5n), 0n);
    log.compare(zxid(6n), { version: 2, treeDigest: 1n }, () => 2n);
    expect(mismatches).toEqual([]);
    log.applied(zxid(7n), () => 8n);
    log.compare(zxid(8n), { version: 2, treeDigest: 1n }, () => 2n);
    expect(mismatches).toEqual([
      { zxid: 7n, expected: 9n, actual: 8n },
      { zxid: 8n, expected: 1n, actual: 2n },
    ]);
  });

  it('in a snapshot is reported when no transaction follows, and ignored if the digest is older than the snapshot', () => {
    const mismatches: DigestMismatch[] = [];
    const log = new DigestLog((mismatch) => mismatches.push(mismatch));
    log.expect({ zxid: zxid(4n), version: 2, treeDigest: 9n }, zxid(5n), 0n);
    log.expect({ zxid: zxid(0n), version: 2, treeDigest: 0n }, zxid(0n), 3n);
    log.reportUnconfirmed();
    expect(mismatches).toEqual([]);
    log.expect({ zxid: zxid(5n), version: 2, treeDigest: 9n }, zxid(5n), 0n);
    log.reportUnconfirmed();
    expect(mismatches).toEqual([{ zxid: 5n, expected: 9n, actual: 0n }]);
  });
});

describe('digest log entries', () => {
  it('are stored every 128 transactions', () => {
    const replica = new Replica();
    for (let i = 0; i < 300; i++) replica.setData('/', `${i}`);
    expect(replica.tree.digestLog.map((entry) => entry.zxid & 0xffffffffn)).toEqual([128n, 256n]);
    expect(replica.tree.digestLog[0]?.treeDigest).toBe(replica.log[127]?.digest?.treeDigest);
  });

  it('round-trip in the snapshot format, with version 1 in hexadecimal', () => {
    const writer = new JuteWriter();
    const digest = { zxid: zxid(5n), version: 2, treeDigest: -3n };
    writeZxidDigest(writer, digest);
    expect(readZxidDigest(new JuteReader(writer.toBytes()))).toEqual(digest);
    writer.reset();
    writer.long(6n);
    writer.int(1);
    writer.string('ff');
    const old = readZxidDigest(new JuteReader(writer.toBytes()));
    expect(old).toEqual({ zxid: 6n, version: 1, treeDigest: 255n });
  });
});
