/**
 * Finds when a write becomes durable: the time from which it survives even if all servers lose power and only a
 * majority restarts. ZooKeeper guarantees that the client's acknowledgement never comes earlier.
 */

import { countLeading } from '../../core/base/binarySearch.ts';
import type { Sid } from '../../core/wire/ids.ts';
import { WriteTracker, hasWrite, type WriteId } from './writeTracker.ts';
import { isLostInRun, playTo } from './continuations.ts';
import type { LabWorld } from './labWorld.ts';
import type { Disks, Pace, Run } from '../../inspect/runs/run.ts';
import { Playback } from './playback.ts';
import { restartFromDisks, listSurvivorGroups } from './powerCut.ts';

/** How long to wait for a reply. It may never arrive, for example if the server is partitioned. */
const WRITE_TIMEOUT_MS: Readonly<Record<Pace, number>> = { quick: 1_000, real: 10_000 };
/**
 * How many different surviving majorities to try with each seed. Each new seed needs a replay of
 * the run, which is the main cost.
 */
const GROUPS_PER_SEED_COUNT = 3;
const FIRST_SALT = 'seed0';

export interface WriteTimingQuery {
  readonly run: Run;
  /** The index of the write among the run's commands. */
  readonly at: number;
  readonly count: number;
}

/** Times are relative to when the client sent the request. A time is null if the event was not observed. */
export interface WriteTiming {
  /** The time from which the write survives a power cut. */
  readonly safeAfterMs: number | null;
  readonly answeredAfterMs: number | null;
  readonly isRefused?: true;
  /**
   * Set if the write would have survived a power cut, but a later fault of the run, such as a wiped disk, loses it.
   */
  readonly isLostLater?: true;
}

/** Yields one result for each combination of seed and surviving majority, and null between slices of work. */
export function* measureWriteTimings({
  run,
  at,
  count,
}: WriteTimingQuery): Generator<WriteTiming | null, void> {
  if (run.commands[at] === undefined) throw new RangeError(`the run has no command ${at}`);
  // Check separately whether the write is lost by the end of the run. `traceWrite` stops soon after
  // the reply, so it misses later faults.
  const isLost = at < run.commands.length - 1 && (yield* isLostInRun(run, at));
  let trace = yield* traceWrite(run, at, FIRST_SALT);
  const groups = listSurvivorGroups(trace.world);
  const groupCount = Math.min(groups.length, GROUPS_PER_SEED_COUNT);
  for (let index = 0; index < count; index++) {
    if (index > 0 && index % groupCount === 0) {
      trace = yield* traceWrite(run, at, `seed${Math.floor(index / groupCount)}`);
    }
    const survivors = groups[index % groups.length] ?? [];
    const afterMs = safeAfterMs(trace, survivors);
    yield {
      safeAfterMs: isLost ? null : afterMs,
      ...(isLost && afterMs !== null && { isLostLater: true }),
      answeredAfterMs: trace.answeredAfterMs,
      ...(trace.isRefused && { isRefused: true }),
    };
  }
}

/** The durable contents of the disks, sampled `afterMs` after the request was sent. */
interface DiskSample {
  readonly afterMs: number;
  readonly disks: Disks;
}

interface WriteTrace {
  readonly world: LabWorld;
  readonly salt: string;
  /** Null if the client never sent the write. */
  readonly write: WriteId | null;
  readonly moments: readonly DiskSample[];
  readonly isRefused: boolean;
  readonly answeredAfterMs: number | null;
}

/**
 * Records the states of the disks after a write is sent. The run's later commands are played too, since one of them
 * may lose the write.
 *
 * The run is reseeded when the request is sent. It is played for twice the reply's latency, because with a rule
 * disabled the reply can arrive before the write is durable.
 */
function* traceWrite(run: Run, at: number, salt: string): Generator<null, WriteTrace> {
  const write = new WriteTracker(run, at);
  const playback = new Playback(run, write);
  yield* playTo(playback, { eventCount: 0, commandCount: at + 1, timeMs: 0 });
  const { world } = playback;
  const { time } = world;
  const sentMs = time.nowMs;
  // The first trace is not reseeded. It keeps the run's own timing, so that the results include
  // what the user has seen.
  if (salt !== FIRST_SALT) world.reroll(salt);
  const changed = watchDisks(world);
  let disks = world.durableDisks();
  const moments: DiskSample[] = [{ afterMs: 0, disks }];
  let replyAfterMs: number | null = null;
  let endMs = sentMs + WRITE_TIMEOUT_MS[run.setup.pace];
  while (playback.stepBy(endMs)) {
    const afterMs = time.nowMs - sentMs;
    if (replyAfterMs === null && write.outcome !== null) {
      replyAfterMs = afterMs;
      // If the connection was lost instead, keep playing: the write's fate depends on the next leader.
      if (write.outcome.kind !== 'unknown') endMs = sentMs + 2 * afterMs;
    }
    if (changed.size === 0) continue;
    disks = new Map([...disks, ...world.durableDisks(changed)]);
    changed.clear();
    moments.push({ afterMs, disks });
  }
  const answeredAfterMs = write.outcome?.kind === 'done' ? replyAfterMs : null;
  return {
    world,
    salt,
    write: write.id,
    moments,
    answeredAfterMs,
    isRefused: write.isRefused(world.ensemble),
  };
}

/** Returns a set to which each server is added when its disk changes. */
function watchDisks({ ensemble }: LabWorld): Set<Sid> {
  const changed = new Set<Sid>();
  for (const sid of ensemble.sids) ensemble.machine(sid).disk.watch(() => changed.add(sid));
  return changed;
}

/**
 * Returns the time of the first disk state from which a restart recovers the write, or null if the last state does
 * not. Once a new leader has dropped a write, the write never comes back. So if the last state has the write, a
 * binary search finds the first one with only a few simulated power cuts.
 */
function safeAfterMs(
  { world, salt, write, moments }: WriteTrace,
  survivors: readonly number[],
): number | null {
  const last = moments.at(-1);
  if (write === null || last === undefined) return null;
  const isLost = ({ disks }: DiskSample): boolean => {
    const { ensemble, leader } = restartFromDisks(world, disks, survivors, salt);
    return leader === null || !hasWrite(ensemble, leader, write);
  };
  return isLost(last)
    ? null
    : (moments[countLeading(moments.slice(0, -1), isLost)]?.afterMs ?? null);
}
