/** The one source of what a write did and what became of it, by the evidence up to one moment. Pure. */

import { type SessionId, type Zxid, zxid as toZxid } from '../../../core/wire/ids.ts';
import { findRun, isTxnZxid, type Runs } from './logRuns.ts';
import { isPageRefusal } from './pageWrites.ts';
import type { TxnEffect, TxnLabel, TxnLabels } from './txnLabels.ts';
import type { TxnLogs } from './txnLogs.ts';
import { type FateEvidence, findFate, type WriteFate } from './writeFate.ts';

export interface Write {
  readonly zxid: Zxid;
  /** Null if no event has revealed it. */
  readonly label: TxnLabel | null;
  /** Null if it writes no znode, or no event has revealed one. */
  readonly effect: TxnEffect | null;
  readonly sessionId: SessionId | null;
  readonly fate: WriteFate;
  /** It is lost, and this page heard its leader then. Without that, it may have been committed and then lost with the disks. */
  readonly wasNeverCommitted: boolean;
}

export interface DroppedWrites {
  /** Newest first, without sessions and the page's own refusals. One without a label may be any of these. */
  readonly writes: readonly Write[];
  /** False if there may be more, or some have no label. */
  readonly isCounted: boolean;
}

/** A leader that is cut off under load can lose thousands of writes. */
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

  /** Changes whenever another write may count as lost or rolled back. */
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
      // Few views need it, and a multi must be decoded for it.
      get effect() {
        return labels.findEffect(zxid, atMs);
      },
    };
  }

  /** The lost writes at the end of a log that ended with `last` at `atMs`. Those in `removed` count whatever their fate. */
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
