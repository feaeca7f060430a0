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

/** Returns the time of each server's last contact, keyed by `myid`. */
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
      // A new session proves that the client's server and the leader were both in contact. Date
      // that contact `syncLimit` earlier, because the request may have been delayed. Ignore
      // sessions logged right after this server joined, because it then commits old sessions too.
      const sentMs = atMs - log.syncLimitMs;
      if (event.type !== 'sessionOpened' || sentMs <= servingSinceMs) continue;
      const parties = [log.leaderOf(lane, atMs), Number(sidOfSession(event.sessionId))];
      // Infer contact only for servers without a log, because a server's own log is better
      // evidence.
      note(
        parties.filter((myid) => myid !== null && log.laneOf(myid) === null),
        sentMs,
      );
    }
  }
  return contacts;
}

/**
 * Lists the servers that the entry shows to be in contact. An accepted connection does not count,
 * because a frozen process or a proxy also accepts connections.
 */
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
    // A failed handshake shows that a peer reached this server. The failure is reported as a
    // separate cause.
    case 'failure':
      return event.id === 'quorumAuthentication' || FAILURES[event.id].kind === 'failedTls'
        ? [lane.myid]
        : [];
    default:
      return [];
  }
}
