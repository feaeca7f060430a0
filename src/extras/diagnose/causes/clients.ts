/** Diagnoses that concern clients: oversized requests, too many connections and expired sessions. Pure. */

import { sessionIdToString } from '../../../core/wire/ids.ts';
import type { Cause, Span } from '../incident.ts';
import { createLineClue, createGeneralClue, formatClueSeconds } from './clues.ts';
import { sampleEvenly, computeTimeSpan } from './grouping.ts';
import type { OccurrenceOf, MergedLog } from './mergedLog.ts';
import { SpanIndex } from './timeSearch.ts';

const MEGABYTE = 1_000_000;
const SHOWN_PATHS = 5;
/**
 * Below this size, a logged request length is certainly real. Its first byte is zero, so it cannot
 * be the start of a TLS handshake or of a text protocol, misread as a length.
 */
const MAX_UNAMBIGUOUS_BYTES = 2 ** 24;

export function diagnoseLargeRequests(log: MergedLog): readonly Cause[] {
  const large = log.of('tooLarge');
  if (large.length === 0) return [];
  const sizeBytes = Math.max(...large.map(({ event }) => event.sizeBytes));
  const hosts = new Set(large.flatMap(({ event }) => hostOf(event.client) ?? []));
  const from = hosts.size === 0 ? '' : ` from ${[...hosts].join(', ')}`;
  return [
    {
      kind: 'largeNode',
      certainty: sizeBytes < MAX_UNAMBIGUOUS_BYTES ? 'certain' : 'likely',
      basis: 'loggedReason',
      title: `A client${from} sent a request that is too large: ${(sizeBytes / MEGABYTE).toFixed(1)} MB.`,
      text: 'A request may be about 1 MB (jute.maxbuffer). The server closes the connection, and the client may retry on the next server. Besides a large znode, it can be a large multi or a reconnect with very many watches.',
      remedy:
        'Store large data elsewhere and split large requests. If you must raise jute.maxbuffer, set the same value on all servers and clients.',
      servers: [...new Set(large.map(({ lane }) => lane.server))],
      span: computeTimeSpan(large),
      evidence: sampleEvenly(large).map((each) =>
        createLineClue(
          `It receives a request of ${each.event.sizeBytes} bytes and closes the connection.`,
          each,
        ),
      ),
      against: [],
    },
  ];
}

export function diagnoseConnectionLimits(log: MergedLog): readonly Cause[] {
  const refused = log.of('tooManyConnections');
  if (refused.length === 0) return [];
  const counts = new Map<string, number>();
  for (const { event } of refused) {
    const host = hostOf(event.client);
    if (host !== null) counts.set(host, (counts.get(host) ?? 0) + 1);
  }
  const [most] = [...counts].sort(([, one], [, other]) => other - one);

  return [
    {
      kind: 'tooManyConnections',
      certainty: 'certain',
      basis: 'loggedReason',
      title:
        most === undefined
          ? 'A server had too many connections.'
          : `${most[0]} opened too many connections.`,
      text: 'A server refuses connections beyond maxClientCnxns from one address, or maxCnxns in total. Usually a program opens clients and never closes them, or many clients share one address behind NAT.',
      remedy: 'List the connections with cons. Reuse one client per process, or raise the limit.',
      servers: [...new Set(refused.map(({ lane }) => lane.server))],
      span: computeTimeSpan(refused),
      evidence: sampleEvenly(refused).map((each) =>
        createLineClue(`It refuses a connection: the limit is ${each.event.limit}.`, each),
      ),
      against: [],
    },
  ];
}

/**
 * Reports expired sessions that none of the server failures in `troubles` explains. An expiry can
 * come long after a failure, because a new leader restarts every session's timeout.
 */
export function diagnoseExpiredSessions(
  log: MergedLog,
  troubles: readonly { readonly span: Span }[],
): readonly Cause[] {
  const troubled = new SpanIndex(troubles.map(({ span }) => span));
  const unexplained = log
    .of('sessionExpired')
    .filter(
      ({ atMs, event: { timeoutMs } }) =>
        !troubled.overlaps(atMs - 2 * timeoutMs - log.syncLimitMs, atMs + timeoutMs),
    );
  const bySession = new Map<bigint, OccurrenceOf<'sessionExpired'>>();
  for (const each of unexplained) {
    if (!bySession.has(each.event.sessionId)) bySession.set(each.event.sessionId, each);
  }
  const expired = [...bySession.values()];
  if (expired.length === 0) return [];
  const back = log.of('sessionGone').filter(({ event }) => bySession.has(event.sessionId));
  const timeoutMs = Math.max(...expired.map(({ event }) => event.timeoutMs));
  const [first] = expired;
  const who =
    expired.length === 1 && first !== undefined
      ? `The session ${sessionIdToString(first.event.sessionId)} of a client`
      : `${expired.length} sessions of clients`;
  return [
    {
      kind: 'expiredSession',
      // Certain only if we have every voter's log. The session may have expired because the
      // client's server failed, and only that server's log can rule this out.
      certainty: log.lanes.length >= log.voterCountAt(log.endMs) ? 'certain' : 'likely',
      basis: 'loggedReason',
      title: `${who} expired.`,
      text:
        back.length > 0
          ? `The servers heard nothing from the client for ${formatClueSeconds(timeoutMs)}, so they closed its session and deleted its ephemeral znodes, releasing its locks. It came back later, so it was paused or cut off.`
          : `The servers heard nothing from the client for ${formatClueSeconds(timeoutMs)}, so they closed its session and deleted its ephemeral znodes, releasing its locks. These logs do not show it coming back, so it may have exited without closing the session.`,
      remedy:
        'Check the client for crashes, garbage collection pauses and network problems. Raise its session timeout if such pauses are normal.',
      servers: [...new Set(expired.map(({ lane }) => lane.server))],
      span: computeTimeSpan([...expired, ...back]),
      evidence: [
        ...sampleEvenly(expired).map((each) =>
          createLineClue(
            `The leader expires the session after ${formatClueSeconds(each.event.timeoutMs)} of silence.`,
            each,
          ),
        ),
        ...sampleEvenly(back).map((each) =>
          createLineClue('The client reconnects too late.', each),
        ),
        createGeneralClue(lostNodes(expired, log)),
      ],
      against: [],
    },
  ];
}

function lostNodes(expired: readonly OccurrenceOf<'sessionExpired'>[], log: MergedLog): string {
  const sessions = new Set(expired.map(({ event }) => event.sessionId));
  const paths = log.ended.flatMap((each) => (sessions.has(each.session) ? each.paths : []));
  if (paths.length > 0) {
    const others = paths.length - SHOWN_PATHS;
    const more = others > 0 ? ` and ${others} more` : '';
    return `The transaction log shows that these znodes were deleted with it: ${paths.slice(0, SHOWN_PATHS).join(', ')}${more}.`;
  }
  return log.ended.length > 0
    ? 'The transaction log shows no znode deleted with it.'
    : 'Add the data directory: only the transaction log shows which znodes were deleted with it.';
}

/** Extracts the host from an address such as `/10.0.0.7:51234`. */
function hostOf(client: string | null): string | null {
  return client === null ? null : client.replace(/^.*\//, '').replace(/:\d+$/, '');
}
