/**
 * Proves to other tabs that this tab's invite link allows voting. The proof uses a secret that all voters share. A tab
 * without that secret cannot verify proofs, so it trusts the voters it meets. Pure.
 */

import { bytesToHex } from '@noble/hashes/utils.js';
import { deriveSecret } from './derive.ts';
import type { Seat, TabId } from '../signalling/messages.ts';
import { getRoomRight, type RoomLink, type RoomSecret, SECRET_BYTES } from './roomLink.ts';

export class VotingRight {
  /** Whether our own link allows voting. */
  readonly mayVote: boolean;
  readonly #secret: RoomSecret | null;
  readonly #servers: number;

  constructor(link: Pick<RoomLink, 'room' | 'servers' | 'secret'>) {
    this.#secret =
      getRoomRight(link) === 'unguarded' ? null : link.secret && votingSecret(link.secret);
    this.#servers = link.servers;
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
   * Whether that tab may have this seat. An initial voter's seat requires proof of the right to
   * vote; other seats do not.
   */
  allows(tab: TabId, seat: Seat, proof: string | undefined): boolean {
    if (seat.kind === 'none' || seat.sid > this.#servers) return true;
    return this.isProven(tab, seat, proof);
  }
}

/** Derives the voting secret from a control secret, or returns a voting secret unchanged. */
export const votingSecret = ({ right, seed }: RoomSecret): RoomSecret => ({
  right: 'vote',
  seed: right === 'vote' ? seed : deriveSecret(seed, 'vote', SECRET_BYTES),
});
