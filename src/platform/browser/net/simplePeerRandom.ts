/** Replaces the `randombytes` package, which simple-peer uses only to generate hexadecimal ids. */

import { bytesToHex } from '@noble/hashes/utils.js';

const randomBytes = (countBytes: number) => ({
  toString: (): string => bytesToHex(crypto.getRandomValues(new Uint8Array(countBytes))),
});

export { randomBytes as 'module.exports' };
