/** Tells which events of a live room may be drawn up to a second late, together with the next ones. Pure. */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import { isHeartbeat, isRare } from '../../events/recording/index.ts';
import type { Timeline } from '../../events/model/index.ts';

/**
 * Whether drawing this event can be delayed. Add the record to the timeline before calling this.
 */
export function canWait(record: ProbeRecord, { seats, labels }: Timeline): boolean {
  const { event } = record;
  if (isHeartbeat(event) || event.type === 'pingCheck') return true;
  // The room draws the urgent parts of its reports at once, including the state of its links.
  if (event.type === 'seat' || (event.type === 'link' && event.state === 'connecting')) return true;
  // Another watch-only guest is only a dot in the diagram.
  if (seats.concernsSpectator({ record, atMs: Infinity })) return true;
  // An opened connection without a peer id can wait, because the packet that names the learner
  // follows.
  if (event.topic === 'connection') return event.type === 'opened' && (event.peer ?? 0n) < 0n;
  // Each guest's page opens a session, which the logs and Messages hide.
  const isOfWrite = (event.topic === 'txn' || event.topic === 'packet') && !isRare(event);
  return (
    isOfWrite &&
    labels.isSession(event.zxid) &&
    labels.find(event.zxid, record.timeMs)?.session === 'open'
  );
}
