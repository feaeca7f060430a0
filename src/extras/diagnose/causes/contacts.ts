/** Finds the last time at which the logs show each server in contact with another one. Pure. */

import { sidOfSession } from '../../../core/wire/ids.ts';
import { FAILURES } from '../failures.ts';
import type { LogEventType } from '../logEvent.ts';
import type { MergedLog, Occurrence } from './mergedLog.ts';

const ROLE_ENDS: ReadonlySet<LogEventType> = new Set([
  'started',
  'state',
  'leaderLost',
  'leadershipEnded',
]);

/** By `myid`. */
export function findLastContacts(log: MergedLog): ReadonlyMap<number | null, number> {
  const contacts = new Map<number | null, number>();
  const note = (myids: readonly (number | null)[], atMs: number): void => {
    for (const myid of myids)
      if (myid !== null) contacts.set(myid, Math.max(atMs, contacts.get(myid) ?? -Infinity));
  };
  for (const lane of log.lanes) {
    let servingSinceMs = Infinity;
    for (const each of log.entriesOf(lane)) {
      const { event, atMs } = each;
      note(listParties(each, log), atMs);
      if (event.type === 'upToDate' || event.type === 'established') servingSinceMs = atMs;
      else if (ROLE_ENDS.has(event.type)) servingSinceMs = Infinity;
      // A new session has passed through its own server and the leader. It may have been on its way for a while, and
      // a server that has just joined also commits old ones.
      const sentMs = atMs - log.syncLimitMs;
      if (event.type !== 'sessionOpened' || sentMs <= servingSinceMs) continue;
      const parties = [log.leaderOf(lane, atMs), Number(sidOfSession(event.sessionId))];
      // A server's own log is better evidence.
      note(
        parties.filter((myid) => myid !== null && log.laneOf(myid) === null),
        sentMs,
      );
    }
  }
  return contacts;
}

/** An accepted connection does not count, because a frozen process or a proxy accepts one too. */
function listParties(
  { lane, event, atMs }: Occurrence,
  log: MergedLog,
): readonly (number | null)[] {
  switch (event.type) {
    case 'vote':
      return Number(event.peer) === lane.myid ? [] : [Number(event.peer)];
    case 'learnerCame':
    case 'syncPlanned':
      return [lane.myid, Number(event.learner)];
    case 'syncReceived':
    case 'upToDate':
      return [lane.myid, log.leaderOf(lane, atMs)];
    case 'established':
      return [lane.myid, ...event.supporters.map(Number)];
    // A handshake that fails has reached the server, and is a cause of its own.
    case 'failure':
      return event.id === 'quorumAuthentication' || FAILURES[event.id].kind === 'failedTls'
        ? [lane.myid]
        : [];
    default:
      return [];
  }
}
