/** Diagnoses locks with two owners: a client that did not know its session had expired, and its successor. Pure. */

import { type SessionId, sessionIdToString } from '../../../core/wire/ids.ts';
import type { Successor } from '../endedSessions.ts';
import type { Cause } from '../incident.ts';
import { createLineClue, createGeneralClue, formatClueSeconds } from './clues.ts';
import type { OccurrenceOf, MergedLog } from './mergedLog.ts';

export function diagnoseLockConflicts(log: MergedLog): readonly Cause[] {
  const successors = new Map(log.ended.map((ended) => [ended.session, ended.successors]));
  const expired = new Map<SessionId, OccurrenceOf<'sessionExpired'>>();
  for (const each of log.of('sessionExpired')) {
    if (!expired.has(each.event.sessionId)) expired.set(each.event.sessionId, each);
  }
  const causes: Cause[] = [];
  for (const back of log.of('sessionGone')) {
    const end = expired.get(back.event.sessionId);
    if (end === undefined || end.atMs > back.atMs) continue;
    // A client may try several servers, and each logs the expired session. Use only the first
    // entry, which is when the client learned of the expiry.
    expired.delete(back.event.sessionId);
    for (const successor of successors.get(back.event.sessionId) ?? []) {
      if (end.atMs + successor.afterMs < back.atMs) causes.push(lockConflict(end, successor, back));
    }
  }
  return causes;
}

function lockConflict(
  expired: OccurrenceOf<'sessionExpired'>,
  { path, successorPath, successorSession, afterMs }: Successor,
  back: OccurrenceOf<'sessionGone'>,
): Cause {
  // Add the delay to the time of the expiry's log line, which is written together with the expiry's
  // transaction. This works without knowing the log's time zone.
  const successorMs = expired.atMs + afterMs;
  const isSamePath = path === successorPath;
  const lock = isSamePath ? path : path.slice(0, path.lastIndexOf('/')) || '/';
  return {
    kind: 'twoOwners',
    certainty: isSamePath ? 'certain' : 'likely',
    basis: 'loggedReason',
    title: `The lock ${lock} had two owners for ${formatClueSeconds(back.atMs - successorMs)}.`,
    text: isSamePath
      ? 'The first owner’s session expired, and the next client took the lock before the first heard of that. Unless it stopped when it lost its connection, both worked at once.'
      : 'The first owner’s session expired, and the next client in the queue moved up before the first heard of that. If these znodes are only a list of members, no harm was done.',
    remedy:
      'Use a fencing token, such as the znode’s czxid, and make the protected resource reject older tokens.',
    servers: [...new Set([expired.lane.server, back.lane.server])],
    span: { fromMs: expired.atMs, toMs: back.atMs },
    evidence: [
      createLineClue(`The session ${sessionIdToString(expired.event.sessionId)} expires.`, expired),
      createGeneralClue(
        `The transaction log deletes its ephemeral znode ${path}.`,
        expired.lane,
        expired.atMs,
      ),
      createGeneralClue(
        `The znode ${successorPath} of session ${sessionIdToString(successorSession)} now holds the lock.`,
        expired.lane,
        successorMs,
      ),
      createLineClue(
        'The first owner reconnects, and only now learns that its session has expired.',
        back,
      ),
    ],
    against: [],
  };
}
