/** Marks inherited events: those that a tab has copied from an older tab. Pure. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';

export interface Origin {
  /**
   * The server whose tab originally recorded the event. For that period, this server's reports
   * decide which other servers were present.
   */
  readonly witness: number;
  /**
   * The milliseconds to add to the event's time to get the viewer's time. This offset is final, and is never estimated
   * again.
   */
  readonly offsetMs: number;
  /** How long the machines of the recording tabs have slept since the event. */
  readonly sleptMs: number;
}

export type MaybeInherited = ProbeRecord & { readonly origin?: Origin };

export const originOf = (record: MaybeInherited): Origin | undefined => record.origin;

export const witnessOf = (record: ProbeRecord, self: number): number =>
  originOf(record)?.witness ?? self;

/** Whether these are two copies of one event, such as this tab's and an inherited one. */
export const isSameEvent = (one: ProbeRecord, other: ProbeRecord | undefined): boolean =>
  one.timeMs === other?.timeMs && one.sequence === other.sequence && one.sid === other.sid;
