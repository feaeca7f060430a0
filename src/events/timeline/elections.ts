/**
 * Finds the elections in an event stream. Each lasts from the first LOOKING server until a leader is established. Also
 * finds the servers that joined a leader later. Pure.
 */

import type { ProbeEvent } from '../../core/ports/probe.ts';
import type { Sid } from '../../core/wire/ids.ts';
import type { Entry } from './causalOrder.ts';

export interface ElectionSpan {
  readonly fromMs: number;
  /** Null while the election is in progress. */
  readonly untilMs: number | null;
  readonly leader: number | null;
}

/** `roundStarted` counts too, because it is all that a text log shows when a server steps down. */
const startsLooking = (event: ProbeEvent): boolean =>
  event.type === 'roundStarted' ||
  (event.topic === 'peer' && event.type === 'state' && event.state === 'LOOKING');

/** Returns the elections in `explained`, which must be in chronological order. */
export function findElectionSpans(explained: readonly Entry[]): readonly ElectionSpan[] {
  const spans: ElectionSpan[] = [];
  let fromMs: number | null = null;
  /** Servers that are LOOKING or not yet in sync with their leader. While it is empty, there is no election. */
  const looking = new Set<Sid>();
  /** A server that was cut off may still be LOOKING from before the last election. */
  const hasLooked = new Set<Sid>();
  for (const { record, atMs } of explained) {
    const { event, sid } = record;
    if (startsLooking(event)) {
      if (looking.size === 0) fromMs = atMs;
      looking.add(sid);
      hasLooked.add(sid);
    } else if (event.type === 'established') {
      // If the leader was never seen LOOKING, its election started before the oldest stored event.
      if (fromMs !== null && hasLooked.has(sid))
        spans.push({ fromMs, untilMs: atMs, leader: Number(sid) });
      looking.clear();
      fromMs = null;
    } else if (event.type === 'upToDate' || (event.type === 'serving' && event.serving)) {
      looking.delete(sid);
    } else if (event.type === 'stopped') {
      looking.delete(sid);
    } else if (event.type === 'presence' && event.state !== 'here') {
      looking.delete(event.peer);
    }
    if (looking.size === 0) fromMs = null;
  }
  if (fromMs !== null) spans.push({ fromMs, untilMs: null, leader: null });
  return spans;
}

/** From a server's LOOKING state until it is in sync with a leader that was elected without it. */
export interface JoinSpan {
  readonly sid: number;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A server that took part in an election and catches up within this time of its end belongs to that election. */
export const LATE_LEARNER_MS = 1_000;

/** Returns the completed joins in `explained`, in the order of their ends. */
export function findJoinSpans(explained: readonly Entry[]): readonly JoinSpan[] {
  const spans: JoinSpan[] = [];
  const lookingSinceMs = new Map<Sid, number>();
  let establishedMs = -Infinity;
  for (const { record, atMs } of explained) {
    const { event, sid } = record;
    const fromMs = lookingSinceMs.get(sid);
    if (event.type === 'established') establishedMs = atMs;
    else if (event.type === 'state' && event.state === 'LOOKING') lookingSinceMs.set(sid, atMs);
    else if (fromMs === undefined) continue;
    else if (event.type === 'state') {
      const isElector = event.cause.kind !== 'joined' && event.state !== 'OBSERVING';
      if (isElector && establishedMs === -Infinity) lookingSinceMs.delete(sid);
    } else if (event.type === 'upToDate') {
      lookingSinceMs.delete(sid);
      if (fromMs > establishedMs || atMs > establishedMs + LATE_LEARNER_MS) {
        spans.push({ sid: Number(sid), fromMs, untilMs: atMs });
      }
    }
  }
  return spans;
}
