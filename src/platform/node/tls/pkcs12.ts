/**
 * Reads PKCS12 files (RFC 7292). Node's `pfx` option is no substitute: it rejects a store without a
 * key, and it trusts every CA certificate that a key store contains.
 */

import {
  createDecipheriv,
  createHash,
  createHmac,
  createPrivateKey,
  type KeyObject,
  pbkdf2Sync,
  X509Certificate,
} from 'node:crypto';
import { Der } from './der.ts';

export interface StoreContents {
  readonly keys: readonly KeyObject[];
  readonly certificates: readonly X509Certificate[];
  /** The certificates that `keytool -importcert` has marked as trusted. */
  readonly markedTrusted: readonly X509Certificate[];
}

export class WrongPasswordError extends Error {}

/** The store uses an algorithm that Node does not have. The message names it. */
export class UnsupportedAlgorithmError extends Error {}

const DATA = '1.2.840.113549.1.7.1';
const KEY_BAG = '1.2.840.113549.1.12.10.1.1';
const SHROUDED_KEY_BAG = '1.2.840.113549.1.12.10.1.2';
const CERTIFICATE_BAG = '1.2.840.113549.1.12.10.1.3';
const JAVA_TRUSTED_USAGE = '2.16.840.1.113894.746875.1.1';
const PBES2 = '1.2.840.113549.1.5.13';
const PBE_SHA1_3DES = '1.2.840.113549.1.12.1.3';
const PBE_SHA1_RC2_40 = '1.2.840.113549.1.12.1.6';
const SEQUENCE_TAG = 0x30;
/** Java's limit. A damaged count would otherwise block the process. */
const MAX_ITERATION_COUNT = 5_000_000;

/** By the OID of the hash or of its HMAC. */
const HASHES: ReadonlyMap<string, string> = new Map([
  ['1.3.14.3.2.26', 'sha1'],
  ['2.16.840.1.101.3.4.2.1', 'sha256'],
  ['2.16.840.1.101.3.4.2.2', 'sha384'],
  ['2.16.840.1.101.3.4.2.3', 'sha512'],
  ['1.2.840.113549.2.7', 'sha1'],
  ['1.2.840.113549.2.9', 'sha256'],
  ['1.2.840.113549.2.10', 'sha384'],
  ['1.2.840.113549.2.11', 'sha512'],
]);

const CIPHERS: ReadonlyMap<string, readonly [name: string, keyBytes: number]> = new Map([
  ['2.16.840.1.101.3.4.1.2', ['aes-128-cbc', 16]],
  ['2.16.840.1.101.3.4.1.22', ['aes-192-cbc', 24]],
  ['2.16.840.1.101.3.4.1.42', ['aes-256-cbc', 32]],
  ['1.2.840.113549.3.7', ['des-ede3-cbc', 24]],
]);

/** The diversifiers of the key derivation function. */
const PURPOSE = { key: 1, iv: 2, mac: 3 } as const;

/** Throws `WrongPasswordError`, `UnsupportedAlgorithmError`, or another error if the file is damaged. */
export function readPkcs12(bytes: Buffer, password: string): StoreContents {
  const file = new Der(bytes);
  const safes = file.at(1, 1, 0);
  const mac = file.children[2];
  if (mac !== undefined) checkMac(mac, safes.content, password);
  const bags = safes.at(0).children.flatMap((safe) => openSafe(safe, password).children);
  const certificateBags = bags.filter((bag) => bag.at(0).oid === CERTIFICATE_BAG);
  const toCertificate = (bag: Der) => new X509Certificate(bag.at(1, 0, 1, 0).content);
  return {
    keys: bags.flatMap((bag) => readKey(bag, password) ?? []),
    certificates: certificateBags.map(toCertificate),
    markedTrusted: certificateBags.filter(isMarkedTrusted).map(toCertificate),
  };
}

const isMarkedTrusted = (bag: Der): boolean =>
  bag.children[2]?.children.some((attribute) => attribute.at(0).oid === JAVA_TRUSTED_USAGE) ??
  false;

function checkMac(mac: Der, content: Buffer, password: string): void {
  const hash = lookUp(HASHES, mac.at(0, 0, 0));
  const expected = mac.at(0, 1).content;
  const count = iterationCount(mac.children[2]);
  const key = deriveKey(hash, password, mac.at(1).content, count, PURPOSE.mac, expected.length);
  if (!createHmac(hash, key).update(content).digest().equals(expected)) {
    throw new WrongPasswordError();
  }
}

