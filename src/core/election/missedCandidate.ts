/**
 * Remembers a better candidate whose vote arrived after this server had ended its election, so that the next election
 * waits for it. Otherwise each new round would void the votes for that candidate. See `shortcuts.ts`.
 */

import type { Notification } from '../wire/electionMessages.ts';
import type { Sid } from '../wire/ids.ts';
import type { Electorate } from './electorate.ts';
import { proposalFromNotification, type LeaderProposal, type Vote } from './vote.ts';

export class MissedCandidate {
  readonly #electorate: Electorate;
  /** The result of the last election, unless this server joined an existing leader. */
  #elected: Vote | null = null;
  #missed: LeaderProposal | null = null;

  constructor(electorate: Electorate) {
    this.#electorate = electorate;
  }

  /** That election has had its wait. If the candidate is late again, {@link heard} finds it again. */
  decided(elected: Vote | null): void {
    this.#elected = elected;
    this.#missed = null;
  }

  /** `current` is the server's current vote, which has a later epoch once the elected leader has succeeded. */
  heard(notification: Notification, current: Vote | null): void {
    const elected = this.#elected;
    if (elected === null || current?.peerEpoch !== elected.peerEpoch) return;
    if (notification.electionEpoch !== elected.electionEpoch) return;
    const proposal = proposalFromNotification(notification);
    const beats = (other: LeaderProposal): boolean => this.#electorate.beats(proposal, other);
    if (beats(elected) && beats(this.#missed ?? elected)) this.#missed = proposal;
  }

  /** The missed candidate, if it is better than `proposal`. */
  betterThan(proposal: LeaderProposal): Sid | null {
    const missed = this.#missed;
    return missed !== null && this.#electorate.beats(missed, proposal) ? missed.id : null;
  }
}
