/** Stands in for `@noble/secp256k1` in long searches, where signatures would take half of the time. A seed's run stays the same. */

import { sha256 } from '@noble/hashes/sha2.js';

export const hashes = {};

export const getPublicKey = (secretKey: Uint8Array): Uint8Array => Uint8Array.of(2, ...secretKey);

export const sign = (message: Uint8Array, secretKey: Uint8Array): Uint8Array =>
  Uint8Array.of(...sha256(message), ...secretKey);

export const verify = (
  signature: Uint8Array,
  message: Uint8Array,
  publicKey: Uint8Array,
): boolean => Buffer.compare(signature, sign(message, publicKey.subarray(1))) === 0;
