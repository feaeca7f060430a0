import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  JuteError,
  JuteReader,
  JuteWriter,
  readStrings,
  toBytes,
} from '../../../../src/core/wire/jute.ts';
import { decodeUtf8, encodeInto, encodeUtf8 } from '../../../../src/core/wire/utf8.ts';
import { toHex } from './goldenFiles.ts';
import { readRequestHeader } from '../../../../src/core/wire/connectRecords.ts';
import { requestCodecs, responseCodecs } from './recordCodecs.ts';

const text = fc.string({ unit: 'binary', maxLength: 100 });

describe('strings', () => {
  it('survive a round trip, whatever their characters', async () => {
    await fc.assert(
      fc.property(text, (value) => {
        expect(decodeUtf8(encodeUtf8(value))).toBe(value);
      }),
    );
  });

  it('are read from standard UTF-8', async () => {
    await fc.assert(
      fc.property(text, (value) => {
        expect(decodeUtf8(new TextEncoder().encode(value))).toBe(value);
      }),
    );
  });

  it('decode valid and invalid UTF-8 as TextDecoder does', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 12 }), (bytes) => {
        const withoutReplacements = (value: string): string => value.replaceAll('\ufffd', '');
        const standard = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
        const hasSurrogates = bytes.some((byte) => byte === 0xed);
        if (hasSurrogates) decodeUtf8(bytes);
        else expect(withoutReplacements(decodeUtf8(bytes))).toBe(withoutReplacements(standard));
      }),
      { numRuns: 2000 },
    );
  });

  it('are not confused with similar ones that were decoded before', () => {
    const bytes = Array.from({ length: 256 }, (_, byte) => byte);
    for (const first of [0x61, 0xc3, 0xe9]) {
      const inputs = bytes.map((second) => Uint8Array.of(first, second));
      const decoded = inputs.map((input) => {
        decodeUtf8(encodeUtf8(String.fromCharCode(...input)));
        return decodeUtf8(input).replaceAll('\ufffd', '');
      });
      const standard = inputs.map((input) => new TextDecoder().decode(input));
      expect(decoded).toEqual(standard.map((value) => value.replaceAll('\ufffd', '')));
    }
  });

  it('encode a character beyond the BMP as two surrogates, as Java does', () => {
    const target = new Uint8Array(6);
    encodeInto('\u{1f600}', target, 0);
    expect(toHex(target)).toBe('eda0bdedb880');
  });

  it('outside jute are standard UTF-8', () => {
    expect(toHex(encodeUtf8('\u{1f600}'))).toBe('f09f9880');
  });

  it('longer than one decoding chunk are decoded completely', () => {
    const long = `${'a'.repeat(10_000)}é${'b'.repeat(10_000)}`;
    expect(decodeUtf8(encodeUtf8(long))).toBe(long);
  });
});

describe('JuteWriter and JuteReader', () => {
  it('survive a round trip with every kind of field', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: -0x80000000, max: 0x7fffffff }),
        fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
        fc.maxSafeInteger(),
        fc.boolean(),
        fc.option(text),
        fc.option(fc.uint8Array({ maxLength: 1000 })),
        (int, long, time, bool, string, buffer) => {
          const writer = new JuteWriter(1);
          writer.int(int);
          writer.long(long);
          writer.time(time);
          writer.bool(bool);
          writer.string(string);
          writer.buffer(buffer);
          const reader = new JuteReader(writer.toBytes());
          expect(reader.int()).toBe(int);
          expect(reader.long()).toBe(long);
          expect(reader.time()).toBe(time);
          expect(reader.bool()).toBe(bool);
          expect(reader.string()).toBe(string);
          expect(reader.buffer()).toEqual(buffer);
          expect(reader.remaining).toBe(0);
        },
      ),
    );
  });

  it('write a time as a 64-bit number', async () => {
    await fc.assert(
      fc.property(fc.maxSafeInteger(), (time) => {
        const reader = new JuteReader(toBytes((writer) => writer.time(time)));
        expect(reader.long()).toBe(BigInt(time));
      }),
    );
  });

  it('return the written bytes, which stay the same during later writing', () => {
    const writer = new JuteWriter(8);
    const taken: Uint8Array[] = [];
    for (let round = 0; round < 50; round++) {
      for (let count = 0; count < round * 100; count++) writer.int(round);
      const mark = writer.length;
      writer.int(0);
      writer.patchInt(mark, round + 1000);
      taken.push(writer.take());
      expect(writer.length).toBe(0);
    }
    writer.long(7n);
    writer.reset();
    writer.int(3);
    expect(writer.toBytes()).toEqual(new Uint8Array([0, 0, 0, 3]));
    taken.forEach((bytes, round) => {
      const reader = new JuteReader(bytes);
      for (let count = 0; count < round * 100; count++) {
        if (reader.int() !== round) throw new Error(`piece ${round} was overwritten`);
      }
      expect([reader.int(), reader.remaining]).toEqual([round + 1000, 0]);
    });
  });

  it('return bytes that later writing does not change', () => {
    const writer = new JuteWriter();
    writer.int(1);
    const first = writer.toBytes();
    writer.reset();
    writer.int(2);
    expect([...first]).toEqual([0, 0, 0, 1]);
  });

  it('can patch a length afterwards', () => {
    const writer = new JuteWriter();
    writer.int(0);
    writer.string('abc');
    writer.patchInt(0, writer.length - 4);
    expect(new JuteReader(writer.toBytes()).int()).toBe(7);
  });
});

describe('an invalid length', () => {
  const withInt = (value: number): JuteReader =>
    new JuteReader(toBytes((writer) => writer.int(value)));

  it('of a string, buffer or vector is rejected before memory is allocated', () => {
    for (const length of [1, 1000, 0x7fffffff]) {
      expect(() => withInt(length).string()).toThrow(JuteError);
      expect(() => withInt(length).buffer()).toThrow(JuteError);
      expect(() => readStrings(withInt(length))).toThrow(JuteError);
    }
  });

  it('counts as truncated if it is too large, but as malformed if it is negative', () => {
    const kindOf = (action: () => unknown): string => {
      try {
        action();
      } catch (error) {
        if (error instanceof JuteError) return error.kind;
      }
      return 'no JuteError';
    };
    expect(kindOf(() => withInt(1).string())).toBe('truncated');
    expect(kindOf(() => withInt(-2).string())).toBe('malformed');
  });

  it('of a vector means null if it is negative, as in ZooKeeper', () => {
    expect(readStrings(withInt(-2))).toEqual([]);
    expect(readStrings(withInt(-0x8000_0000))).toEqual([]);
  });

  it('never reads past the end given to the reader', () => {
    const reader = new JuteReader(Uint8Array.of(0, 0, 0, 4, 1, 2, 3, 4), 0, 7);
    expect(() => reader.buffer()).toThrow(JuteError);
  });
});

describe('every request and response record', () => {
  it('decodes random bytes or throws JuteError, and nothing else', async () => {
    const codecs = [...requestCodecs.values(), ...responseCodecs.values(), readRequestHeader];
    // Small numbers make plausible lengths, so that the fuzzing gets beyond the first field.
    const bytes = fc.array(fc.oneof(fc.constant(0), fc.constant(0), fc.nat(8), fc.nat(255)), {
      maxLength: 120,
    });
    await fc.assert(
      fc.property(fc.constantFrom(...codecs), bytes, (read, values) => {
        try {
          read(new JuteReader(Uint8Array.from(values)));
        } catch (error) {
          expect(error).toBeInstanceOf(JuteError);
        }
      }),
      { numRuns: 3000 },
    );
  });
});
