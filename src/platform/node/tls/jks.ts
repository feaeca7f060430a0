/**
 * Reads JKS, Java's own key store format: a header, entries with a private key or a trusted certificate, and a
 * SHA-1 digest of the password and all of that.
 */

import { createHash, createPrivateKey, X509Certificate } from 'node:crypto';
import { Der } from './der.ts';
import {
  IntegrityError,
  KeyPasswordError,
  type StoreContents,
  type StoreUse,
  UnsupportedAlgorithmError,
  WrongPasswordError,
} from './storeContents.ts';

const KEY_ENTRY = 1;
const CERTIFICATE_ENTRY = 2;
const MAGIC_BYTES = 4;
const DATE_BYTES = 8;
const SHA1_BYTES = 20;
/** The format puts these words between the password and the content. */
const DIGEST_SALT = Buffer.from('Mighty Aphrodite');
const KEY_PROTECTOR = '1.3.6.1.4.1.42.2.17.1.1';

interface Entry {
  /** Null for a trusted certificate. */
  readonly encryptedKey: Buffer | null;
  readonly chain: readonly X509Certificate[];
}

/** Throws an error from `storeContents.ts`, or another one if the file is malformed. */
export function readJks(bytes: Buffer, password: string, use: StoreUse): StoreContents {
  const reader = new Reader(bytes);
  const entries = readEntries(reader);
  const secret = Buffer.from(password, 'utf16le').swap16();
  const digest = sha1(secret, DIGEST_SALT, bytes.subarray(0, reader.offset));
  const isIntact = digest.equals(reader.take(SHA1_BYTES));
  const keys = entries.flatMap(({ encryptedKey }) =>
    encryptedKey === null || use === 'trust' ? [] : [decryptKey(new Der(encryptedKey), secret)],
  );
  if (!isIntact)
    throw keys.some((key) => key !== null) ? new IntegrityError() : new WrongPasswordError();
  return {
    keys: keys.map((key) => {
      if (key === null) throw new KeyPasswordError();
      return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
    }),
    certificates: entries.flatMap(({ chain }) => chain),
    // Java also trusts a key's own certificate, but not its issuers.
    markedTrusted: entries.flatMap(({ chain }) => chain.slice(0, 1)),
  };
}

function readEntries(reader: Reader): Entry[] {
  reader.take(MAGIC_BYTES);
  const version = reader.int();
  if (version !== 1 && version !== 2) throw new Error(`JKS has no version ${version}`);
  const readCertificate = (): X509Certificate => {
    // Version 2 names the type, which is always X.509.
    if (version === 2) reader.skipText();
    return new X509Certificate(reader.take(reader.int()));
  };
  return reader.list(() => {
    const type = reader.int();
    reader.skipText();
    reader.take(DATE_BYTES);
    if (type === CERTIFICATE_ENTRY) return { encryptedKey: null, chain: [readCertificate()] };
    if (type !== KEY_ENTRY) throw new Error(`JKS has no entries of type ${type}`);
    return { encryptedKey: reader.take(reader.int()), chain: reader.list(readCertificate) };
  });
}

/** The data is a salt, the key XORed with a chain of digests, and a checksum. Returns null if that does not match. */
function decryptKey(encrypted: Der, secret: Buffer): Buffer | null {
  const { oid } = encrypted.at(0, 0);
  if (oid !== KEY_PROTECTOR) throw new UnsupportedAlgorithmError(oid);
  const data = encrypted.at(1).content;
  const key = Buffer.from(data.subarray(SHA1_BYTES, -SHA1_BYTES));
  let mask = data.subarray(0, SHA1_BYTES);
  for (const [at, byte] of key.entries()) {
    if (at % SHA1_BYTES === 0) mask = sha1(secret, mask);
    key[at] = byte ^ mask.readUInt8(at % SHA1_BYTES);
  }
  return sha1(secret, key).equals(data.subarray(-SHA1_BYTES)) ? key : null;
}

const sha1 = (...parts: readonly Buffer[]): Buffer =>
  createHash('sha1').update(Buffer.concat(parts)).digest();

/** Reads what Java's `DataOutputStream` writes. */
class Reader {
  offset = 0;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  take(sizeBytes: number): Buffer {
    const start = this.offset;
    this.offset += sizeBytes;
    if (this.offset > this.#bytes.length) throw new Error('a value is truncated');
    return this.#bytes.subarray(start, this.offset);
  }

  int(): number {
    return this.take(4).readUInt32BE();
  }

  skipText(): void {
    this.take(this.take(2).readUInt16BE());
  }

  list<T>(readItem: () => T): T[] {
    const items: T[] = [];
    for (let count = this.int(); count > 0; count--) items.push(readItem());
    return items;
  }
}
