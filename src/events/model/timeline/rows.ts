/** The rows of a message sequence diagram: messages between servers, and events inside a server. Pure. */

import { countLeading } from '../../../core/base/binarySearch.ts';
import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { MessageKind } from './messages.ts';

interface RowBase {
  /** Ids increase in the order in which rows are created. */
  readonly id: number;
  /** The row's start time on the timeline's common clock. */
  atMs: number;
}

/** A message: an arrow from one lane to another. */
export interface MessageRow extends RowBase {
  readonly type: 'message';
  readonly kind: MessageKind;
  readonly from: number;
  readonly to: number;
  readonly key: string;
  /** The send and receive events. Either is null if it was not recorded. */
  sent: ProbeRecord | null;
  received: ProbeRecord | null;
  /** The send and receive times on the common clock, or null if unknown. The receive time is always the later one. */
  sentMs: number | null;
  receivedMs: number | null;
}

/** An event inside one server: a mark on its lane. */
export interface MarkRow extends RowBase {
  readonly type: 'mark';
  readonly sid: number;
  readonly record: ProbeRecord;
  /** A minor step, which views can hide. */
  readonly isDetail: boolean;
}

export type TimelineRow = MessageRow | MarkRow;

/** Returns the index of the first row at or after `timeMs`, or `rows.length`. `rows` must be sorted by time. */
export function findIndexAtTime(
  rows: readonly { readonly atMs: number }[],
  timeMs: number,
): number {
  return countLeading(rows, ({ atMs }) => atMs < timeMs);
}

/**
 * Whether the event is drawn as a mark on its server's lane. Connections and individual requests are too frequent to
 * draw. `leads` is true if this server proposed the transaction: the leader's flush needs a mark, whereas a follower's
 * is visible as an ACK.
 */
export function isMark({ event }: ProbeRecord, leads: boolean): boolean {
  switch (event.topic) {
    case 'peer':
      return event.type !== 'zabState';
    case 'storage':
      return event.type !== 'snapshotStarted';
    case 'session':
      return event.type !== 'closing';
    case 'election':
      return (
        event.type !== 'notificationSent' &&
        event.type !== 'notificationReceived' &&
        event.type !== 'ignored'
      );
    case 'zab':
      return event.type !== 'pingCheck';
    case 'txn':
      return event.type === 'committed' || (event.type === 'flushed' && leads);
    case 'room':
      return (
        event.type === 'presence' ||
        (event.type === 'deed' && event.command !== '') ||
        event.type === 'note' ||
        event.type === 'problem' ||
        (event.type === 'link' && event.state !== 'connecting' && event.timeout === undefined)
      );
    default:
      return false;
  }
}
