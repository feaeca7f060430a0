/**
 * Encrypts or decrypts the frames of one direction of a peer link (XChaCha20-Poly1305). The nonce is the frame's
 * sequence number and is not sent, so a modified, lost, replayed or reordered frame fails to decrypt. Pure.
 */

import { xchacha20poly1305 } from '@noble/ciphers/chacha.js';
import { deriveSecret } from '../invites/derive.ts';

const KEY_BYTES = 32;
const NONCE_BYTES = 24;

export class FrameCipher {
  readonly #key: Uint8Array;
  #number = 0;

  /** `direction` must be unique among all directions of all links that use this room's key. */
  constructor(linkKey: Uint8Array, direction: string) {
    this.#key = deriveSecret(linkKey, direction, KEY_BYTES);
  }

  seal(frame: Uint8Array): Uint8Array {
    return xchacha20poly1305(this.#key, this.#nextNonce()).encrypt(frame);
  }

  /** Returns null if this is not the next frame. The link is unusable after that. */
  open(sealed: Uint8Array): Uint8Array | null {
    try {
      return xchacha20poly1305(this.#key, this.#nextNonce()).decrypt(sealed);
    } catch {
      return null;
    }
  }

  #nextNonce(): Uint8Array {
    const nonce = new Uint8Array(NONCE_BYTES);
    new DataView(nonce.buffer).setBigUint64(0, BigInt(this.#number++));
    return nonce;
  }
}
