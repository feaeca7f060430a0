/** The password-based ciphers and MAC of key stores (RFC 7292 and RFC 8018). */

import { createDecipheriv, createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { Der, DerError } from './der.ts';
import { decryptRc2 } from './rc2.ts';
import { UnsupportedAlgorithmError } from './storeContents.ts';

export interface Password {
  readonly text: string;
  /** In UTF-16, for PKCS12's own key derivation. */
  readonly bmp: Buffer;
}

const PBE_MD5_DES = '1.2.840.113549.1.5.3';
const PBKDF2 = '1.2.840.113549.1.5.12';
const PBES2 = '1.2.840.113549.1.5.13';
const SEQUENCE_TAG = 0x30;
/** Java's limit. A damaged count would otherwise block the process. */
const MAX_ITERATION_COUNT = 5_000_000;

/** By the OID of the hash or of its HMAC. */
const HASHES: ReadonlyMap<string, string> = new Map([
  ['1.3.14.3.2.26', 'sha1'],
  ['2.16.840.1.101.3.4.2.1', 'sha256'],
  ['2.16.840.1.101.3.4.2.2', 'sha384'],
  ['2.16.840.1.101.3.4.2.3', 'sha512'],
  ['2.16.840.1.101.3.4.2.4', 'sha224'],
  ['1.2.840.113549.2.7', 'sha1'],
  ['1.2.840.113549.2.8', 'sha224'],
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

const PKCS12_CIPHERS: typeof CIPHERS = new Map([
  ['1.2.840.113549.1.12.1.3', ['des-ede3-cbc', 24]],
  ['1.2.840.113549.1.12.1.4', ['des-ede-cbc', 16]],
  ['1.2.840.113549.1.12.1.5', ['rc2', 16]],
  ['1.2.840.113549.1.12.1.6', ['rc2', 5]],
]);

/**
 * The standard encoding first. Some programs omit the terminator of an empty password, and OpenSSL 1.0 took each
 * byte of UTF-8 for a character.
 */
export function passwordEncodings(text: string): readonly Password[] {
  const variant = text === '' ? '' : `${Buffer.from(text).toString('latin1')}\0`;
  return [...new Set([`${text}\0`, variant])].map((each) => ({
    text,
    bmp: Buffer.from(each, 'utf16le').swap16(),
  }));
}

export function matchesMac(mac: Der, content: Buffer, password: Password): boolean {
  const hash = lookUp(HASHES, mac.at(0, 0, 0));
  const count = iterationCount(mac.children[2]);
  const keyBytes = createHash(hash).digest().length;
  const key = deriveKey(hash, password, mac.at(1).content, count, PURPOSE.mac, keyBytes);
  return createHmac(hash, key).update(content).digest().equals(mac.at(0, 1).content);
}

/** Returns null unless the result is a padded sequence. Padding alone would accept one wrong password in 256. */
export function decrypt(algorithm: Der, data: Buffer, password: Password): Der | null {
  const padded = decipher(...cipherParameters(algorithm, password), data);
  try {
    const value = new Der(padded);
    const padding = padded.subarray(value.encoded.length);
    const isPadded = padding.length > 0 && padding.every((byte) => byte === padding.length);
    return value.tag === SEQUENCE_TAG && isPadded ? value : null;
  } catch (error) {
    if (error instanceof DerError) return null;
    throw error;
  }
}

function decipher(cipher: string, key: Buffer, iv: Buffer, data: Buffer): Buffer {
  if (data.length % iv.length !== 0) throw new DerError('its encrypted data is truncated');
  if (cipher === 'rc2') return decryptRc2(key, iv, data);
  return createDecipheriv(cipher, key, iv).setAutoPadding(false).update(data);
}

type CipherParameters = [cipher: string, key: Buffer, iv: Buffer];

function cipherParameters(algorithm: Der, password: Password): CipherParameters {
  const { oid } = algorithm.at(0);
  if (oid === PBES2) return pbes2Parameters(algorithm.at(1), password);
  if (oid === PBE_MD5_DES) return desParameters(algorithm.at(1), password);
  const [cipher, keyBytes] = lookUp(PKCS12_CIPHERS, algorithm.at(0));
  const salt = algorithm.at(1, 0).content;
  const count = iterationCount(algorithm.at(1, 1));
  const key = deriveKey('sha1', password, salt, count, PURPOSE.key, keyBytes);
  return [cipher, key, deriveKey('sha1', password, salt, count, PURPOSE.iv, 8)];
}

function pbes2Parameters(parameters: Der, { text }: Password): CipherParameters {
  const { oid } = parameters.at(0, 0);
  if (oid !== PBKDF2) throw new UnsupportedAlgorithmError(oid);
  const derivation = parameters.at(0, 1);
  const hmac = derivation.children.find(({ tag }) => tag === SEQUENCE_TAG);
  const hash = hmac === undefined ? 'sha1' : lookUp(HASHES, hmac.at(0));
  const [cipher, keyBytes] = lookUp(CIPHERS, parameters.at(1, 0));
  const count = iterationCount(derivation.at(1));
  const key = pbkdf2Sync(text, derivation.at(0).content, count, keyBytes, hash);
  return [cipher, key, parameters.at(1, 1).content];
}

/** Node has no DES, but triple DES with three equal keys is the same cipher. */
function desParameters(parameters: Der, { text }: Password): CipherParameters {
  let digest = Buffer.concat([Buffer.from(text), parameters.at(0).content]);
  for (let count = iterationCount(parameters.at(1)); count > 0; count--) {
    digest = createHash('md5').update(digest).digest();
  }
  return ['des-ede3-cbc', Buffer.alloc(24, digest.subarray(0, 8)), digest.subarray(8)];
}

/** The key derivation function of RFC 7292, appendix B.2. */
function deriveKey(
  hash: string,
  password: Password,
  salt: Buffer,
  count: number,
  purpose: number,
  sizeBytes: number,
): Buffer {
  const blockBytes = hash === 'sha384' || hash === 'sha512' ? 128 : 64;
  const fillBlocks = (bytes: Buffer): Buffer =>
    Buffer.alloc(Math.ceil(bytes.length / blockBytes) * blockBytes, bytes);
  const input = Buffer.concat([salt, password.bmp].map(fillBlocks));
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