function openSafe(safe: Der, password: string): Der {
  if (safe.at(0).oid === DATA) return safe.at(1, 0, 0);
  const encrypted = safe.at(1, 0, 1);
  return new Der(decrypt(encrypted.at(1), encrypted.at(2).content, password));
}

function readKey(bag: Der, password: string): KeyObject | null {
  const type = bag.at(0).oid;
  if (type !== KEY_BAG && type !== SHROUDED_KEY_BAG) return null;
  const value = bag.at(1, 0);
  const key =
    type === KEY_BAG ? value.encoded : decrypt(value.at(0), value.at(1).content, password);
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

function decrypt(algorithm: Der, data: Buffer, password: string): Buffer {
  const decipher = createDecipheriv(...cipherParameters(algorithm, password));
  const start = decipher.update(data);
  try {
    return Buffer.concat([start, decipher.final()]);
  } catch (cause) {
    throw new WrongPasswordError('the padding is invalid', { cause });
  }
}

function cipherParameters(
  algorithm: Der,
  password: string,
): [cipher: string, key: Buffer, iv: Buffer] {
  const { oid } = algorithm.at(0);
  if (oid === PBE_SHA1_3DES) {
    const salt = algorithm.at(1, 0).content;
    const count = iterationCount(algorithm.at(1, 1));
    const key = deriveKey('sha1', password, salt, count, PURPOSE.key, 24);
    return ['des-ede3-cbc', key, deriveKey('sha1', password, salt, count, PURPOSE.iv, 8)];
  }
  if (oid !== PBES2) throw new UnsupportedAlgorithmError(oid === PBE_SHA1_RC2_40 ? 'RC2' : oid);
  const derivation = algorithm.at(1, 0, 1);
  const hmac = derivation.children.find(({ tag }) => tag === SEQUENCE_TAG);
  const hash = hmac === undefined ? 'sha1' : lookUp(HASHES, hmac.at(0));
  const [cipher, keyBytes] = lookUp(CIPHERS, algorithm.at(1, 1, 0));
  const count = iterationCount(derivation.at(1));
  const key = pbkdf2Sync(password, derivation.at(0).content, count, keyBytes, hash);
  return [cipher, key, algorithm.at(1, 1, 1).content];
}

/** The key derivation function of RFC 7292, appendix B.2. */
function deriveKey(
  hash: string,
  password: string,
  salt: Buffer,
  count: number,
  purpose: number,
  sizeBytes: number,
): Buffer {
  const blockBytes = hash === 'sha384' || hash === 'sha512' ? 128 : 64;
  const fillBlocks = (bytes: Buffer): Buffer =>
    Buffer.alloc(Math.ceil(bytes.length / blockBytes) * blockBytes, bytes);
  const input = Buffer.concat(
    [salt, Buffer.from(`${password}\0`, 'utf16le').swap16()].map(fillBlocks),
  );
  let output = Buffer.alloc(0);
  while (output.length < sizeBytes) {
    let digest = Buffer.concat([Buffer.alloc(blockBytes, purpose), input]);
    for (let round = 0; round < count; round++) digest = createHash(hash).update(digest).digest();
    output = Buffer.concat([output, digest]);
    // Add the repeated digest, plus one, to each block of the input as big-endian numbers.
    const addend = Buffer.alloc(blockBytes, digest);
    for (let start = 0; start < input.length; start += blockBytes) {
      for (let at = blockBytes - 1, carry = 1; at >= 0; at--, carry >>= 8) {
        carry += input.readUInt8(start + at) + addend.readUInt8(at);
        input[start + at] = carry & 0xff;
      }
    }
  }
  return output.subarray(0, sizeBytes);
}

function iterationCount(value: Der | undefined): number {
  const count = value?.integer ?? 1;
  if (count >= 1 && count <= MAX_ITERATION_COUNT) return count;
  throw new RangeError(`its iteration count is ${count}`);
}

function lookUp<T>(algorithms: ReadonlyMap<string, T>, { oid }: Der): T {
  const algorithm = algorithms.get(oid);
  if (algorithm === undefined) throw new UnsupportedAlgorithmError(oid);
  return algorithm;
}
