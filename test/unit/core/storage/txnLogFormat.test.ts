import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Adler32, adler32 } from '../../../../src/core/storage/adler32.ts';
import {
  LOG_HEADER_BYTES,
  logHeader,
  TxnLogParser,
  type LogItem,
} from '../../../../src/core/storage/txnLogFormat.ts';
import { createAt, logRecord, z } from './storageWorld.ts';

const entries = [1, 2, 3].map((counter) => createAt(z(1, counter), `value ${counter}`));
const records = entries.map(({ bytes }) => logRecord(bytes));
const log = concat([logHeader(), ...records]);
/** Where each record begins, and where the last one ends. */
const bounds = records.reduce(
  (offsets, record) => [...offsets, (offsets.at(-1) ?? 0) + record.length],
  [LOG_HEADER_BYTES],
);

function concat(parts: readonly Uint8Array[]): Uint8Array {
  return new Uint8Array(Buffer.concat(parts));
}

interface Reading {
  readonly zxids: readonly bigint[];
  readonly end: Exclude<LogItem, { kind: 'record' } | { kind: 'more' }>;
}

/** Reads a whole file, given in chunks of `chunkBytes`. */
function read(file: Uint8Array, chunkBytes = file.length): Reading {
  const parser = new TxnLogParser();
  const zxids: bigint[] = [];
  let offset = 0;
  for (;;) {
    const item = parser.next();
    switch (item.kind) {
      case 'record':
        zxids.push(item.record.zxid);
        break;
      case 'more':
        if (offset >= file.length) parser.end();
        else parser.push(file.subarray(offset, (offset += Math.max(1, chunkBytes))));
        break;
      default:
        return { zxids, end: item };
    }
  }
}

const zxidsUpTo = (count: number): bigint[] => entries.slice(0, count).map(({ zxid }) => zxid);

describe('Adler-32', () => {
  it('matches the RFC, however the bytes are split', async () => {
    expect(adler32(new TextEncoder().encode('Wikipedia'))).toBe(0x11e60398);
    expect(adler32(new Uint8Array(100_000).fill(0xff))).toBe(
      naiveAdler(new Uint8Array(100_000).fill(0xff)),
    );
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 9_000 }), fc.nat(9_000), (bytes, cut) => {
        const sum = new Adler32();
        sum.update(bytes, 0, Math.min(cut, bytes.length));
        sum.update(bytes, Math.min(cut, bytes.length));
        expect(sum.value).toBe(naiveAdler(bytes));
      }),
    );
  });
});

function naiveAdler(bytes: Uint8Array): number {
  let a = 1;
  let b = 0;
  for (const byte of bytes) {
    a = (a + byte) % 65_521;
    b = (b + a) % 65_521;
  }
  return b * 65_536 + a;
}

describe('a transaction log', () => {
  it('returns its records, however its bytes are split', () => {
    for (let chunkBytes = 1; chunkBytes <= log.length; chunkBytes++) {
      const { zxids, end } = read(log, chunkBytes);
      expect(zxids).toEqual(zxidsUpTo(3));
      expect(end).toEqual({ kind: 'end', sizeBytes: log.length, torn: null });
    }
  });

  it('ends where preallocated space begins', () => {
    for (const padding of [1, 11, 12, 13, 5_000]) {
      const { zxids, end } = read(concat([log, new Uint8Array(padding)]), 64);
      expect(zxids).toEqual(zxidsUpTo(3));
      expect(end).toEqual({ kind: 'end', sizeBytes: log.length, torn: null });
    }
  });

  it('keeps its complete records when torn at any byte, and reports the torn tail', () => {
    for (let length = 0; length < log.length; length++) {
      const wholeCount = Math.max(0, bounds.filter((bound) => bound <= length).length - 1);
      const { zxids, end } = read(log.subarray(0, length));
      expect(zxids).toEqual(zxidsUpTo(wholeCount));
      const sizeBytes = length < LOG_HEADER_BYTES ? 0 : bounds[wholeCount];
      expect(end).toMatchObject({ kind: 'end', sizeBytes });
      const isTorn = end.kind === 'end' && end.torn !== null;
      // The first four bytes of a record are zero, like unused space.
      const isVisible = length < LOG_HEADER_BYTES || length - (sizeBytes ?? 0) > 4;
      expect(isTorn).toBe(isVisible);
    }
  });

  it('is truncated the same way when torn in preallocated space', () => {
    for (let length = LOG_HEADER_BYTES; length < log.length; length++) {
      const file = new Uint8Array(log.length + 1_000);
      file.set(log.subarray(0, length));
      const wholeCount = bounds.filter((bound) => bound <= length).length - 1;
      const { zxids, end } = read(file, 100);
      // A record may end in zeros, so it is complete a few bytes early. No complete record is ever lost.
      expect(zxids.length).toBeGreaterThanOrEqual(wholeCount);
      expect(end.kind).toBe('end');
    }
  });

  for (const [kind, file] of [
    ['as we write it', log],
    ['with preallocated space', concat([log, new Uint8Array(300)])],
  ] as const) {
    it(`${kind}: any single corrupt byte causes an error with its offset, never a shorter history`, () => {
      for (let offset = 0; offset < log.length; offset++) {
        for (const mask of [0x01, 0x02, 0x10, 0x80, 0xff, file[offset] ?? 0]) {
          if (mask === 0) continue;
          const damaged = file.slice();
          damaged[offset] = (damaged[offset] ?? 0) ^ mask;
          const { zxids, end } = read(damaged, 50);
          if (offset >= 8 && offset < LOG_HEADER_BYTES) {
            // The database id is ignored.
            expect(zxids).toEqual(zxidsUpTo(3));
            continue;
          }
          const place =
            [0, 4, ...bounds.slice(0, -1)].filter((bound) => bound <= offset).at(-1) ?? 0;
          const isEndMark = bounds.includes(offset + 1);
          if (isEndMark && mask === 0x42 && isLastWritten(damaged, offset)) {
            // Only the last byte of the last record is missing, which counts as torn.
            expect(end).toMatchObject({ kind: 'end', sizeBytes: place });
            continue;
          }
          expect(end, `byte ${offset} ^ ${mask}`).toMatchObject({ kind: 'corrupt' });
          if (end.kind === 'corrupt') expect([0, 4, place]).toContain(end.offset);
        }
      }
    });
  }

  it('is damaged if data follows its end', () => {
    const padded = concat([log, new Uint8Array(200)]);
    padded[log.length + 150] = 1;
    expect(read(padded, 64).end).toMatchObject({ kind: 'corrupt', offset: log.length });
  });

  it('is rejected if it is another kind of file', () => {
    expect(read(new TextEncoder().encode('ZKSN and more than a header')).end).toMatchObject({
      kind: 'corrupt',
      offset: 0,
    });
    const future = log.slice();
    future[7] = 3;
    expect(read(future).end).toMatchObject({ kind: 'corrupt', offset: 4 });
  });
});

const isLastWritten = (bytes: Uint8Array, offset: number): boolean =>
  bytes.subarray(offset).every((byte) => byte === 0);
