/**
 * Signs control messages, so that every tab can verify them and only holders of the control secret can create them. The
 * room's name is the fingerprint of the public key. Pure.
 *
 * ECDSA runs in JavaScript because browsers offer `crypto.subtle` only on https and localhost, and rooms also run over
 * plain http. The curve is secp256k1 because it needs only SHA-256, which the page already includes.
 */

import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { getPublicKey, hashes, sign, verify } from '@noble/secp256k1';
import type { Random } from '../../../core/ports/random.ts';
import { deriveSecret, utf8 } from './derive.ts';
import { fromBase64Url, toBase64Url } from './encoding.ts';
import { type RoomLink, SECRET_BYTES, type VoterCount } from './roomLink.ts';

hashes.sha256 = sha256;
hashes.hmacSha256 = (key, message) => hmac(sha256, key, message);

const SECRET_KEY_BYTES = 32;
const PUBLIC_KEY_BYTES = 33;
const SIGNATURE_BYTES = 64;
/** Domain separation: a signature is valid only for room control. */
const CONTEXT = 'tabkeeper/1 control ';

export interface SignedText {
  readonly text: string;
  /** The public key. Both it and the signature are base64url. */
  readonly key: string;
  readonly signature: string;
}

export class ControlKey {
  readonly #secretKey: Uint8Array;
  readonly #publicKey: Uint8Array;

  /** `seed` is the invite link's `control=` parameter. */
  constructor(seed: Uint8Array) {
    this.#secretKey = deriveSecret(seed, 'control', SECRET_KEY_BYTES);
    this.#publicKey = getPublicKey(this.#secretKey);
  }

  /** The room that this key controls. */
  get room(): string {
    return roomOf(this.#publicKey);
  }

  sign(text: string): SignedText {
    return {
      text,
      key: toBase64Url(this.#publicKey),
      signature: toBase64Url(sign(utf8(CONTEXT + text), this.#secretKey)),
    };
  }
}

/** Whether the text was signed with this room's control key. */
export function isSignedFor(room: string, { text, key, signature }: SignedText): boolean {
  const publicKey = fromBase64Url(key);
  const signed = fromBase64Url(signature);
  if (publicKey?.length !== PUBLIC_KEY_BYTES || signed?.length !== SIGNATURE_BYTES) return false;
  return roomOf(publicKey) === room && verify(signed, utf8(CONTEXT + text), publicKey);
}

/** Creates the invite link for a new room, with all rights. */
export function newRoomLink(servers: VoterCount, random: Pick<Random, 'bytes'>): RoomLink {
  const seed = random.bytes(SECRET_BYTES);
  return {
    room: new ControlKey(seed).room,
    servers,
    key: random.bytes(SECRET_BYTES),
    secret: { right: 'control', seed },
    sid: null,
    observer: false,
    audience: false,
  };
}

const roomOf = (publicKey: Uint8Array): string =>
  `-${toBase64Url(deriveSecret(publicKey, 'room', SECRET_BYTES))}`;
