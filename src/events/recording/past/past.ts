/** The part of a room's timeline that a new tab inherits from an older one, the donor, and its limits. Pure. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Origin } from './witness.ts';

export const REPLAYABLE_TXN_COUNT = 50;
export const LISTED_TXN_COUNT = 500;
export const MAX_EVENT_COUNT = 6_000;
/** Compressed. In Base64 and with the messages around it, this stays below 320 kB. */
export const MAX_PAST_BYTES = 228_000;
export const MAX_PART_COUNT = 100;

export interface PastEvent extends Origin {
  readonly record: ProbeRecord;
  /** See `Entry.arrival`. Read in the same order, the events give the same rows as in the donor. */
  readonly arrival: number;
  /** The number of its server's events that are missing before it. */
  readonly missedCount: number;
}

/** Times are by the donor's clock. */
export interface PastHeader {
  /** The voters at the first event. */
  readonly voters: readonly number[];
  /** Earlier writes have no replay. Null if all have one. */
  readonly thinnedUntilMs: number | null;
  /** Only a part of the earlier events is known. Null if the past reaches back to the room's start. */
  readonly joinMs: number | null;
  /** Older transactions were left out to keep within the limits. */
  readonly lacksOlderTxns: boolean;
}

export interface Past extends PastHeader {
  readonly events: readonly PastEvent[];
}

/** Long work that yields after each slice, because the page's thread also carries the peer links. */
export type Sliced<Result> = Generator<void, Result, void>;
