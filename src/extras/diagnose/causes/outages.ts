/**
 * Determines which servers served clients, and the periods in which they ran without serving. Pure.
 */

import type { Span } from '../incident.ts';
import type { ServerLane } from '../lanes.ts';
import type { LogEventType } from '../logEvent.ts';
import type { MergedLog, Occurrence } from './mergedLog.ts';
import { firstBetween } from './timeSearch.ts';

/** A period in which a server ran but served no clients. */
export interface Outage extends Span {
  readonly lane: ServerLane;
  /** The server's log entries during the outage. Never empty. */
  readonly entries: readonly Occurrence[];
  /** How the outage ended. `endOfLog` means that it lasted until the end of the log. */
  readonly end: 'serving' | 'restart' | 'endOfLog';
}

export interface Availability {
  /** Servers whose log shows that they served at some time. */
  readonly served: ReadonlySet<ServerLane>;
  readonly outages: readonly Outage[];
}

const READY: ReadonlySet<LogEventType> = new Set(['upToDate', 'established', 'serving']);
const SESSION_WORK: ReadonlySet<LogEventType> = new Set([
  'sessionOpened',
  'sessionRenewed',
  'sessionExpired',
]);
const NOT_SERVING: ReadonlySet<LogEventType> = new Set([
  'started',
  'electionStarted',
  'nobodyAnswered',
  'leaderLost',
  'leadershipEnded',
]);
/** A server still refuses clients for a moment after it logs that it is ready. */
const READY_DELAY_MS = 5_000;
/** Longest normal election. Most take a few seconds. */
const MAX_ELECTION_MS = 30_000;
/** Longest normal startup, which includes loading the data and waiting for the other servers. */
const MAX_START_MS = 120_000;

export function computeAvailability(log: MergedLog): Availability {
  const served = new Set<ServerLane>();
  const outages: Outage[] = [];
  for (const lane of log.lanes) {
    const own = log.entriesOf(lane);
    // 3.4 does not log the end of a follower's synchronization.
    const isOld = own.some(
      ({ event }) => event.type === 'version' && /^3\.4\./.test(event.version),
    );
    let entries: Occurrence[] = [];
    let servingMs = -Infinity;
    let isLooking = false;
    const close = (end: Outage['end'], toMs: number): void => {
      const [first] = entries;
      if (first !== undefined) outages.push({ lane, entries, end, fromMs: first.atMs, toMs });
      entries = [];
    };
    for (const each of own) {
      const { event, atMs } = each;
      if (event.type === 'started') close('restart', entries.at(-1)?.atMs ?? atMs);
      if (event.type === 'state') isLooking = event.state === 'LOOKING';
      else if (event.type === 'started') isLooking = false;
      const isServing =
        READY.has(event.type) ||
        (isOld && event.type === 'syncReceived') ||
        // Session activity during an election does not count. It comes from threads that finish
        // their work after the server has stopped serving.
        (SESSION_WORK.has(event.type) && !isLooking);
      if (isServing) {
        served.add(lane);
        servingMs = atMs;
        close('serving', atMs);
      } else if (
        entries.length > 0 ||
        NOT_SERVING.has(event.type) ||
        (event.type === 'state' && isLooking) ||
        (event.type === 'clientRefused' && atMs > servingMs + READY_DELAY_MS)
      ) {
        entries.push(each);
      }
    }
    close('endOfLog', log.endOf(lane));
  }
  return { served, outages };
}

export const isStartUp = ({ entries }: Outage): boolean => entries[0]?.event.type === 'started';

/** Whether the outage lasted longer than a normal election or startup. */
export function isLongOutage(outage: Outage): boolean {
  const isFinishedStart = isStartUp(outage) && outage.end === 'serving';
  const lengthMs = outage.toMs - outage.fromMs;
  if (isFinishedStart) return lengthMs >= MAX_START_MS;
  // The notification timeout doubles on each retry, so a high value reveals a long election even in
  // a short excerpt.
  return (
    lengthMs >= MAX_ELECTION_MS ||
    outage.entries.some(
      ({ event }) => event.type === 'nobodyAnswered' && event.waitMs >= MAX_ELECTION_MS,
    )
  );
}

/**
 * Whether the ensemble may have been without a leader for longer than a normal election. Each server's own outage can
 * look normal in that case, for example if they all restart.
 */
export function hasLongLeaderGap(log: MergedLog): boolean {
  const leaders = log.of('established');
  return leaders.some((next, at) => {
    const previous = leaders[at - 1];
    // A server whose log is missing may have led in between.
    if (previous === undefined || log.lanes.length < log.voterCountAt(next.atMs)) return false;
    return next.atMs - findEndOfLeadership(previous, log) > MAX_ELECTION_MS;
  });
}

/** Returns when this leadership ended, or Infinity if the logs do not show its end. */
function findEndOfLeadership({ lane, atMs }: Occurrence, log: MergedLog): number {
  const firstAfter = (type: LogEventType): Occurrence | undefined =>
    firstBetween(log.of(type, lane), atMs + 1);
  return Math.min(
    ...(['leadershipEnded', 'electionStarted', 'shutDown', 'stopped', 'started'] as const).map(
      (type) => firstAfter(type)?.atMs ?? Infinity,
    ),
  );
}
