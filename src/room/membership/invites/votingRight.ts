/**
 * Proves to other tabs that this tab's invite link allows voting. The proof uses a secret that all voters share. A tab
 * without that secret cannot verify proofs, so it trusts the voters it meets. Pure.
 */

import { bytesToHex } from '@noble/hashes/utils.js';
import { deriveSecret } from './derive.ts';
import type { Seat, TabId, LinkSignal } from '../signalling/messages.ts';
import { getRoomRight, type RoomLink, type RoomSecret, SECRET_BYTES } from './roomLink.ts';

export class VotingRight {
  /** Whether our own link allows voting. */
  readonly mayVote: boolean;
  readonly #secret: RoomSecret | null;

  constructor(link: Pick<RoomLink, 'room' | 'secret'>) {
    this.#secret =
      getRoomRight(link) === 'unguarded' ? null : link.secret && votingSecret(link.secret);

    this.mayVote = getRoomRight(link) !== 'watch';
  }

  /** Returns the proof that `tab` may vote in that seat. Undefined if we have no voting secret. */
  proofFor(tab: TabId, seat: Seat): string | undefined {
    if (this.#secret === null || seat.kind === 'none') return undefined;
    return bytesToHex(
      deriveSecret(this.#secret.seed, `seat ${seat.sid} ${seat.diskId} ${tab}`, SECRET_BYTES),
    );
  }

  /** Whether that tab may vote, as far as we can tell. */
  isProven(tab: TabId, seat: Seat, proof: string | undefined): boolean {
    const expected = this.proofFor(tab, seat);
    return expected === undefined || expected === proof;
  }

  /**
   * Proves that a signal for the peer link between two servers comes from a member with `vote`. Undefined if we have no
   * voting secret.
   *
   * Anyone with the room key can copy a proof from {@link proofFor}. This one is useless to a copier, because it covers the
   * signal: a WebRTC offer or answer names the certificate of its end, and DTLS then challenges that end for the private
   * key. A challenge over the link itself would be weaker, since a tab in the middle could pass it on to a real voter.
   */
  proveSignal(from: TabId, to: TabId, signal: LinkSignal): string | undefined {
    if (this.#secret === null) return undefined;
    const text = JSON.stringify(signal, Object.keys(signal).sort());
    return bytesToHex(
      deriveSecret(this.#secret.seed, `signal ${from} ${to} ${text}`, SECRET_BYTES),
    );
  }

  /**
   * Replaces the room key on a relayed link between two servers. Each end of such a link sends fresh random bytes, and the
   * other must answer under a key that is derived from them and from this one.
   */
  get relayKey(): Uint8Array | undefined {
    return this.#secret === null
      ? undefined
      : deriveSecret(this.#secret.seed, 'relay', SECRET_BYTES);
  }
}

/** Derives the voting secret from a control secret, or returns a voting secret unchanged. */
export const votingSecret = ({ right, seed }: RoomSecret): RoomSecret => ({
  right: 'vote',
  seed: right === 'vote' ? seed : deriveSecret(seed, 'vote', SECRET_BYTES),
});
