/** Incremental Adler-32 (RFC 1950), the checksum of log records and snapshot seals. */

const MODULUS = 65_521;
/** The 16-bit sums in `#addBlocks` would overflow in blocks of more than 88 bytes. */
const BLOCK_BYTES = 64;
/** Shorter input is summed byte by byte, because creating a `DataView` would take longer. */
const MIN_BLOCKWISE_BYTES = 256;
const LANES = 0x00ff_00ff;

export class Adler32 {
  #a = 1;
  #b = 0;

  update(bytes: Uint8Array, from = 0, to = bytes.length): void {
    let at = from;
    if (to - from >= MIN_BLOCKWISE_BYTES) {
      at = to - ((to - from) % BLOCK_BYTES);
      this.#addBlocks(new DataView(bytes.buffer, bytes.byteOffset + from, at - from), at - from);
    }
    let a = this.#a;
    let b = this.#b;
    for (; at < to; at++) {
      a += bytes[at] ?? 0;
      b += a;
    }
    this.#a = a % MODULUS;
    this.#b = b % MODULUS;
  }

  /**
   * Reads four bytes at a time, and keeps both sums for each of the four positions in a 16-bit half
   * of an integer. Byte `k` of a word that is `n` words from the block's end counts `4 n - k` times
   * in `b`.
   */
  #addBlocks(view: DataView, lengthBytes: number): void {
    let a = this.#a;
    let b = this.#b;
    for (let at = 0; at < lengthBytes;) {
      let a02 = 0;
      let a13 = 0;
      let b02 = 0;
      let b13 = 0;
      for (const end = at + BLOCK_BYTES; at < end; at += 4) {
        const word = view.getInt32(at, true);
        a02 = (a02 + (word & LANES)) | 0;
        a13 = (a13 + ((word >>> 8) & LANES)) | 0;
        b02 = (b02 + a02) | 0;
        b13 = (b13 + a13) | 0;
      }
      const weighted = 4 * (addHalves(b02) + addHalves(b13));
      const excess = (a13 & 0xffff) + 2 * (a02 >>> 16) + 3 * (a13 >>> 16);
      b = (b + BLOCK_BYTES * a + weighted - excess) % MODULUS;
      a = (a + addHalves(a02) + addHalves(a13)) % MODULUS;
    }
    this.#a = a;
    this.#b = b;
  }

  /** The checksum of all bytes so far, an unsigned 32-bit number. */
  get value(): number {
    return this.#b * 0x1_0000 + this.#a;
  }
}

const addHalves = (word: number): number => (word & 0xffff) + (word >>> 16);

export function adler32(bytes: Uint8Array, from = 0, to = bytes.length): number {
  const sum = new Adler32();
  sum.update(bytes, from, to);
  return sum.value;
}
