/**
 * Records the last transaction before each epoch, from the servers' reports. That transaction is
 * the same in every log, and never changes. So one server's report also fills in the other servers'
 * logs, and the logs at earlier times. Pure.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import { type Epoch, epochOf, type Zxid } from '../../../core/wire/ids.ts';
import { isTxnZxid } from './logRuns.ts';

const MAX_EPOCH_COUNT = 256;

/** `epoch` started after the transaction `after`. Any later transaction of an earlier epoch is lost. */
export interface EpochStart {
  readonly epoch: Epoch;
  readonly after: Zxid;
}

export class EpochStarts {
  readonly #lastBefore = new Map<Epoch, Zxid>();

  /** Whether any server has reported the outline of its log. False outside a room, and in a room's film. */
  hasReports = false;

  get all(): readonly EpochStart[] {
    return [...this.#lastBefore].map(([epoch, after]) => ({ epoch, after }));
  }

  lastBefore(epoch: Epoch): Zxid | undefined {
    return this.#lastBefore.get(epoch);
  }

  read({ event }: ProbeRecord): void {
    if (event.type !== 'seat' || event.seat?.outline === undefined) return;
    this.hasReports = true;
    const { ranges, committedZxid } = event.seat.outline;
    for (const [index, { last }] of ranges.entries()) {
      // If the newest epoch has no transactions, it has no range. Use the committed zxid then: a
      // server that served in that epoch reports the epoch's start as committed.
      const next = ranges[index + 1]?.first ?? committedZxid;
      if (next !== undefined && isTxnZxid(last) && epochOf(next) > epochOf(last))
        this.#lastBefore.set(epochOf(next), last);
    }
    for (const old of [...this.#lastBefore.keys()].slice(0, -MAX_EPOCH_COUNT))
      this.#lastBefore.delete(old);
  }
}
