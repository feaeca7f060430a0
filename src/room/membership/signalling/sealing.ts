/**
 * Encrypts signalling messages with the room's key (XChaCha20-Poly1305). A relay sees that somebody is talking, but
 * cannot read, change or forge messages, or move them to another room. Works without `crypto.subtle`. Pure.
 */

import { bytesToHex, concatBytes } from '@noble/hashes/utils.js';
import { xchacha20poly1305 } from '@noble/ciphers/chacha.js';
import type { Random } from '../../../core/ports/random.ts';
import { deriveSecret, utf8 } from '../invites/derive.ts';

const VERSION = 1;
const NONCE_BYTES = 24;
const TAG_BYTES = 16;
/** Longest sealed message. An SDP is 1-2 KB, and nothing in a room comes near this limit. */
const MAX_SEALED_BYTES = 64 * 1024;

export class Sealer {
  readonly #key: Uint8Array;
  readonly #context: Uint8Array;
  readonly #random: Random;
  /** The room's name for relays and channels. It is derived from the key, so only people with the link can listen. */
  readonly relayName: string;

  constructor(room: string, linkKey: Uint8Array, random: Random) {
    this.#random = random;
    this.#key = deriveSecret(linkKey, `seal ${room}`, 32);
    this.#context = utf8(`tabkeeper/1 room ${room}`);
    this.relayName = bytesToHex(deriveSecret(linkKey, `relay ${room}`, 16));
  }

  /** Encrypts the text. The result is the version (1 byte), the nonce (24 bytes), the ciphertext and the tag. */
  seal(text: string): Uint8Array {
    const nonce = this.#random.bytes(NONCE_BYTES);
    const sealed = xchacha20poly1305(this.#key, nonce, this.#context).encrypt(utf8(text));
    return concatBytes(Uint8Array.of(VERSION), nonce, sealed);
  }

  /** Decrypts a message. Returns null if it was not encrypted with this room's key, or is corrupt or too large. */
  open(message: Uint8Array): string | null {
    if (message.length > MAX_SEALED_BYTES) return null;
    if (message.length < 1 + NONCE_BYTES + TAG_BYTES || message[0] !== VERSION) return null;
    const nonce = message.subarray(1, 1 + NONCE_BYTES);
    const cipher = xchacha20poly1305(this.#key, nonce, this.#context);
    try {
      return new TextDecoder('utf-8', { fatal: true }).decode(
        cipher.decrypt(message.subarray(1 + NONCE_BYTES)),
      );
    } catch {
      // A wrong tag is normal for a message from an unknown peer, so it is not reported.
      return null;
    }
  }
}
