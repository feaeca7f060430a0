/** What a phone knows about the leader from its server's reports. Pure. */

import type { ServerReport } from '../../../room/membership/signalling/messages.ts';

export interface Leadership {
  readonly leader: number;
  /** NaN if the server's build reports none. */
  readonly epoch: number;
  /** Null if the leader was re-elected, or if another server may have led while the phone slept. */
  readonly formerLeader: number | null;
}

export function trackLeadership(
  known: Leadership | null,
  report: ServerReport | null | undefined,
): Leadership | null {
  // Ignore a server that is not serving. Until it has synchronized, it reports the new leader with
  // the old epoch.
  if (!report?.serving || report.leader === undefined) return known;
  const { leader } = report;
  const epoch = Number(`0x${report.epoch}`);
  if (leader === known?.leader && Object.is(epoch, known.epoch)) return known;
  const isSuccessor = known?.epoch === epoch - 1 && known.leader !== leader;
  return { leader, epoch, formerLeader: isSuccessor ? known.leader : null };
}
