/** The part of {@link Invariants} that is checked after each change to a disk. It reads only durable bytes. */

import { type Sid, type Zxid, counterOf, zxid, zxidToString } from '../../core/wire/ids.ts';
import type { ConfigHistory } from './configHistory.ts';
import type { Fingerprint } from './diskHistory.ts';
import type { InvariantChecks } from './invariantChecks.ts';
import type { ProposedHistory } from './proposedHistory.ts';
import { isQuorum } from './quorums.ts';
import type { DurableChange } from './simDisk.ts';
import type { WatchedServer } from './watchedServer.ts';

/** The minimum of `autopurge.snapRetainCount`. */
const MIN_SNAPSHOTS_COUNT = 3;

export class DiskInvariants {
  readonly #checks: InvariantChecks;
  readonly #configs: ConfigHistory;
  readonly #history: ProposedHistory;
  readonly #servers: ReadonlyMap<Sid, WatchedServer>;
  /** Every transaction ever logged, on any server. */
  readonly #logged = new Map<Zxid, Fingerprint>();

  /** `servers` is a live view and includes servers added later. */
  constructor(
    checks: InvariantChecks,
    configs: ConfigHistory,
    history: ProposedHistory,
    servers: ReadonlyMap<Sid, WatchedServer>,
  ) {
    this.#checks = checks;
    this.#configs = configs;
    this.#history = history;
    this.#servers = servers;
  }

  /** CommittedLogDurability: every committed transaction is on the disks of a quorum right now. */
  checkCommittedDurable(): void {
    for (const committed of this.#history.committed) {
      const holders = this.#sidsOf(({ history }) => history.holds(committed));
      this.#checks.that(
        isQuorum(this.#configs.current, holders),
        () =>
          `committed ${zxidToString(committed)} is only on the disks of [${holders.join(', ')}]`,
      );
    }
  }

  /**
   * Whether all disks have every committed transaction and the same epochs, so that the membership can change safely.
   */
  get allInStep(): boolean {
    const epochs = new Set(
      [...this.#servers.values()].flatMap(({ history }) => [
        history.acceptedEpoch,
        history.currentEpoch,
      ]),
    );
    const holdsAll = ({ history }: WatchedServer): boolean =>
      this.#history.committed.every((committed) => history.holds(committed));
    return epochs.size === 1 && [...this.#servers.values()].every(holdsAll);
  }

