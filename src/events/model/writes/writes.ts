/** The single source for what a write did and what its outcome was, based on the evidence up to one moment. Pure. */

import { type SessionId, type Zxid, zxid as toZxid } from '../../../core/wire/ids.ts';
import { findRun, isTxnZxid, type Runs } from './logRuns.ts';
import { isPageRefusal } from './pageWrites.ts';
import type { TxnEffect, TxnLabel, TxnLabels } from './txnLabels.ts';
import type { TxnLogs } from './txnLogs.ts';
import { type FateEvidence, findFate, type WriteFate } from './writeFate.ts';

export interface Write {
  readonly zxid: Zxid;
  /** Null if no event has revealed what the write does. */
  readonly label: TxnLabel | null;
  /** Null if the transaction writes no znode, or if no event has revealed which. */
  readonly effect: TxnEffect | null;
  readonly sessionId: SessionId | null;
  readonly fate: WriteFate;
  /**
   * True if the write is known never to have been committed: it is lost, and this page was
   * receiving its leader's events at the time. Without those events, a lost write may have been
   * committed and then lost with the disks.
   */
  readonly wasNeverCommitted: boolean;
}

export interface DroppedWrites {
  /**
   * Newest first, excluding session transactions and the page's own refusals. A write without a label may still be
   * either of those.
   */
  readonly writes: readonly Write[];
  /**
   * True if `writes` is complete and every write in it has a label, so that its length is an exact
   * count.
   */
  readonly isCounted: boolean;
}

/** Maximum number of lost writes to list. A leader that is cut off under load can lose thousands. */
const MAX_SEARCH_COUNT = 1_000;

export class Writes {
  readonly labels: TxnLabels;
  readonly #logs: TxnLogs;
  #knownEvidence: FateEvidence | null = null;

  constructor(labels: TxnLabels, logs: TxnLogs) {
    this.labels = labels;
    this.#logs = logs;
  }

  get #evidence(): FateEvidence {
    return (this.#knownEvidence ??= this.#logs.evidence);
  }

  /**
   * A cache key for the lost writes. It changes whenever another write may have been lost or rolled
   * back.
   */
  get lossKey(): string {
    const { starts, syncedEnds, logs } = this.#evidence;
    return [
      ...starts.map(({ after }) => after),
      ...syncedEnds.values(),
      ...logs.map(({ removed }) => removed.at(-1)?.last),
    ].join();
  }

  /** The write that had this zxid at `atMs`. An ensemble that has lost its disks uses the same zxids again. */
  writeAt(zxid: Zxid, atMs: number): Write {
    const { labels } = this;
    const label = labels.find(zxid, atMs);
    const fate = findFate(zxid, label, this.#evidence, atMs);
    return {
      zxid,
      label,
      sessionId: labels.findSession(zxid, atMs),
      fate,
      wasNeverCommitted: fate.kind === 'lost' && labels.hasProposal(zxid, atMs),
      // Computed on demand, because few views need the effect and it requires decoding a multi.
      get effect() {
        return labels.findEffect(zxid, atMs);
      },
    };
  }

  /**
   * Lists the lost writes at the end of a log whose last zxid was `last` at `atMs`. Writes in `removed` are listed
   * whatever their fate.
   */
  listDropped(last: Zxid, atMs: number, removed: Runs = []): DroppedWrites {
    const writes: Write[] = [];
    for (let zxid = last; isTxnZxid(zxid); zxid = toZxid(zxid - 1n)) {
      if (last - zxid >= MAX_SEARCH_COUNT) return { writes, isCounted: false };
      const write = this.writeAt(zxid, atMs);
      if (write.fate.kind !== 'lost' && findRun(removed, zxid) === undefined) break;
      if (!write.label?.session && !isPageRefusal(write.label)) writes.push(write);
    }
    return { writes, isCounted: writes.every(({ label }) => label !== null) };
  }
}
