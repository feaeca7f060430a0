/**
 * Majority quorums with an oracle for two-voter ensembles (`QuorumOracleMaj`). When one voter is
 * down, the external oracle can authorize the other to continue alone. Quorums are guaranteed to
 * intersect only if the oracle never authorizes both.
 */

import type { RuleSwitches } from '../base/ruleSwitches.ts';
import type { Sid } from '../wire/ids.ts';
import { QuorumMaj } from './quorumMaj.ts';

/** One server's view of the tiebreaker. */
export interface Oracle {
  /** Whether this server may continue alone at this moment. */
  grants(): boolean;
}

/** The oracle is not consulted in ensembles with more voters than this. */
const ORACLE_VOTER_COUNT = 2;

export class QuorumOracleMaj extends QuorumMaj {
  readonly #oracle: Oracle;
  #needOracle = true;

  constructor(members: QuorumMaj, oracle: Oracle) {
    super(members.allMembers.values(), members.version);
    this.#oracle = oracle;
  }

  /** The same oracle for another configuration. */
  forMembers(members: QuorumMaj): QuorumOracleMaj {
    return new QuorumOracleMaj(members, this.#oracle);
  }

  /** True if no other voter is known to follow, so the oracle decides. */
  get needOracle(): boolean {
    return this.#needOracle;
  }

  askOracle(): boolean {
    return this.#oracle.grants();
  }

  /** Call when the leader's number of followers changes. */
  updateNeedOracle(followerCount: number): void {
    this.#needOracle = followerCount === 0 && this.votingMembers.size === ORACLE_VOTER_COUNT;
  }

  override containsQuorum(acks: ReadonlySet<Sid>, switches?: RuleSwitches): boolean {
    if (super.containsQuorum(acks, switches)) return true;
    if (this.votingMembers.size > ORACLE_VOTER_COUNT || !this.#needOracle) return false;
    return [...acks].some((sid) => this.votingMembers.has(sid)) && this.askOracle();
  }
}
