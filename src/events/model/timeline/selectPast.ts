/** Chooses the events that a new tab inherits. Pure. */

import type { SeatView } from '../../../core/ports/probe.ts';
import { isRoomFault } from '../../recording/recordedFaults.ts';
import { isHeartbeat, isRare } from '../../recording/thinning.ts';
import { type Entry, MIN_EVENT_GAP_MS } from './causalOrder.ts';
import { findIndexAtTime } from './rows.ts';
import type { Timeline } from './timeline.ts';
import { LISTED_TXN_COUNT, REPLAYABLE_TXN_COUNT, type Sliced } from '../../recording/past/past.ts';

/** Maximum number of write events to keep for replays. This covers all replayable transactions with seven voters. */
const MAX_REPLAY_EVENT_COUNT = 3_000;
/**
 * Quorum checks are kept for this long before a role change, because a replay uses them to find the cause of the
 * change.
 */
const CHECKS_MS = 30_000;
/**
 * Writes that are too old to replay are sampled. Each server keeps one `flushed` and one `applied`
 * event per this many transactions.
 */
const LOG_STEP_TXN_COUNT = 10;
/** Three rounds of pings, which shows both the last ping and whether pings were being recorded. */
const PINGS_MS = 3_500;
/** A room's leader pings once a second, so a link without a packet for this long is silent. */
const SILENCE_MS = 2_000;
const SLICE_ENTRY_COUNT = 2_000;

export interface Selection {
  /** In order of time. */
  readonly entries: readonly Entry[];
  readonly thinnedUntilMs: number;
}

/** @param hasPings keeps the pings around each fault, and the last packet before a silence, from which a learner's countdown starts */
export function* selectPast(timeline: Timeline, hasPings = false): Sliced<Selection> {
  const { commits } = timeline;
  const silences = hasPings ? yield* filterInSlices([...timeline.entries], mayStartSilence) : [];
  const isNearSilence = ({ atMs }: Entry): boolean =>
    (silences[findIndexAtTime(silences, atMs - PINGS_MS)]?.atMs ?? Infinity) <= atMs + PINGS_MS;
  const listedFromMs = commits.at(-LISTED_TXN_COUNT)?.atMs ?? -Infinity;
  const lastWithoutReplayMs = commits.at(-REPLAYABLE_TXN_COUNT - 1)?.atMs ?? -Infinity;
  const isNewRole = trackRoles();
  const entries = yield* filterInSlices([...timeline.entries], (entry) => {
    const { event } = entry.record;
    if (event.type === 'seat') return isNewRole(event.peer, event.seat);
    return event.topic !== 'packet' || !isHeartbeat(event) || isNearSilence(entry);
  });
  const ofWrites = yield* filterInSlices(entries, isOfWrite);
  const changes = yield* filterInSlices(entries, ({ record }) => record.event.type === 'state');
  const thinnedUntilMs = Math.max(
    timeline.thinnedUntilMs,
    lastWithoutReplayMs + MIN_EVENT_GAP_MS / 2,
    ofWrites.at(-MAX_REPLAY_EVENT_COUNT)?.atMs ?? -Infinity,
  );
  const logSteps = new Set<string>();
  const newestFirst = ofWrites.slice(findIndexAtTime(ofWrites, listedFromMs)).reverse();
  const logEnds = new Set(
    yield* filterInSlices(newestFirst, ({ record: { sid, event } }) => {
      if (event.type !== 'flushed' && event.type !== 'applied') return false;
      const step = `${sid} ${event.type} ${event.zxid / BigInt(LOG_STEP_TXN_COUNT)}`;
      const isLast = !logSteps.has(step);
      logSteps.add(step);
      return isLast;
    }),
  );
  const precedesSilence = trackSilences();
  const lastPackets = yield* filterInSlices(
    hasPings ? entries.toReversed() : [],
    (entry) => precedesSilence(entry) && isNearSilence(entry),
  );
  const lastMessages = new Set(lastPackets.map((entry) => entry.row ?? entry));
  const isNeededForRow = trackListedEvents();
  const selected = yield* filterInSlices(entries, (entry) => {
    const { atMs, record } = entry;
    if (record.event.type === 'pingCheck') {
      const next = changes[findIndexAtTime(changes, atMs)] ?? entries.at(-1) ?? entry;
      return next.atMs - atMs < CHECKS_MS || isNearSilence(entry);
    }
    if (record.event.topic === 'packet' && isHeartbeat(record.event)) return true;
    if (!isOfWrite(entry) || atMs >= thinnedUntilMs) return true;
    if (lastMessages.has(entry.row ?? entry)) return true;
    return atMs >= listedFromMs && (isNeededForRow(entry) || logEnds.has(entry));
  });
  return { entries: selected, thinnedUntilMs };
}

