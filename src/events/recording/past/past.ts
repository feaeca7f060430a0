/**
 * Types and limits for a _past_: the earlier events of a room that a new tab copies from an older
 * tab, the _donor_. Pure.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Origin } from './witness.ts';

export const REPLAYABLE_TXN_COUNT = 50;
export const LISTED_TXN_COUNT = 500;
export const MAX_EVENT_COUNT = 6_000;
/** Maximum compressed size of a past. With Base64 encoding and message overhead, the total stays below 320 kB. */
export const MAX_PAST_BYTES = 228_000;
export const MAX_PART_COUNT = 100;

export interface PastEvent extends Origin {
  readonly record: ProbeRecord;
  /** See `Entry.arrival`. Reading the events in this order produces the same rows as in the donor. */
  readonly arrival: number;
  /** The number of events from the same server that are missing just before this event. */
  readonly missedCount: number;
}

/** Describes how complete a past is. All times are on the donor's clock. */
export interface PastHeader {
  /** The voters at the first event. */
  readonly voters: readonly number[];
  /** Writes before this time cannot be replayed. Null if every write can be. */
  readonly thinnedUntilMs: number | null;
  /** Events before this time are only partly known. Null if the past reaches back to the room's start. */
  readonly joinMs: number | null;
  /** Older transactions were left out to keep within the limits. */
  readonly lacksOlderTxns: boolean;
}

export interface Past extends PastHeader {
  readonly events: readonly PastEvent[];
}

/**
 * A long computation that yields after each slice, so that it does not block the peer links, which share the page's
 * thread.
 */
export type Sliced<Result> = Generator<void, Result, void>;
