/** Derives independent secrets from an invite link's secret (HKDF-SHA-256). The derivation is one-way. Pure. */

import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';

export const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

const SALT = utf8('tabkeeper/1');

export const deriveSecret = (secret: Uint8Array, purpose: string, length: number): Uint8Array =>
  hkdf(sha256, secret, SALT, utf8(purpose), length);
