/** The global history of a run as {@link Invariants} sees it: what leaders proposed and what was committed. */

import { countLeading } from '../../core/base/binarySearch.ts';
import { type Epoch, type Zxid, epochOf, zxid, zxidToString } from '../../core/wire/ids.ts';
import type { InvariantChecks } from './invariantChecks.ts';

export class ProposedHistory {
  readonly #checks: InvariantChecks;
  /** The last transaction proposed in each epoch. */
  readonly #lastProposed = new Map<Epoch, Zxid>();
  /** The bytes of every transaction that was ever on a disk. */
  readonly #transactions = new Map<Zxid, Uint8Array>();
  /** In commit order. */
  readonly #committed: Zxid[] = [];
  readonly #isCommitted = new Set<Zxid>();
  readonly #committedListeners: ((zxid: Zxid, transaction: Uint8Array) => void)[] = [];

  constructor(checks: InvariantChecks) {
    this.#checks = checks;
  }

  get committed(): readonly Zxid[] {
    return this.#committed;
  }

  isCommitted(of: Zxid): boolean {
    return this.#isCommitted.has(of);
  }

  firstCommittedAfter(after: Zxid): Zxid | undefined {
    return this.#committed[findIndexAfterZxid(this.#committed, after, (zxid) => zxid)];
  }

  wasProposed(of: Zxid): boolean {
    return (this.#lastProposed.get(epochOf(of)) ?? -1n) >= of;
  }

  /** Calls `listener` with each committed transaction, in order. Do not modify its bytes. */
  onCommitted(listener: (zxid: Zxid, transaction: Uint8Array) => void): void {
    this.#committedListeners.push(listener);
  }

  /** Records a transaction that appeared on a disk. */
  found(of: Zxid, transaction: Uint8Array): void {
    if (!this.#transactions.has(of)) this.#transactions.set(of, transaction.slice());
  }

  /** LocalPrimaryOrder: a leader proposes consecutive zxids. Returns whether this is the epoch's first proposal. */
  propose(proposed: Zxid, describe: () => string): boolean {
    const epoch = epochOf(proposed);
    const last = this.#lastProposed.get(epoch);
    this.#checks.that(
      last === undefined || proposed === last + 1n,
      () => `${describe()} after ${zxidToString(last ?? zxid(0n))}`,
    );
    this.#lastProposed.set(epoch, proposed);
    return last === undefined;
  }

  /** TotalOrder and GlobalPrimaryOrder: transactions are committed in ascending order, so lower epochs come first. */
  commit(committed: Zxid): void {
    // An old leader may count its last acknowledgements after its successor has already committed the transaction.
    if (this.#isCommitted.has(committed)) return;
    this.#isCommitted.add(committed);
    const last = this.#committed.at(-1);
    this.#checks.that(
      last === undefined || last < committed,
      () => `${zxidToString(committed)} is committed after ${zxidToString(last ?? zxid(0n))}`,
    );
    this.#committed.push(committed);
    const transaction = this.#transactions.get(committed);
    this.#checks.that(
      transaction !== undefined,
      () => `${zxidToString(committed)} is committed and was never on a disk`,
    );
    if (transaction === undefined) return;
    for (const listener of this.#committedListeners) listener(committed, transaction);
  }
}

/** Binary search: the index of the first item after `zxid` in an ascending list, or its length if there is none. */
export function findIndexAfterZxid<T>(
  items: readonly T[],
  zxid: Zxid,
  zxidOf: (item: T) => Zxid,
): number {
  return countLeading(items, (item) => zxidOf(item) <= zxid);
}
