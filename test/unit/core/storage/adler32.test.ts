import { deflateSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Adler32, adler32 } from '../../../../src/core/storage/adler32.ts';

/** A zlib stream ends with the Adler-32 of its content. */
const zlibAdler32 = (bytes: Uint8Array): number => deflateSync(bytes).subarray(-4).readUInt32BE();

test("the checksum is zlib's, at any offset and however the bytes are split", async () => {
  const input = fc.uint8Array({ maxLength: 2000, size: 'max' });
  await fc.assert(
    fc.property(input, fc.nat(5), fc.nat(2000), (whole, offset, cut) => {
      const bytes = whole.subarray(offset);
      const sum = new Adler32();
      sum.update(bytes, 0, Math.min(cut, bytes.length));
      sum.update(bytes, Math.min(cut, bytes.length));
      expect(sum.value).toBe(zlibAdler32(bytes));
    }),
    { seed: 1 },
  );
});

test.each([255, 256, 319, 1_000_000])('the sums do not overflow on %i bytes of 0xff', (length) => {
  const bytes = new Uint8Array(length).fill(0xff);
  expect(adler32(bytes)).toBe(zlibAdler32(bytes));
});
