/**
 * Weighs guesses against logged reasons. If a log says why two servers cannot connect, a guess
 * about the same two servers, such as a proxy or a blocked port, is only `possible`. Pure.
 */

import type { Cause, Span } from '../incident.ts';
import type { ServerLane } from '../lanes.ts';
import { createLineClue } from './clues.ts';
import { groupBy } from './grouping.ts';
import { MAX_RESTART_MS } from './maintenance.ts';
import type { MergedLog, Occurrence } from './mergedLog.ts';
import { isStartUp, type Outage } from './outages.ts';
import { fitsScanner } from './scanners.ts';
import { firstBetween, SpanIndex } from './timeSearch.ts';

/** A cause with what is needed to rank it. */
export interface Diagnosis extends Cause {
  /**
   * For a cause about connections between servers, the log entries that support the cause, in order
   * of time.
   */
  readonly peerEntries?: readonly Occurrence[];
  /** The cause is a guess, and a logged reason explains the same entries. */
  readonly isOutweighed?: true;
}

/**
 * A logged refusal can explain a timeout that comes up to this much later. The period covers
 * `initLimit`, and the minute during which repeated lines are suppressed.
 */
export const REFUSAL_EFFECT_MS = 90_000;
/** The two ends of a connection log its failure this close together. */
const SAME_FAILURE_MS = 5_000;
const CLOSED_PORT = /Connection refused|ECONNREFUSED/;

/** Whether a log says why one server refused another. */
export const isRefusal = ({ basis, peerEntries }: Diagnosis): boolean =>
  basis === 'loggedReason' && peerEntries !== undefined;

export function weighGuesses(
  found: readonly Diagnosis[],
  log: MergedLog,
  outages: readonly Outage[],
): Diagnosis[] {
  const entries = found.filter(isRefusal).flatMap(({ peerEntries = [] }) => peerEntries);
  const refusals = new Refusals(entries, log, outages);
  const firmRefusals = new Refusals(
    entries.filter((each) => !fitsScanner(each)),
    log,
    outages,
  );
  return found.map((cause) => {
    if (cause.basis !== 'guess') return cause;
    const reasons = (cause.peerEntries ?? []).map((each) =>
      // If the connection never opened, ignore the refusals that a health check could have caused.
      // Such refusals recur all the time, so they would seem to explain anything.
      cause.kind === 'unreachablePeer' && !wasAccepted(each) && !refusals.isBeforePeerListened(each)
        ? firmRefusals.findExplaining(each)
        : refusals.findExplaining(each),
    );
    const [reason] = reasons;
    if (reason === undefined || reasons.includes(undefined)) return cause;
    const text =
      findNamedPeer(reason, log) === null
        ? `${reason.lane.name} refused a connection at about that time. If it came from another of these servers, that explains this too.`
        : 'One of these servers refused the other, which explains this too.';
    const against = [...cause.against, createLineClue(text, reason)];
    return { ...cause, certainty: 'possible', against, isOutweighed: true };
  });
}

/** Whether the other end accepted the connection and then closed it, which a blocked port does not. */
const wasAccepted = ({ event }: Occurrence): boolean =>
  'reason' in event && /Connection reset|EOFException/.test(event.reason);

class Refusals {
  readonly #log: MergedLog;
  readonly #outages: ReadonlyMap<ServerLane, SpanIndex<Outage>>;
  /**
   * The refusals in order of time, keyed by `keyOf(server, peer)`. Each refusal is also stored with
   * a null peer, for looking up entries that name no peer.
   */
  readonly #byParties = new Map<string, Occurrence[]>();

  constructor(entries: readonly Occurrence[], log: MergedLog, outages: readonly Outage[]) {
    this.#log = log;
    this.#outages = new Map(
      groupBy(outages, ({ lane }) => lane).map((own) => [own[0].lane, new SpanIndex(own)]),
    );
    for (const each of entries.toSorted((one, other) => one.atMs - other.atMs)) {
      const own = each.lane.server;
      const keys = this.#listRefused(each).flatMap((other) => [
        keyOf(own, other),
        keyOf(other, own),
        keyOf(other, null),
      ]);
      for (const key of [keyOf(own, null), ...keys]) {
        const known = this.#byParties.get(key);
        if (known === undefined) this.#byParties.set(key, [each]);
        else known.push(each);
      }
    }
  }

  /**
   * Finds a refusal between this entry's server and its peer that explains the entry. If the entry
   * names no peer, a refusal with any peer counts.
   */
  findExplaining(entry: Occurrence): Occurrence | undefined {
    const peer = this.#log.peerOf(entry);
    const { fromMs, toMs } = this.#findPeriod(entry, peer);
    return firstBetween(this.#byParties.get(keyOf(entry.lane.server, peer)) ?? [], fromMs, toMs);
  }

  /**
   * Whether the peer's host refused this dial only because the peer was starting up and had not yet
   * started its first election.
   */
  isBeforePeerListened(dial: Occurrence): boolean {
    const { event, atMs } = dial;
    if (event.type !== 'notReached' || !CLOSED_PORT.test(event.reason)) return false;
    const startUp = this.#findStartUp(Number(event.peer), atMs);
    if (startUp === undefined) return false;
    const looking = firstBetween(this.#log.of('state', startUp.lane), startUp.fromMs);
    return looking === undefined || atMs <= looking.atMs;
  }

  /**
   * Lists the servers that may have been refused. Most refusals name only an address, in which case
   * every other server that had an outage at that time is a candidate.
   */
  #listRefused(refusal: Occurrence): readonly number[] {
    const { lane, atMs } = refusal;
    const named = findNamedPeer(refusal, this.#log);
    if (named !== null) return [named];
    return [...this.#outages].flatMap(([other, outages]) =>
      other !== lane && outages.overlaps(atMs - SAME_FAILURE_MS, atMs + SAME_FAILURE_MS)
        ? other.server
        : [],
    );
  }

  /**
   * Returns the period in which to search for a refusal that explains this entry. The period
   * includes the server's whole outage. It also includes the peer's next start-up, because a peer
   * can be refused only after it has started.
   */
  #findPeriod({ lane, atMs }: Occurrence, peer: number | null): Span {
    const own = this.#outages.get(lane)?.find(atMs);
    const startUp = peer === null ? undefined : this.#findStartUp(peer, atMs);
    return {
      fromMs: Math.min(atMs - REFUSAL_EFFECT_MS, own?.fromMs ?? atMs),
      toMs: Math.max(atMs + SAME_FAILURE_MS, own?.toMs ?? atMs, startUp?.toMs ?? atMs),
    };
  }

  /** The start-up of this server that is under way at that time, or follows soon. */
  #findStartUp(myid: number, atMs: number): Outage | undefined {
    const lane = this.#log.laneOf(myid);
    const next =
      lane === null ? undefined : this.#outages.get(lane)?.find(atMs, atMs + MAX_RESTART_MS);
    return next !== undefined && isStartUp(next) ? next : undefined;
  }
}

const findNamedPeer = (refusal: Occurrence, log: MergedLog): number | null =>
  log.peerOf(refusal) ?? log.learnerOf(refusal);

const keyOf = (server: number, peer: number | null): string => `${server} ${peer}`;
