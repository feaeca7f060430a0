/**
 * Keeps two tabs from running the same server. A tab claims a sid, every other tab checks the claim against its own
 * knowledge, and the claim succeeds if none objects. Which disk may vote does not depend on this; see `Grants`.
 */

import type { Binding } from './bindings.ts';
import { isOlderBuild, LEGACY_HISTORY } from './history.ts';
import {
  type Claim,
  type DenyReason,
  type RoomMessage,
  type TabId,
} from '../signalling/messages.ts';
import type { Roster, RosterEntry } from './roster.ts';
import type { VotingRight } from '../invites/votingRight.ts';

/** Time for the other tabs to object. Frozen tabs never answer, so silence counts as agreement. */
const VERDICT_TIMEOUT_MS = 700;
/** How long a tab without a disk waits for other tabs, which may be loading too and about to claim the same seat. */
export const NEWCOMER_WAIT_MS = 4_000;

export interface Verdict {
  readonly denied: DenyReason | null;
  /** The disk that the responding tab's browser has bound to the sid. */
  readonly bound: Binding | null;
}

export class Claims {
  readonly #roster: Roster;
  readonly #right: VotingRight;
  readonly #send: (to: TabId, message: RoomMessage) => void;
  #count = 0;
  /** Our pending claim, to which other tabs can still object. */
  #own: { readonly claim: Claim; readonly verdicts: Map<TabId, Verdict> } | null = null;

  constructor(roster: Roster, right: VotingRight, send: (to: TabId, message: RoomMessage) => void) {
    this.#roster = roster;
    this.#right = right;
    this.#send = send;
  }

  /** Asks the tabs of our history. Returns the first denial, and the newest disk that any of them knows for the sid. */
  async ask(request: Omit<Claim, 'number'>): Promise<Verdict> {
    const { members, tab: ownTab } = this.#roster;
    const proof = this.#right.proofFor(ownTab, { kind: 'claiming', ...request });
    const claim = { ...request, number: ++this.#count, proof, canReconfigure: true };
    const verdicts = new Map<TabId, Verdict>();
    this.#own = { claim, verdicts };
    const asked = [...members.values()].filter(({ isForeign }) => !isForeign);
    for (const { tab } of asked) this.#send(tab, { type: 'claim', claim });
    const denial = (): DenyReason | null =>
      [...verdicts.values()].find(({ denied }) => denied !== null)?.denied ?? null;
    await this.#roster.when(
      () => denial() !== null || asked.every(({ tab }) => verdicts.has(tab) || !members.has(tab)),
      claim.fresh ? NEWCOMER_WAIT_MS : VERDICT_TIMEOUT_MS,
    );
    this.#own = null;
    const [newest = null] = [...verdicts.values()]
      .flatMap(({ bound }) => bound ?? [])
      .sort((one, other) => other.generation - one.generation);
    return { denied: denial(), bound: newest };
  }

  verdictReceived(from: TabId, number: number, verdict: Verdict): void {
    if (this.#own?.claim.number !== number) return;
    const { verdicts } = this.#own;
    if ((verdicts.get(from)?.denied ?? null) === null) verdicts.set(from, verdict);
    this.#roster.wake();
  }

  /** Answers another tab's claim. Returns whether it concerns our history and we have no objection. */
  answer(from: TabId, claim: Claim): boolean {
    const { number, sid } = claim;
    if (this.#roster.members.get(from)?.isForeign === true) {
      this.#send(from, { type: 'verdict', number, denied: null, bound: null });
      return false;
    }
    const bound = this.#roster.ledger.bindings[sid] ?? null;
    const denied = this.#findObjection(from, claim, bound);
    if (denied === null && this.#own?.claim.sid === sid) {
      // The rival claim wins, so abandon ours, even if we never sent it to that tab.
      this.verdictReceived(from, this.#own.claim.number, { denied: 'claimed', bound: null });
    }
    this.#send(from, { type: 'verdict', number, denied, bound });
    return denied === null;
  }

  #findObjection(from: TabId, claim: Claim, bound: Binding | null): DenyReason | null {
    const { tab, seat, voters, ledger } = this.#roster;
    const isOwner = bound?.diskId === claim.diskId;
    // Older builds understand this reason, and give up on all seats.
    if (voters.isDynamic && claim.canReconfigure !== true) return 'servers';
    if (!this.#right.allows(from, { kind: 'claiming', ...claim }, claim.proof, voters.sids))
      return 'rights';
    if (ledger.history !== null && ledger.record.door?.isClosed === true && !isOwner)
      return 'closed';
    if (
      seat.kind !== 'none' &&
      seat.sid === claim.sid &&
      !(isOwner && seat.diskId !== claim.diskId)
    ) {
      if (this.#own === null) return 'held';
      if (comesFirst(this.#own.claim.fresh, tab, claim.fresh, from)) return 'claimed';
    }
    const occupant = this.#roster.occupantOf(claim.sid, from);
    if (occupant !== null && !mayReplace(occupant, claim, isOwner)) return 'held';
    if (isOwner) return null;
    return (bound !== null && !claim.takeover) || this.#cannotWait(from, claim) ? 'bound' : null;
  }

  /** An older build would start its server without a grant, so it gets no seat unless one will follow. */
  #cannotWait(from: TabId, { sid, fresh }: Claim): boolean {
    const { members, ledger, grants, hasSeat } = this.#roster;
    const state = members.get(from)?.state;
    if (state === undefined || !isOlderBuild(state) || !fresh || !hasSeat) return false;
    return ledger.history?.id !== LEGACY_HISTORY && grants.isNeeded(sid) && !grants.isPossible(sid);
  }
}

/** Breaks a tie between two claims to one sid. A tab with an existing disk wins; otherwise the smaller tab id wins. */
function comesFirst(fresh: boolean, tab: TabId, otherFresh: boolean, other: TabId): boolean {
  return fresh === otherFresh ? tab < other : !fresh;
}

/**
 * Whether the claimer may replace the occupant. If both have the same disk they are in the same browser, and the
 * occupant counts as gone if it is silent or the claimer holds the lock. If the occupant is still claiming the seat,
 * the two tabs resolve the conflict themselves.
 */
function mayReplace(
  { state: { seat }, silent }: RosterEntry,
  claim: Claim,
  isOwner: boolean,
): boolean {
  if (seat.kind !== 'holding') return true;
  if (seat.diskId === claim.diskId) return claim.locked || silent;
  return isOwner || (claim.takeover && silent);
}
