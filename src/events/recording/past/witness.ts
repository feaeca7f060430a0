/** Marks the events that a tab has taken over from an older one. Pure. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';

export interface Origin {
  /** The server whose tab recorded that period. Its view of who was present counts there. */
  readonly witness: number;
  /** Converts the event's time to the viewer's clock. It is never estimated again. */
  readonly offsetMs: number;
  /** How long the witnesses' machines have slept since. */
  readonly sleptMs: number;
}

export type MaybeInherited = ProbeRecord & { readonly origin?: Origin };

export const originOf = (record: MaybeInherited): Origin | undefined => record.origin;

export const witnessOf = (record: ProbeRecord, self: number): number =>
  originOf(record)?.witness ?? self;

/** Whether these are two copies of one event, such as this tab's and an inherited one. */
export const isSameEvent = (one: ProbeRecord, other: ProbeRecord | undefined): boolean =>
  one.timeMs === other?.timeMs && one.sequence === other.sequence && one.sid === other.sid;
