/**
 * Moves the report that a server has left to just before its effects. A server cannot report its own exit, and a page
 * often learns of the exit only after the other servers have lost their connections and started to vote. Pure.
 */

import type { ProbeEvent, ProbeRecord } from '../../../core/ports/probe.ts';
import { type SessionId, type Sid, sid as sidOf } from '../../../core/wire/ids.ts';
import { isRoomFault, readProcessCommand } from '../../recording/recordedFaults.ts';
import { type Entry, MIN_EVENT_GAP_MS } from './causalOrder.ts';
import { tryParseSessionId } from '../../../faults/sessionNames.ts';

/** If a connection broke more than this long before a departure was reported, the departure did not cause the break. */
export const MAX_NEWS_DELAY_MS = 3_000;
/**
 * A shorter limit than `MAX_NEWS_DELAY_MS`, for weaker evidence: a connection broke, but no event
 * shows that the server was silent afterwards. A running leader also closes connections, when it
 * drops a follower or steps down.
 */
const MAX_UNCONFIRMED_DELAY_MS = 1_000;

/**
 * Returns how a server's tab or process ended. Returns null for any other event, including a report that the server is
 * silent.
 */
export const readDeparture = (event: ProbeEvent): 'closed' | 'crashed' | null =>
  event.type === 'presence' && (event.state === 'closed' || event.state === 'crashed')
    ? event.state
    : null;

export const isDeparture = (event: ProbeEvent): boolean =>
  readDeparture(event) !== null || (event.type === 'seat' && event.seat?.state === null);

/** The server at the other end of a connection or link that has just broken. */
function findLostPeer(event: ProbeEvent): Sid | undefined {
  if (event.type === 'link') return event.state === 'down' ? event.peer : undefined;
  const isBroken = event.topic === 'connection' && event.type === 'closed' && event.by === 'them';
  return isBroken && event.port === 'quorum' ? event.peer : undefined;
}

/** The servers whose process a room's fault ends, closing its connections. */
function listEndedServers(event: ProbeEvent): readonly number[] {
  const command = isRoomFault(event) ? readProcessCommand(event) : null;
  return command && ['stop', 'crash', 'wipe'].includes(command.verb) ? command.servers : [];
}

/** The session that a room's fault expires. */
const findExpiredSession = (event: ProbeEvent): SessionId | null =>
  event.type === 'deed' && isRoomFault(event) && event.parsed?.verb === 'expire'
    ? tryParseSessionId(event.parsed.client)
    : null;

/**
 * Whether a tab can receive this event after the event's effects. That applies to departures, and to a room's faults
 * that end a process or a session, because the affected server reports such a fault only after applying it.
 */
export const mayBeLate = (event: ProbeEvent): boolean =>
  isDeparture(event) || listEndedServers(event).length > 0 || findExpiredSession(event) !== null;

/**
 * Collects the `down` events of peer links that were still connecting. No working link broke in that case, so these
 * events must not be used to date a departure.
 */
export class FailedAttempts {
  readonly records = new WeakSet<ProbeRecord>();
  readonly #connecting = new Set<string>();