/**
 * Returns the last event of each seat and the last fault event among `dropped`. They describe the state at the start of
 * the past.
 */
export function selectOpening(dropped: readonly Entry[]): readonly Entry[] {
  const opening = new Map<bigint | 'faults', Entry>();
  for (const entry of dropped) {
    const { event } = entry.record;
    if (event.type === 'seat') opening.set(event.peer, entry);
    else if (isRoomFault(event)) opening.set('faults', entry);
  }
  return [...opening.values()];
}

const isOfWrite = ({ record: { event } }: Entry): boolean =>
  !isRare(event) && !isHeartbeat(event) && event.type !== 'seat';

const mayStartSilence = ({ record: { event } }: Entry): boolean =>
  isRoomFault(event) || (event.type === 'presence' && event.state === 'silent');

/** Returns a filter, for the newest entries first, that accepts a received packet after which its link was silent. */
function trackSilences(): (entry: Entry) => boolean {
  const nextMs = new Map<string, number>();
  return ({ atMs, record: { sid, event } }) => {
    if (event.topic !== 'packet' || event.type !== 'received') return false;
    const link = `${event.peer} ${sid}`;
    const isLast = (nextMs.get(link) ?? Infinity) - atMs > SILENCE_MS;
    nextMs.set(link, atMs);
    return isLast;
  };
}

/**
 * Returns a filter that accepts a `seat` event only if the seat's role or status changed. Most `seat` events change
 * only zxids.
 */
function trackRoles(): (peer: bigint, seat: SeatView | null) => boolean {
  const roles = new Map<bigint, string>();
  return (peer, seat) => {
    const { presence, state, serving, kind, epoch, isLoading, isSlowed, logEnd } = seat ?? {};
    const role = [presence, state, serving, kind, epoch, isLoading, isSlowed];
    const key = [...role, logEnd?.lacksAfter, seat?.viewerCount].join();
    const isNew = roles.get(peer) !== key;
    roles.set(peer, key);
    return isNew;
  };
}

/**
 * Returns a filter for the events that a write's row needs: its proposal, its commit, one `applied` event, and both
 * ends of one PROPOSAL message for the label.
 */
function trackListedEvents(): (entry: Entry) => boolean {
  const firsts = new Map<string, object>();
  return ({ row, record: { event } }) => {
    const isProposal = row?.type === 'message' && row.kind === 'proposal';
    const isNeeded = isProposal || ['proposed', 'committed', 'applied'].includes(event.type);
    if (!isNeeded || !('zxid' in event)) return false;
    const key = `${event.zxid} ${isProposal ? 'message' : event.type}`;
    if (!firsts.has(key)) firsts.set(key, row ?? event);
    return firsts.get(key) === (row ?? event);
  };
}

function* filterInSlices(
  entries: readonly Entry[],
  keeps: (entry: Entry) => boolean,
): Sliced<readonly Entry[]> {
  const kept: Entry[] = [];
  for (let from = 0; from < entries.length; from += SLICE_ENTRY_COUNT) {
    kept.push(...entries.slice(from, from + SLICE_ENTRY_COUNT).filter(keeps));
    yield;
  }
  return kept;
}
