/**
 * A server's view of the ensemble's membership: the active configuration, and the next one while a
 * reconfiguration is in flight (`QuorumPeer.quorumVerifier` and `lastSeenQuorumVerifier`). Every
 * change is saved before anything that the server writes afterwards. Without `reconfigEnabled`,
 * nothing ever changes.
 *
 * Invariants:
 * - The active configuration is committed, and its version only grows.
 * - A server saves the next configuration before it logs the transaction that proposes it. Whoever
 *   can win an election with that transaction therefore knows that it needs both quorums.
 */

import { hasSameMembers } from '../config/configText.ts';
import { QuorumMaj } from '../config/quorumMaj.ts';
import { QuorumOracleMaj } from '../config/quorumOracleMaj.ts';
import type { QuorumVerifier } from '../config/quorumVerifier.ts';
import type { ConfigView } from '../ports/probe.ts';
import type { ConfigStore } from '../storage/configStore.ts';
import { counterOf, zxid as asZxid } from '../wire/ids.ts';
import type { RoleScope } from './roleScope.ts';

export interface DynamicConfigOptions {
  /** From the server's static configuration. */
  readonly initial: QuorumVerifier;
  /** Null without `reconfigEnabled`. */
  readonly store: ConfigStore | null;
  readonly scope: RoleScope;
  /** Called when the active configuration has different members, roles or addresses than before. */
  readonly membersChanged: (previous: QuorumVerifier) => void;
  /** Called when the active or the next configuration has changed, except by `load`. */
  readonly changed?: () => void;
}

export class DynamicConfig {
  readonly #options: DynamicConfigOptions;
  #active: QuorumVerifier;
  #next: QuorumVerifier | null = null;

  constructor(options: DynamicConfigOptions) {
    this.#options = options;
    this.#active = options.initial;
  }

  get isEnabled(): boolean {
    return this.#options.store !== null;
  }

  get active(): QuorumVerifier {
    return this.#active;
  }

  /** Always newer than {@link active}. */
  get next(): QuorumVerifier | null {
    return this.#next;
  }

  /** Reads what an earlier run saved. `loaded` may be called synchronously. */
  load(loaded: () => void): void {
    const { store, scope } = this.#options;
    if (store === null) return loaded();
    store.load(
      scope.diskCallback((stored) => {
        if (stored !== null) {
          const isNewer = stored.active.version > this.#active.version;
          this.#set(isNewer ? stored.active : this.#active, stored.next);
        }
        if (isReconfigured(this.#active) || this.#hasNextMembers) this.#emit();
        loaded();
      }),
    );
  }

  /** Records a proposed configuration. An old one, as in the history of a DIFF, is ignored. */
  propose(config: QuorumVerifier): void {
    if (config.version > this.#active.version) this.#change(this.#active, config);
  }

  /**
   * Adopts the newest configuration that a leader knows, from its NEWLEADER. This discards a next
   * configuration that the leader's history does not contain.
   */
  adoptFromLeader(config: QuorumVerifier): void {
    this.#change(this.#active, config);
  }

  /** Activates a committed configuration. Returns false if it is not newer than the active one. */
  activate(config: QuorumVerifier): boolean {
    if (!this.isEnabled || config.version <= this.#active.version) return false;
    this.#change(config, this.#next);
    return true;
  }

  get #hasNextMembers(): boolean {
    return this.#next !== null && isReconfigured(this.#next);
  }

  #change(active: QuorumVerifier, next: QuorumVerifier | null): void {
    const { store, scope } = this.#options;
    const nextVersion = next !== null && next.version > active.version ? next.version : undefined;
    if (store === null || (active === this.#active && nextVersion === this.#next?.version)) return;
    const wasVisible = this.#hasNextMembers || !hasSameMembers(active, this.#active);
    this.#set(active, next);
    store.save(
      { active: this.#active, next: this.#next },
      scope.diskCallback(() => {}),
    );
    this.#options.changed?.();
    if (wasVisible || this.#hasNextMembers || isReconfigured(active)) this.#emit();
  }

  #set(active: QuorumVerifier, next: QuorumVerifier | null): void {
    const previous = this.#active;
    this.#active = active === previous ? previous : this.#withOracle(active);
    this.#next = next !== null && next.version > active.version ? this.#withOracle(next) : null;
    if (!hasSameMembers(previous, active)) this.#options.membersChanged(previous);
  }

  #withOracle(config: QuorumVerifier): QuorumVerifier {
    const { initial } = this.#options;
    const needsOracle = config instanceof QuorumMaj && !(config instanceof QuorumOracleMaj);
    return initial instanceof QuorumOracleMaj && needsOracle ? initial.forMembers(config) : config;
  }

  #emit(): void {
    const { probe } = this.#options.scope.world;
    if (!probe.watches('peer')) return;
    const next = this.#next === null ? null : viewOf(this.#next);
    probe.emit({ topic: 'peer', type: 'membership', active: viewOf(this.#active), next });
  }
}

/**
 * Whether a `reconfig` request created this configuration. The initial one has version 0 until the
 * first leader gives it the version (epoch, 0), which changes no member (ZOOKEEPER-1783).
 */
export const isReconfigured = ({ version }: Pick<QuorumVerifier, 'version'>): boolean =>
  counterOf(asZxid(version)) !== 0n;

const viewOf = (config: QuorumVerifier): ConfigView => ({
  version: asZxid(config.version),
  voters: [...config.votingMembers.keys()],
  observers: [...config.observingMembers.keys()],
  text: config.toString(),
});
