/** Diagnoses slow, full and failed disks. Pure. */

import type { Cause } from '../incident.ts';
import type { ServerLane } from '../lanes.ts';
import type { LogEventType } from '../logEvent.ts';
import { createLineClue, createGeneralClue, formatClueSeconds, formatLaneNames } from './clues.ts';
import { sampleEvenly, computeTimeSpan, splitIntoBursts } from './grouping.ts';
import {
  type AlignedSilence,
  type Occurrence,
  type OccurrenceOf,
  type MergedLog,
  listSilencesByEnd,
} from './mergedLog.ts';
import type { Availability } from './outages.ts';
import { between, firstBetween, findLastAtOrBefore } from './timeSearch.ts';

/** Fewer slow flushes than this are normal on a busy machine. */
const MANY_SLOW_FLUSHES = 3;
/** Slow flushes closer together than this form one episode. */
const BURST_GAP_MS = 5 * 60_000;
/**
 * If a slow flush and a silence in the log agree in length to within this ratio, the process was
 * paused. The flush then does not indicate a slow disk.
 */
const SAME_PAUSE_FRACTION = 0.8;
const STAGES: ReadonlySet<LogEventType> = new Set(['started', 'upToDate', 'established']);
/** Number of messages that peers must receive from a silent server to prove that it was running. */
const MIN_ACTIVITY_COUNT = 2;
const MARGIN_MS = 500;
/** A shorter silence may just be an idle server. */
const MIN_SILENCE_MS = 3_000;

export const SLOW_DISK_REMEDY =
  'Put the transaction log (dataLogDir) on a fast disk of its own, and keep the machine from swapping.';

/**
 * Whether the entry is a flush shorter than the minimum session timeout (two ticks). One such flush
 * cannot expire a session or break the quorum.
 */
export const isHarmlessFlush = ({ event }: Occurrence, log: MergedLog): boolean =>
  event.type === 'flushWasSlow' && event.tookMs < 2 * log.tickMs;

export function diagnoseSlowDisks(log: MergedLog, { served }: Availability): readonly Cause[] {
  const flushes = log.lanes
    .flatMap((lane) => flushesOutsidePauses(lane, log))
    .sort((one, other) => one.atMs - other.atMs);
  return log.lanes.flatMap((lane) => {
    const slow = flushes.filter((each) => each.lane === lane);
    const elsewhere = flushes.filter((each) => each.lane !== lane);
    return splitIntoBursts(slow, BURST_GAP_MS).flatMap(
      (burst) => slowDisk(lane, burst, elsewhere, served.has(lane), log) ?? [],
    );
  });
}

function slowDisk(
  lane: ServerLane,
  slow: readonly OccurrenceOf<'flushWasSlow'>[],
  elsewhere: readonly Occurrence[],
  hasServed: boolean,
  log: MergedLog,
): Cause | null {
  const span = computeTimeSpan(slow);
  const longestMs = Math.max(...slow.map(({ event }) => event.tookMs));
  const [fromMs, toMs] = [span.fromMs - longestMs, span.toMs + longestMs];
  const late = between(log.of('learnerLate'), fromMs, toMs).filter(
    (each) => log.lateLearnerOf(each) === lane.myid,
  );
  const isRare =
    slow.length < MANY_SLOW_FLUSHES && slow.every((each) => isHarmlessFlush(each, log));
  if (isRare && hasServed && late.length === 0) return null;
  // A paused process makes a flush look slow too. If the server logged anything during the flush,
  // it was not paused.
  const ranMeanwhile = slow.some(
    ({ atMs, event }) =>
      firstBetween(
        log.entriesOf(lane),
        atMs - event.tookMs + MARGIN_MS + 1,
        atMs - MARGIN_MS - 1,
      ) !== undefined,
  );
  const isSevere = late.length > 0 || slow.length >= 2 * MANY_SLOW_FLUSHES;
  const others = between(elsewhere, fromMs, toMs);
  return {
    kind: 'slowDisk',
    certainty: isSevere && ranMeanwhile ? 'certain' : 'likely',
    basis: 'loggedReason',
    title: `The disk of ${formatLaneNames([lane])} was slow.`,
    text:
      late.length > 0
        ? `Flushing the transaction log took up to ${formatClueSeconds(longestMs)}, so the leader dropped this server.`
        : `Flushing the transaction log took up to ${formatClueSeconds(longestMs)}. A server acknowledges a write only once it is on disk, so clients may have waited.`,
    remedy: SLOW_DISK_REMEDY,
    servers: [lane.server],
    span,
    evidence: [
      ...sampleEvenly(slow).map((each) =>
        createLineClue(
          `Flushing the transaction log took ${formatClueSeconds(each.event.tookMs)}.`,
          each,
        ),
      ),
      ...sampleEvenly(late).map((each) =>
        createLineClue('The leader gave up waiting for this server.', each),
      ),
    ],
    against: sampleEvenly(others, 2).map((each) =>
      createLineClue(
        'Another server’s disk was slow too. Perhaps they share one, or a machine.',
        each,
      ),
    ),
  };
}

