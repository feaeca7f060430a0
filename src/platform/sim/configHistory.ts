/**
 * The configurations of a run as {@link Invariants} sees them: the chain of those that were committed, and what each
 * server currently believes. It says which quorums a step of the protocol needs.
 */

import { hasSameMembers, parseQuorumVerifier } from '../../core/config/configText.ts';
import type { QuorumVerifier } from '../../core/config/quorumVerifier.ts';
import type { ConfigView } from '../../core/ports/probe.ts';
import { counterOf, type Sid, type Zxid, zxid, zxidToString } from '../../core/wire/ids.ts';
import type { InvariantChecks } from './invariantChecks.ts';
import type { Machine } from './simWorld.ts';

interface Belief {
  /** The process that reported it. A restarted server reports what it has read from its disk. */
  readonly process: Machine['world'];
  readonly active: QuorumVerifier;
  readonly next: QuorumVerifier | null;
}

interface CommittedConfig {
  /** It decides the transactions after this zxid. */
  readonly since: Zxid;
  readonly config: QuorumVerifier;
}

export class ConfigHistory {
  readonly #checks: InvariantChecks;
  #initial: QuorumVerifier;
  readonly #chain: CommittedConfig[] = [];
  readonly #beliefs = new Map<Sid, Belief>();

  constructor(checks: InvariantChecks, initial: QuorumVerifier) {
    this.#checks = checks;
    this.#initial = initial;
  }

  /** The last committed configuration. */
  get current(): QuorumVerifier {
    return this.#chain.at(-1)?.config ?? this.#initial;
  }

  /** All servers were stopped and given this configuration by hand. */
  restartWith(config: QuorumVerifier): void {
    this.#initial = config;
    this.#chain.length = 0;
  }

  /** Whether the server believes that it votes. */
  isVoter(machine: Machine): boolean {
    return this.#beliefOf(machine).active.votingMembers.has(machine.sid);
  }

  /** The configurations in which a prospective leader needs a quorum. */
  neededToLead(machine: Machine): readonly QuorumVerifier[] {
    const { active, next } = this.#beliefOf(machine);
    return next === null ? [active] : [active, next];
  }

  /** Joint quorums: a reconfiguration is on the disks of a quorum of both the old and the new voters. */
  neededToCommit(leader: Machine, transaction: Zxid): readonly QuorumVerifier[] {
    const active =
      this.#chain.findLast(({ since }) => since < transaction)?.config ?? this.#initial;
    const { next } = this.#beliefOf(leader);
    return next?.version === transaction ? [active, next] : [active];
  }

  /** Only committed configurations: a server activates nothing that a leader has not committed. */
  reported(machine: Machine, active: ConfigView, next: ConfigView | null): void {
    const belief = {
      process: machine.world,
      active: parseQuorumVerifier(active.text),
      next: next === null ? null : parseQuorumVerifier(next.text),
    };
    this.#beliefs.set(machine.sid, belief);
    this.#checks.that(
      // A joining server starts with its own list, which has version 0.
      active.version === 0n ||
        this.#isCommitted(belief.active) ||
        (counterOf(active.version) === 0n && hasSameMembers(belief.active, this.#initial)),
      () =>
        `${machine.sid} activates configuration ${zxidToString(active.version)}, which was never committed`,
    );
  }

  transactionCommitted(leader: Machine, transaction: Zxid): void {
    if (this.#beliefOf(leader).next?.version === transaction)
      this.nextCommitted(leader, transaction);
  }

  /**
   * Commits the leader's next configuration, if it has one.
   * One chain of configurations: each replaces the one that was committed last.
   */
  nextCommitted(leader: Machine, since: Zxid): void {
    const { active, next } = this.#beliefOf(leader);
    if (next === null || this.#isCommitted(next)) return;
    this.#checks.that(
      hasSameMembers(active, this.current),
      () =>
        `${leader.sid} replaces configuration ${zxidToString(zxid(active.version))}, ` +
        `but the last committed one is ${zxidToString(zxid(this.current.version))}`,
    );
    this.#chain.push({ since, config: next });
  }

  #isCommitted(config: QuorumVerifier): boolean {
    return this.#chain.some((one) => one.config.toString() === config.toString());
  }

  #beliefOf({ sid, world }: Machine): Pick<Belief, 'active' | 'next'> {
    const belief = this.#beliefs.get(sid);
    return belief?.process === world ? belief : { active: this.#initial, next: null };
  }
}