  changed(server: WatchedServer, change: DurableChange): void {
    const { sid } = server.machine;
    for (const { zxid: found, fingerprint } of server.history.update(change)) {
      // PrefixConsistency and CommitConsistency: no two disks ever hold different bytes at one zxid.
      const known = this.#logged.get(found);
      this.#checks.that(
        known === undefined || known === fingerprint,
        () => `${sid} and another server have different bytes at ${zxidToString(found)}`,
      );
      if (known !== fingerprint) this.#logged.set(found, fingerprint);
      // Integrity: everything on a disk was proposed.
      this.#checks.that(
        this.#history.wasProposed(found),
        () => `${sid} has ${zxidToString(found)} on disk, which no leader has proposed`,
      );
    }
    if (change.kind === 'flushed') return;
    if (change.kind === 'crashed') this.#checkAcknowledgedSurvives(server);
    this.#checkLastCommittedSurvives(server);
    this.#checkEpochs(server);
  }

  /**
   * Purge retention: at least three complete snapshots remain, as does every log with transactions after the oldest
   * one.
   */
  purged({ machine, history }: WatchedServer, removed: readonly string[]): void {
    if (removed.length === 0) return;
    const { wholeSnapshots } = history;
    this.#checks.that(
      wholeSnapshots.length >= MIN_SNAPSHOTS_COUNT ||
        !removed.some((name) => name.startsWith('snapshot.')),
      () => `${machine.sid} has purged [${removed.join(', ')}] and is left with too few snapshots`,
    );
    const oldest = wholeSnapshots[0] ?? zxid(0n);
    const needed = removed.find((name) => (history.lastIn(name) ?? oldest) > oldest);
    this.#checks.that(
      needed === undefined,
      () =>
        `${machine.sid} has purged ${needed ?? ''}, which its snapshot of ${zxidToString(oldest)} needs`,
    );
  }

  /** CommittedLogDurability of one disk: an acknowledged transaction survives a crash. */
  #checkAcknowledgedSurvives({ machine, history, acknowledged }: WatchedServer): void {
    this.#checks.that(
      acknowledged === null || history.holds(acknowledged),
      () =>
        `${machine.sid} has lost ${zxidToString(acknowledged ?? zxid(0n))}, which it has acknowledged, in a crash`,
    );
  }

  /**
   * CommittedLogDurability after a crash, truncation or removal. Checking the last committed transaction is enough,
   * because a server that has it has all earlier ones.
   */
  #checkLastCommittedSurvives({ machine }: WatchedServer): void {
    const last = this.#history.committed.at(-1);
    if (last === undefined) return;
    const holders = this.#sidsOf(
      ({ history, lostUpTo }) => last <= lostUpTo || history.holds(last),
    );
    this.#checks.that(
      isQuorum(this.#configs.current, holders),
      () =>
        `committed ${zxidToString(last)} is only on the disks of [${holders.join(', ')}] after a change to the disk of ${machine.sid}`,
    );
  }

  /** Epochs: neither decreases, and `currentEpoch` never exceeds `acceptedEpoch`. */
  #checkEpochs(server: WatchedServer): void {
    const { sid } = server.machine;
    const { acceptedEpoch, currentEpoch } = server.history;
    this.#checks.that(
      (acceptedEpoch ?? -1n) >= (server.acceptedEpoch ?? -1n),
      () => `${sid}: acceptedEpoch goes back from ${server.acceptedEpoch} to ${acceptedEpoch}`,
    );
    this.#checks.that(
      (currentEpoch ?? -1n) >= (server.currentEpoch ?? -1n),
      () => `${sid}: currentEpoch goes back from ${server.currentEpoch} to ${currentEpoch}`,
    );
    if (currentEpoch !== null && acceptedEpoch !== null) {
      this.#checks.that(
        currentEpoch <= acceptedEpoch,
        () => `${sid}: currentEpoch ${currentEpoch} is above acceptedEpoch ${acceptedEpoch}`,
      );
    }
    if (currentEpoch !== null && currentEpoch !== server.currentEpoch)
      this.#checkHistoryBeforeEpoch(server);
    server.acceptedEpoch = acceptedEpoch;
    server.currentEpoch = currentEpoch;
  }

  /**
   * History before epoch: by writing `currentEpoch`, a server claims to have that leader's history, so the history must
   * be on disk. If the epoch has no transactions yet, its history is everything committed earlier.
   */
  #checkHistoryBeforeEpoch(server: WatchedServer): void {
    const target = server.syncTarget;
    server.syncTarget = null;
    if (target === null) return;
    // An observer needs no log, since nobody relies on its data.
    if (!this.#configs.isVoter(server.machine)) return;
    // The server may lead this epoch itself, in which case the sync target from an earlier leader is stale.
    if (target.epoch !== server.history.currentEpoch) return;
    const due =
      counterOf(target.zxid) === 0n ? this.#lastCommittedBefore(target.zxid) : target.zxid;
    this.#checks.that(
      due === undefined || server.history.holds(due),
      () =>
        `${server.machine.sid} writes currentEpoch ${target.epoch} without ${zxidToString(due ?? zxid(0n))} on disk`,
    );
  }

  #lastCommittedBefore(before: Zxid): Zxid | undefined {
    return this.#history.committed.findLast((committed) => committed < before);
  }

  #sidsOf(matches: (server: WatchedServer) => boolean): readonly Sid[] {
    return [...this.#servers.values()].filter(matches).map(({ machine }) => machine.sid);
  }
}