/**
 * Returns a server's slow flushes, except those that only appear slow because the process was
 * paused.
 */
function flushesOutsidePauses(
  lane: ServerLane,
  log: MergedLog,
): readonly OccurrenceOf<'flushWasSlow'>[] {
  const silences = listSilencesByEnd(lane, log);
  return log.of('flushWasSlow', lane).filter(({ atMs, event: { tookMs } }) => {
    const pause = firstBetween(log.of('pauseSeen', lane), atMs - tookMs + 1, atMs + tookMs - 1);
    const spansSilence = between(silences, atMs - MARGIN_MS, atMs + MARGIN_MS).some(
      ({ fromMs, toMs }) =>
        tookMs >= SAME_PAUSE_FRACTION * (toMs - fromMs) &&
        toMs - fromMs >= SAME_PAUSE_FRACTION * tookMs &&
        tookMs >= log.syncLimitMs,
    );
    return pause === undefined && !spansSilence;
  });
}

const FULL_DISK_REMEDY =
  'Free some space, then restart the server. Set autopurge.purgeInterval so that ZooKeeper deletes old snapshots and logs; do not delete the newest ones by hand.';

export function diagnoseFullDisks(log: MergedLog): readonly Cause[] {
  return log.lanes.flatMap((lane) => {
    const failed = log.of('diskFailed', lane);
    const [first] = failed;
    if (first === undefined) return unwritableLog(lane, log) ?? [];
    const { isFull, message } = first.event;
    return {
      kind: 'fullDisk',
      // Other write errors do not prove a failed disk. For example, the volume may be mounted
      // read-only by mistake.
      certainty: isFull ? 'certain' : 'likely',
      basis: 'loggedReason',
      title: `The disk of ${formatLaneNames([lane])} ${isFull ? 'was full' : 'failed'}.`,
      text: 'A server that cannot write to its disk cannot acknowledge transactions, so it leaves the quorum or exits.',
      remedy: isFull
        ? FULL_DISK_REMEDY
        : 'Check dmesg for disk errors, and that the volume is mounted writable.',
      servers: [lane.server],
      span: computeTimeSpan(failed),
      evidence: sampleEvenly(failed).map((each) =>
        createLineClue(`It could not write: ${message}.`, each),
      ),
      against: [],
    };
  });
}

/**
 * Infers a full disk when peers hear from a server while its own log is silent: it is running, but
 * cannot write its log.
 */
function unwritableLog(lane: ServerLane, log: MergedLog): Cause | null {
  if (log.hasDuplicateId(lane)) return null;
  const stages = log.entriesOf(lane).filter(({ event }) => STAGES.has(event.type));
  for (const silence of log.silencesOf(lane)) {
    const { fromMs, toMs } = silence;
    // A server that is starting may log nothing for a while.
    const isStarting = findLastAtOrBefore(stages, fromMs)?.event.type === 'started';
    if (isStarting || toMs - fromMs < MIN_SILENCE_MS) continue;
    const signs = listActivity(lane, silence, log);
    if (signs.length < MIN_ACTIVITY_COUNT) continue;
    return {
      kind: 'fullDisk',
      certainty: 'likely',
      basis: 'guess',
      title: `The disk of ${formatLaneNames([lane])} was probably full.`,
      text: `It logged nothing for ${formatClueSeconds(silence.toMs - silence.fromMs)}, while the others heard from it. That usually means a full disk, which often holds the transaction log too.`,
      remedy: FULL_DISK_REMEDY,
      servers: [lane.server],
      span: { fromMs: silence.fromMs, toMs: silence.toMs },
      evidence: [
        ...sampleEvenly(signs).map((each) => createLineClue('Another server hears from it.', each)),
        {
          text: 'Its own log is silent until this line.',
          atMs: silence.toMs,
          server: lane.server,
          place: silence.place,
        },
      ],
      against: [createGeneralClue('No line says that the disk was full.', lane)],
    };
  }
  return null;
}

function listActivity(
  lane: ServerLane,
  { fromMs, toMs }: AlignedSilence,
  log: MergedLog,
): readonly Occurrence[] {
  const came = between(log.of('learnerCame'), fromMs, toMs).filter(
    ({ event }) => Number(event.learner) === lane.myid,
  );
  const voted = between(log.of('vote'), fromMs, toMs).filter(
    ({ event }) => Number(event.peer) === lane.myid && event.state === 'LOOKING',
  );
  return [...came, ...voted].filter((each) => {
    const marginMs = MARGIN_MS + log.uncertaintyBetween(lane, each.lane);
    return each.lane !== lane && each.atMs > fromMs + marginMs && each.atMs < toMs - marginMs;
  });
}
