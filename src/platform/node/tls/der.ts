/**
 * Reads DER, the encoding of certificates and PKCS12 files (ITU-T X.690). Also reads BER's indefinite lengths and
 * split strings, which Bouncy Castle writes.
 */

const INDEFINITE_LENGTH = 0x80;
const CONSTRUCTED = 0x20;
const END_MARK_BYTES = 2;
const MAX_DEPTH = 32;

/** The bytes are not the expected DER structure. */
export class DerError extends Error {
  override readonly name = 'DerError';
}

/** One encoded value. Its children are parsed on demand. */
export class Der {
  readonly tag: number;
  readonly content: Buffer;
  /** The whole value, including its tag and length. */
  readonly encoded: Buffer;

  /** Reads the value at the start of `bytes`. */
  constructor(bytes: Buffer, depth = 0) {
    const [tag, first] = bytes;
    if (tag === undefined || first === undefined) throw new DerError('a value is truncated');
    this.tag = tag;
    if (first === INDEFINITE_LENGTH) {
      if (depth > MAX_DEPTH) throw new DerError('its values are nested too deeply');
      let mark = 2;
      while (bytes[mark] !== 0 || bytes[mark + 1] !== 0)
        mark += new Der(bytes.subarray(mark), depth + 1).encoded.length;
      this.content = bytes.subarray(2, mark);
      this.encoded = bytes.subarray(0, mark + END_MARK_BYTES);
      return;
    }
    const lengthBytes = first < 0x80 ? 0 : first - 0x80;
    if (lengthBytes > 4) throw new DerError('a length is not in DER form');
    const start = 2 + lengthBytes;
    if (start > bytes.length) throw new DerError('a value is truncated');
    const end = start + (lengthBytes === 0 ? first : bytes.readUIntBE(2, lengthBytes));
    if (end > bytes.length) throw new DerError('a value is truncated');
    this.content = bytes.subarray(start, end);
    this.encoded = bytes.subarray(0, end);
  }

  /** The values in the content: the elements of a sequence or set, or what an octet string wraps. */
  get children(): readonly Der[] {
    const children: Der[] = [];
    for (let offset = 0; offset < this.content.length;) {
      const child = new Der(this.content.subarray(offset));
      children.push(child);
      offset += child.encoded.length;
    }
    return children;
  }

  /** Descends through the children at these indexes. */
  at(...path: readonly number[]): Der {
    return path.reduce<Der>((parent, index) => {
      const child = parent.children[index];
      if (child === undefined) throw new DerError('a value is missing');
      return child;
    }, this);
  }

  /** The bytes of an octet string. */
  get octets(): Buffer {
    if ((this.tag & CONSTRUCTED) === 0) return this.content;
    return Buffer.concat(this.children.map(({ content }) => content));
  }

  /** The content as a non-negative integer. */
  get integer(): number {
    return this.content.reduce((value, byte) => value * 256 + byte, 0);
  }

  /** The content as an object identifier, such as `2.5.4.3`. */
  get oid(): string {
    const arcs: bigint[] = [];
    let arc = 0n;
    for (const byte of this.content) {
      arc = (arc << 7n) | BigInt(byte & 0x7f);
      if (byte >= 0x80) continue;
      arcs.push(arc);
      arc = 0n;
    }
    const [first = 0n, ...rest] = arcs;
    const root = first < 80n ? first / 40n : 2n;
    return [root, first - 40n * root, ...rest].join('.');
  }
}