  read(record: ProbeRecord): void {
    const { sid, event } = record;
    if (event.type !== 'link') return;
    const pair = `${sid} ${event.peer}`;
    if (this.#connecting.delete(pair) && event.state === 'down') this.records.add(record);
    if (event.state === 'connecting') this.#connecting.add(pair);
  }
}

/**
 * Orders entries by clock time. A browser's clock is coarse, so a broken connection and the report
 * of the departure can have the same time. In such a tie, the broken connection comes first.
 */
const byTime = (one: Entry, other: Entry): number =>
  one.clockMs - other.clockMs || Number(isReport(one)) - Number(isReport(other));

const isReport = ({ record: { event } }: Entry): boolean =>
  event.type === 'presence' || event.type === 'seat';

const hasLeft = (reports: readonly Entry[]): boolean =>
  reports.some(({ record }) => isDeparture(record.event));

/** Unlike `hasLeft`, this is false for a server that has stopped in a tab that is still open. */
const hasTabLeft = (reports: readonly Entry[] = []): boolean =>
  reports.some(
    ({ record: { event } }) =>
      readDeparture(event) !== null ||
      (event.type === 'seat' && event.seat?.departure !== undefined),
  );

const isOtherTabsDeparture = ({ record: { event } }: Entry, tab: string | undefined): boolean =>
  event.type === 'presence' && isDeparture(event) && (event.tab ?? tab) !== (tab ?? event.tab);

/**
 * Moves the last of `faults` to just before `breakMs`. Each fault event lists all active faults, so their order must
 * not change: earlier faults at or after `breakMs` move too.
 */
function backdateFaults(faults: readonly Entry[], breakMs: number): void {
  const late = faults.filter(({ clockMs }) => clockMs >= breakMs);
  if ((late.at(-1)?.clockMs ?? breakMs) - breakMs > MAX_NEWS_DELAY_MS) return;
  for (const [index, fault] of late.entries())
    fault.clockMs = breakMs - (late.length - index) * MIN_EVENT_GAP_MS;
}

/** Sets the `clockMs` of each departure, and of each fault that ends a process, to just before the first break that followed the server's last event. A forced expiry moves before the end of its session. */
export function backdateDepartures(
  entries: readonly Entry[],
  clockMsOf: (record: ProbeRecord) => number,
  failedAttempts: FailedAttempts,
): void {
  for (const entry of entries) entry.clockMs = clockMsOf(entry.record);
  const breaks = new Map<Sid, { readonly atMs: number; readonly reports: Entry[] }>();
  const confirmed = new Set<Sid>();
  /**
   * Servers whose connections were already closed by a fault or by their own failure. If such a server's tab closes
   * later, that departure did not cause the breaks.
   */
  const ended = new Set<number>();
  /**
   * Servers whose peer link went down. A process fault, such as a crash, leaves the tab's peer links
   * up. So if a connection to one of these servers closed, a process fault was not the cause.
   */
  const unlinked = new Set<Sid>();
  const faults: Entry[] = [];
  const sessionEndsMs = new Map<SessionId | null, number>();
  for (const entry of entries.toSorted(byTime)) {
    const { sid, event } = entry.record;
    if (isRoomFault(event)) faults.push(entry);
    const endsSession =
      event.topic === 'session' && (event.type === 'expired' || event.type === 'closed');
    if (endsSession && !sessionEndsMs.has(event.sessionId))
      sessionEndsMs.set(event.sessionId, entry.clockMs);
    const expiryMs = sessionEndsMs.get(findExpiredSession(event));
    if (expiryMs !== undefined) backdateFaults(faults, expiryMs);
    for (const server of listEndedServers(event)) {
      const first = breaks.get(sidOf(server));
      if (first !== undefined && !ended.has(server) && !unlinked.has(sidOf(server)))
        backdateFaults(faults, first.atMs);
      ended.add(server);
    }
    if (event.type === 'stopped' && event.cause !== 'told') ended.add(Number(sid));
    if (event.type === 'loaded') ended.delete(Number(sid));
    if (event.type === 'presence' && ended.has(Number(event.peer))) continue;
    if (event.topic !== 'room') {
      breaks.delete(sid);
      confirmed.add(sid);
    }
    for (const [peer, { atMs }] of breaks) {
      if (!confirmed.has(peer) && entry.clockMs - atMs > MAX_UNCONFIRMED_DELAY_MS)
        breaks.delete(peer);
    }
    const lost = failedAttempts.records.has(entry.record) ? undefined : findLostPeer(event);
    if (lost !== undefined && event.type === 'link')
      for (const set of [confirmed, unlinked]) set.add(lost);
    if (lost !== undefined && !breaks.has(lost)) {
      breaks.set(lost, { atMs: entry.clockMs, reports: [] });
    }
    // The link is up again, so the earlier break was not caused by a departure.
    if (
      event.type === 'link' &&
      event.state === 'up' &&
      !hasTabLeft(breaks.get(event.peer)?.reports)
    )
      breaks.delete(event.peer);
    if (event.type !== 'presence' && event.type !== 'seat') continue;
    const first = breaks.get(event.peer);
    if (first === undefined || entry.clockMs - first.atMs > MAX_NEWS_DELAY_MS) continue;
    const { atMs, reports } = first;
    // A new tab has taken the seat. The recorded break belongs to the previous tab, so it must not date the new tab's
    // departure.
    if (
      event.type === 'presence' &&
      reports.some((each) => isOtherTabsDeparture(each, event.tab))
    ) {
      breaks.delete(event.peer);
      continue;
    }
    // The departure is already reported. A later seat without a state may describe the server's next tab, so do not
    // move it.
    if (event.type === 'seat' && hasLeft(reports)) continue;
    // Move the outdated reports too. If they stayed after the departure, they would show the server as present again.
    reports.push(entry);
    if (!isDeparture(event)) continue;
    for (const [index, report] of reports.entries()) {
      report.clockMs = atMs - (reports.length - index) * MIN_EVENT_GAP_MS;
    }
  }
}
