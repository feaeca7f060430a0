/** Chooses the transactions that a history lists, and the one at which a log file opens. Moments count from 1. */

import { OpCode } from '../../core/wire/opCodes.ts';
import type { TreeVersions } from './treeVersions.ts';
import type { TxnIndex } from './txnIndex.ts';

/** Enough to fill a tall window. */
const NEARBY_COUNT = 40;

export class NearbyTxns {
  readonly #txns: TxnIndex;
  readonly #versions: TreeVersions;

  constructor(txns: TxnIndex, versions: TreeVersions) {
    this.#txns = txns;
    this.#versions = versions;
  }

  /** Oldest first. `moment` itself is never folded. */
  around(moment: number, foldsSessions: boolean): readonly number[] {
    const collect = (from: number, step: number): number[] => {
      const found: number[] = [];
      for (let at = from; at >= 1 && at <= this.#txns.length; at += step) {
        if (at === moment || !foldsSessions || !this.#isQuietSession(at)) found.push(at);
        if (found.length === NEARBY_COUNT) break;
      }
      return found;
    };
    const later = collect(moment + 1, 1);
    const earlier = collect(moment, -1).slice(
      0,
      Math.max(NEARBY_COUNT / 2, NEARBY_COUNT - later.length),
    );
    return [...earlier.reverse(), ...later].slice(0, NEARBY_COUNT);
  }

  /** For a file with only sessions, its last transaction. Null if the history has nothing of that file. */
  findNewestWrite(file: string): number | null {
    let last: number | null = null;
    for (let moment = this.#txns.length; moment >= 1; moment--) {
      if (this.#txns.fileAt(moment - 1) !== file) continue;
      if (this.#hasChanges(moment)) return moment;
      last ??= moment;
    }
    return last;
  }

  /** Reads only the type, because a search can pass a whole log of sessions. */
  #isQuietSession(moment: number): boolean {
    const type = this.#txns.typeAt(moment - 1);
    return (
      type === OpCode.createSession || (type === OpCode.closeSession && !this.#hasChanges(moment))
    );
  }

  #hasChanges(moment: number): boolean {
    return this.#versions.changedAfter(moment - 1).length > 0;
  }
}
