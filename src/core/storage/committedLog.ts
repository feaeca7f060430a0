/**
 * An in-memory window of recently applied transactions, used to sync a learner that is only
 * slightly behind.
 */

import { assert } from '../base/assert.ts';
import { Queue } from '../base/queue.ts';
import { zxid as asZxid, zxidToString, type Zxid } from '../wire/ids.ts';
import { follows } from './zxidOrder.ts';

/** A committed transaction as it was proposed and logged. */
export interface CommittedProposal {
  readonly zxid: Zxid;
  readonly bytes: Uint8Array;
}

/** Smallest `commitLogCount` that ZooKeeper accepts. */
const MIN_COMMIT_LOG_COUNT = 500;

const NO_ZXID = asZxid(0n);

export class CommittedLog {
  readonly #limitCount: number;
  readonly #initialCounter: bigint | null;
  readonly #proposals = new Queue<CommittedProposal>();

  constructor(commitLogCount: number, initialCounter: bigint | null) {
    this.#limitCount = Math.max(commitLogCount, MIN_COMMIT_LOG_COUNT);
    this.#initialCounter = initialCounter;
  }

  /** Holds up to one proposal more than the limit, because ZooKeeper also evicts before it adds. */
  add(zxid: Zxid, bytes: Uint8Array): void {
    const last = this.#last;
    if (last !== undefined && !follows(last.zxid, zxid, this.#initialCounter)) {
      assert(
        false,
        `${zxidToString(zxid)} cannot follow ${zxidToString(this.max)} in the committed log`,
      );
    }
    if (this.#proposals.length > this.#limitCount) this.#proposals.shift();
    this.#proposals.push({ zxid, bytes });
  }

  /** A copy of the list, oldest first. */
  entries(): readonly CommittedProposal[] {
    return [...this.#proposals];
  }

  /** The oldest zxid; 0 if the log is empty. */
  get min(): Zxid {
    return this.#proposals.peek()?.zxid ?? NO_ZXID;
  }

  get max(): Zxid {
    return this.#last?.zxid ?? NO_ZXID;
  }

  get #last(): CommittedProposal | undefined {
    return this.#proposals.at(this.#proposals.length - 1);
  }
}
