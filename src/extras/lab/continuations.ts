/**
 * Simulates _continuations_ of a run: possible futures from one position, each with a different
 * seed. The simulator's state cannot be copied, so each continuation replays the run and then
 * reseeds. Continuations after a power cut depend only on the disks, and share one replay.
 */

import type { Sid } from '../../core/wire/ids.ts';
import { WriteTracker, hasWrite } from './writeTracker.ts';
import { type LabWorld, NO_LISTENER } from './labWorld.ts';
import { measureLongestOutageMs } from './outages.ts';
import { type RunPosition, Playback } from './playback.ts';
import { restartFromDisks, listSurvivorGroups } from './powerCut.ts';
import type { Pace, Run } from '../../inspect/runs/run.ts';
import { findLastWriteIndex } from './scriptWrites.ts';
import { servingLeader } from './servingLeader.ts';

/** How long to simulate each continuation. This covers every timeout between servers and the election that follows. */
export const CONTINUATION_DURATION_MS: Readonly<Record<Pace, number>> = {
  quick: 5_000,
  real: 60_000,
};
/** Number of events per slice of work, small enough that a new query waits only a few milliseconds. */
const SLICE_COUNT = 2_000;

/**
 * The fault injected at the start of each continuation. With `powerCut`, all servers lose power and only a majority restarts.
 */
export type ContinuationFault = 'nothing' | 'leaderCrashes' | 'powerCut';

export interface ContinuationQuery {
  readonly run: Run;
  readonly position: RunPosition;
  readonly fault: ContinuationFault;
  readonly count: number;
}

export interface Continuation {
  /** The final leader, or null. */
  readonly leader: number | null;
  /** The longest time without a leader. */
  readonly outageMs: number;
  /**
   * Whether the run's latest write survives, or null if the run has no write. If the continuation ends without a
   * leader, this is the outcome after all voters have restarted.
   */
  readonly hasWrite: boolean | 'refused' | null;
}

/** Yields each continuation, and null between slices of work. */
export function* simulateContinuations(
  query: ContinuationQuery,
): Generator<Continuation | null, void> {
  if (query.fault === 'powerCut') yield* afterPowerCut(query);
  else for (let index = 0; index < query.count; index++) yield* playContinuation(query, index);
}

/** Returns the salt that reseeds a continuation. It depends only on the index, so results are reproducible. */
const saltOf = (index: number): string => `continuation${index}`;

function* afterPowerCut({
  run,
  position,
  count,
}: ContinuationQuery): Generator<Continuation | null, void> {
  const { playback, write } = yield* replayTo(run, position);
  const disks = playback.world.durableDisks();
  const groups = listSurvivorGroups(playback.world);
  for (let index = 0; index < count; index++) {
    const survivors = groups[index % groups.length] ?? [];
    const { world, leader, outageMs } = restartFromDisks(
      playback.world,
      disks,
      survivors,
      saltOf(index),
    );
    yield { leader: numberOf(leader), outageMs, hasWrite: survives(write, world, saltOf(index)) };
  }
}

function* playContinuation(
  query: ContinuationQuery,
  index: number,
): Generator<Continuation | null, void> {
  const { run, position, fault } = query;
  const { playback, write } = yield* replayTo(run, position);
  const { world } = playback;
  const { ensemble } = world;
  world.reroll(saltOf(index));
  const before = servingLeader(ensemble);
  if (fault === 'leaderCrashes' && before !== null) {
    world.inject({ verb: 'crash', servers: [Number(before)] });
  }
  const outageMs = yield* measureLongestOutageMs(playback, {
    commandCount: position.commandCount,
    endMs: position.timeMs + CONTINUATION_DURATION_MS[run.setup.pace],
    from: 'now',
  });
  const leader = servingLeader(ensemble);
  yield { leader: numberOf(leader), outageMs, hasWrite: survives(write, world, saltOf(index)) };
}

const numberOf = (sid: Sid | null): number | null => (sid === null ? null : Number(sid));

interface Past {
  readonly playback: Playback;
  /** The latest write, or null. */
  readonly write: WriteTracker | null;
}

/** Replays the run up to `position` and discards its later commands. */
function* replayTo(run: Run, position: RunPosition): Generator<null, Past> {
  const at = findLastWriteIndex(run, position);
  const write = at === null ? null : new WriteTracker(run, at);
  const commands = run.commands.slice(0, position.commandCount);
  const playback = new Playback({ ...run, commands }, write ?? NO_LISTENER);
  yield* playTo(playback, position);
  return { playback, write };
}

export function* playTo(playback: Playback, position: RunPosition): Generator<null, void> {
  while (!playback.playTo(position, SLICE_COUNT)) yield null;
}

/** Whether the write at index `at` is gone once the run's last command has had its effect. */
export function* isLostInRun(run: Run, at: number): Generator<null, boolean> {
  const write = new WriteTracker(run, at);
  const playback = new Playback(run, write);
  const endMs = (run.commands.at(-1)?.timeMs ?? 0) + CONTINUATION_DURATION_MS[run.setup.pace];
  while (!playback.playUntil(endMs, SLICE_COUNT)) yield null;
  return survives(write, playback.world, saltOf(0)) === false;
}

/**
 * Whether the write survives in this world. An ensemble without a leader is unavailable, but has not necessarily lost
 * the write. If only some of its voters have the write, all voters are restarted from their disks, and the new leader
 * decides.
 */
function survives(
  write: WriteTracker | null,
  world: LabWorld,
  salt: string,
): Continuation['hasWrite'] {
  if (write === null) return null;
  const { id } = write;
  if (id === null) return false;
  const { ensemble } = world;
  if (write.isRefused(ensemble)) return 'refused';
  const leader = servingLeader(ensemble);
  if (leader !== null) return hasWrite(ensemble, leader, id);
  const voters = [...world.members.votingMembers.keys()];
  const copyCount = voters.filter((sid) => hasWrite(ensemble, sid, id)).length;
  if (copyCount === 0 || copyCount === voters.length) return copyCount > 0;
  const recovery = restartFromDisks(world, world.durableDisks(), voters.map(Number), salt);
  // If the restart elects no leader either, no server has truncated the write, so it still exists.
  return recovery.leader === null || hasWrite(recovery.ensemble, recovery.leader, id);
}
