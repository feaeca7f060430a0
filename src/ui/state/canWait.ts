/**
 * Decides which events of a live room need no redraw of their own. They may be drawn up to a second
 * late, together with later events. Pure.
 */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import { isHeartbeat, isRare } from '../../events/recording/index.ts';
import type { Timeline } from '../../events/model/index.ts';

/**
 * Whether drawing this event can be delayed. Add the record to the timeline before calling this.
 */
export function canWait(record: ProbeRecord, { labels }: Timeline): boolean {
  const { event } = record;
  if (isHeartbeat(event) || event.type === 'pingCheck') return true;
  // These can wait, because the page also gets the room's reports and draws their urgent parts at
  // once, including the state of links.
  if (event.type === 'seat' || (event.type === 'link' && event.state === 'connecting')) return true;

  // An opened connection without a peer id can wait, because the packet that names the learner
  // follows.
  if (event.topic === 'connection') return event.type === 'opened' && (event.peer ?? 0n) < 0n;
  // The opening of a session can wait. Each guest's page opens one, and the logs and the Messages
  // tab hide it.
  const isOfWrite = (event.topic === 'txn' || event.topic === 'packet') && !isRare(event);
  return (
    isOfWrite &&
    labels.isSession(event.zxid) &&
    labels.find(event.zxid, record.timeMs)?.session === 'open'
  );
}
