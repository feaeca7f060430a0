/**
 * Merges the events of several servers into one order in which every cause comes before its effect. Clock times that
 * contradict this order are corrected. Pure.
 *
 * Invariants:
 * - Entries of one source keep their order. If a server logs a proposal and then acknowledges it, the ACK comes second
 *   whatever the two timestamps say.
 * - A message is received after it was sent. If the clocks say that a vote was sent at 100 ms and received at 98 ms,
 *   the receive event moves to just after 100 ms.
 * - `atMs` is strictly increasing, and `atMs >= clockMs`. Two events at 100 ms get 100 and 100.001, so a time
 *   identifies at most one entry.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Explanation } from './explainer.ts';
import type { TimelineRow } from './rows.ts';

/** An event and its position on the timeline. */
export interface Entry {
  readonly record: ProbeRecord;
  /** Increases in the order in which the timeline got the events. */
  readonly arrival: number;
  /** Events with the same source keep their order. A server and the page around it are two sources. */
  readonly source: string;
  /** The event's time on its server's clock, corrected by that clock's estimated offset. */
  clockMs: number;
  /** The time on the common clock. It is unique and never earlier than the time of the event's cause. */
  atMs: number;
  row: TimelineRow | null;
  /** Whether the event is the sending or the receipt of a message. Null for other events. */
  readonly end: 'sent' | 'received' | null;
  /** Set if `count` events of this server are missing between `since` and this event. */
  readonly missed: { readonly count: number; readonly since: ProbeRecord } | null;
  /** The explanation of the event, or null if it needs none. */
  why: Explanation | null;
}

/** Minimum time between two entries: one microsecond, which a double can still resolve at today's Unix time. */
export const MIN_EVENT_GAP_MS = 0.001;

/**
 * Orders `entries` and assigns them times after `lastMs`. Entries of one `source` must already be in order. A receive
 * event comes after its send event, if both are present.
 */
export function sortCausally(entries: readonly Entry[], lastMs: number): readonly Entry[] {
  const queues = queuesOf(entries);
  const order: Entry[] = [];
  let atMs = lastMs;
  while (queues.length > 0) {
    const queue = next(queues);
    const entry = queue.entries[queue.at];
    if (entry === undefined) throw new Error('An empty queue was not removed');
    atMs = Math.max(entry.clockMs, atMs + MIN_EVENT_GAP_MS);
    entry.atMs = atMs;
    setMessageTime(entry);
    order.push(entry);
    queue.at++;
    if (queue.at === queue.entries.length) queues.splice(queues.indexOf(queue), 1);
  }
  return order;
}

interface Queue {
  readonly entries: Entry[];
  at: number;
}

function queuesOf(entries: readonly Entry[]): Queue[] {
  const queues = new Map<string, Queue>();
  for (const entry of entries) {
    const queue = queues.get(entry.source);
    if (queue === undefined) queues.set(entry.source, { entries: [entry], at: 0 });
    else queue.entries.push(entry);
  }
  return [...queues.values()];
}

/** Returns the queue with the earliest head entry. Skips queues whose head is waiting for a send event. */
function next(queues: readonly Queue[]): Queue {
  let best: Queue | null = null;
  let bestMs = Infinity;
  for (const queue of queues) {
    const entry = queue.entries[queue.at];
    if (entry === undefined || entry.clockMs >= bestMs || waits(entry)) continue;
    best = queue;
    bestMs = entry.clockMs;
  }
  // Break a deadlock as soon as its events are the earliest. If the other queues advanced first, the deadlocked events
  // would all be placed after the events of those queues.
  const isOverdue = (queue: Queue): boolean =>
    headMs(queue) < bestMs && waitsForItself(queue, queues);
  if (queues.some(isOverdue)) return breakDeadlock(queues.filter(isOverdue));
  return best ?? breakDeadlock(queues);
}

const headMs = ({ entries, at }: Queue): number => entries[at]?.clockMs ?? Infinity;

/** Whether the queue waits for a server that in turn waits for it, directly or through others. */
function waitsForItself(queue: Queue, queues: readonly Queue[]): boolean {
  const waiting = queues.flatMap(({ entries, at }) => entries[at] ?? []).filter(waits);
  const own = queue.entries[queue.at];
  let head = own;
  for (let left = waiting.length; left > 0 && head?.row?.type === 'message'; left--) {
    const { from } = head.row;
    head = waiting.find(({ record }) => Number(record.sid) === from);
    if (head === own) return true;
  }
  return false;
}

const waits = ({ row, end }: Entry): boolean =>
  end === 'received' && row?.type === 'message' && row.sent !== null && row.sentMs === null;

/**
 * Called for queues that wait for each other, which means that two identical messages were paired wrongly. Detaches the
 * earliest receive event from its message, whose arrival then counts as unknown.
 */
function breakDeadlock(queues: readonly Queue[]): Queue {
  const [first, ...others] = queues;
  if (first === undefined) throw new Error('No entries are left to order');
  const best = others.reduce((one, other) => (headMs(other) < headMs(one) ? other : one), first);
  const entry = best.entries[best.at];
  if (entry?.row?.type === 'message') entry.row.received = null;
  if (entry !== undefined) entry.row = null;
  return best;
}

function setMessageTime({ row, end, atMs }: Entry): void {
  if (row?.type !== 'message') return;
  if (end === 'sent') row.sentMs = atMs;
  else row.receivedMs = atMs;
}
