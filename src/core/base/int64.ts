/**
 * Converts between a signed 64-bit bigint and its two 32-bit words. V8 compiles these typed array
 * accesses inline, whereas `DataView.setBigInt64` and `getBigInt64` are calls.
 */

const long = new BigInt64Array([1n]);
const words = new Int32Array(long.buffer);
/** The indexes depend on the machine's byte order. */
const LOW = words.indexOf(1);
const HIGH = 1 - LOW;

/** The upper 32 bits, signed. */
export function highWord(value: bigint): number {
  long[0] = value;
  return words[HIGH] ?? 0;
}

/** The lower 32 bits, signed. */
export function lowWord(value: bigint): number {
  long[0] = value;
  return words[LOW] ?? 0;
}

export function joinWords(high: number, low: number): bigint {
  words[HIGH] = high;
  words[LOW] = low;
  return long[0] ?? 0n;
}
