/**
 * Draws a chaos run from its seed: servers, settings, latencies and timed faults. A plan is plain data, so a failing
 * one can be shrunk and replayed.
 */

import type { PeerConfig } from '../../src/core/config/peerConfig.ts';
import type { SimDiskOptions } from '../../src/platform/sim/simDisk.ts';
import type { SimNetworkOptions } from '../../src/platform/sim/simNetwork.ts';
import { SimRandom } from '../../src/platform/sim/simRandom.ts';
import { drawFaults } from './drawFaults.ts';
import {
  type Members,
  withExtras,
  withInterruptedSnap,
  withLoneCandidate,
  withScattered,
} from './drawExtras.ts';
import { withReconfigs } from './drawReconfigs.ts';
import { drawShortIntervals, withWide } from './drawWide.ts';
import type { Fault } from './fault.ts';
import { groupLines } from './faults/changeMembers.ts';

export interface RunPlan {
  readonly seed: number;
  readonly participantCount: number;
  readonly observerCount: number;
  /** Further servers, which are not in the initial configuration. */
  readonly joinerCount?: number;
  /** Group and weight lines; empty for a majority quorum. */
  readonly memberLines: readonly string[];
  readonly config: Partial<PeerConfig>;
  readonly network: SimNetworkOptions;
  readonly disk: SimDiskOptions;
  /** The speed of each server's clock. */
  readonly clockRates: readonly number[];
  readonly clientCount: number;
  /** Enables the requests in `rareRequests.ts`. */
  readonly isWide: boolean;
  readonly faults: readonly Fault[];
  /** When the fault phase ends and the recovery phase starts. */
  readonly faultPhaseMs: number;
  /** The fault phase also ends after this many events. */
  readonly maxEventCount: number;
}

export interface PlanOptions {
  /** The minimum and maximum number of servers, observers included. */
  readonly servers: readonly [number, number];
  readonly maxEventCount: number;
  /** Adds fault sequences, slow readers and restarts with any changeable setting. */
  readonly extras: boolean;
  /** Adds the faults of `drawWide.ts`, the requests of `rareRequests.ts` and short maintenance intervals. */
  readonly wide: boolean;
  /** With `wide`, turns on read-only mode for a quarter of the seeds. */
  readonly readOnly: boolean;
  /** For a quarter of the seeds, flushes wait for more transactions, as they do in Node. */
  readonly largeGroups: boolean;
  /** Enables dynamic reconfiguration and adds `reconfig` requests. */
  readonly reconfig: boolean;
}

const DEFAULT_PLAN_OPTIONS: PlanOptions = {
  servers: [1, 9],
  maxEventCount: 40_000,
  extras: true,
  wide: true,
  readOnly: true,
  largeGroups: true,
  reconfig: false,
};

const READ_ONLY_MODE = { readOnlyModeEnabled: true, localSessionsEnabled: true };

/** Time from the last fault to the end of the fault phase. */
export const FINAL_GAP_MS = 300;

export function drawPlan(seed: number, options: Partial<PlanOptions> = {}): RunPlan {
  const { servers, maxEventCount, extras, wide, readOnly, largeGroups, reconfig } = {
    ...DEFAULT_PLAN_OPTIONS,
    ...options,
  };
  const random = new SimRandom(seed, 'plan');
  const serverCount = drawServerCount(random, servers);
  const observerCount = random.chance(0.3) ? Math.min(random.integer(1, 2), serverCount - 1) : 0;
  const participantCount = serverCount - observerCount;
  const allowsDiskLoss = participantCount >= 3 && random.chance(0.4);
  const usual = drawFaults(random.fork('faults'), serverCount, participantCount, allowsDiskLoss);
  const members = { serverCount, participantCount, allowsDiskLoss };
  const withExtra = extras ? withAllExtras(usual, random, members) : usual;
  const drawn = wide
    ? withWide(withExtra, random.fork('wide'), members).map(withAclChecks)
    : withExtra;
  const isReadOnlyMode = wide && readOnly && random.fork('readOnly').chance(0.25);
  const faults = isReadOnlyMode ? withLongPartition(drawn) : drawn;
  const plan: RunPlan = {
    seed,
    participantCount,
    observerCount,
    memberLines: drawMemberLines(random, participantCount),
    config: {
      ...drawConfig(random, allowsDiskLoss, participantCount),
      ...(wide ? drawShortIntervals(random.fork('intervals')) : {}),
      ...(isReadOnlyMode ? READ_ONLY_MODE : {}),
    },
    network: drawNetwork(random),
    // Choosing large groups draws no random numbers.
    disk: {
      ...drawDisk(random),
      ...(largeGroups && seed % 4 === 1 ? { prefersLargeGroups: true } : {}),
    },
    clockRates: Array.from({ length: serverCount }, () =>
      random.chance(0.7) ? 1 : random.between(0.97, 1.03),
    ),
    clientCount: random.integer(1, 4),
    isWide: wide,
    faults,
    faultPhaseMs: (faults.at(-1)?.atMs ?? 0) + FINAL_GAP_MS,
    maxEventCount,
  };
  return reconfig ? withReconfigs(plan, random.fork('reconfig')) : plan;
}

/** Starts with a partition that leaves the leader with uncommitted writes, and lasts until it is read-only. */
function withLongPartition(faults: readonly Fault[]): readonly Fault[] {
  const [atMs, endMs] = [1_000, 4_700];
  return [
    { kind: 'partition', atMs, shape: 'isolatedLeader', pick: 0, flapMs: null },
    { kind: 'repairAll', atMs: endMs },
    ...faults.map((fault) => ({ ...fault, atMs: fault.atMs + endMs })),
  ];
}

/** Clients use ACLs, so no server may skip ACL checks. */
function withAclChecks(fault: Fault): Fault {
  if (fault.kind !== 'restart' || fault.change?.skipACL === undefined) return fault;
  return { ...fault, change: { ...fault.change, skipACL: false } };
}

/** Each extra has its own random stream, so that a new one does not change the others. */
function withAllExtras(
  usual: readonly Fault[],
  random: SimRandom,
  members: Members,
): readonly Fault[] {
  const extras = withExtras(usual, random.fork('extras'), members);
  const scattered = withScattered(extras, random, members.serverCount);
  const candidates = withLoneCandidate(scattered, random.fork('loneCandidate'), members);
  return withInterruptedSnap(candidates, random.fork('interruptedSnap'), members);
}

/** Prefers three or five servers, the common sizes. */
function drawServerCount(random: SimRandom, [low, high]: readonly [number, number]): number {
  const usual = [3, 5].filter((count) => count >= low && count <= high);
  return usual.length > 0 && random.chance(0.7) ? random.pick(usual) : random.integer(low, high);
}

function drawMemberLines(random: SimRandom, participantCount: number): readonly string[] {
  if (participantCount < 5 || random.chance(0.85)) return [];
  return groupLines(Array.from({ length: participantCount }, (_, index) => index + 1));
}

function drawConfig(
  random: SimRandom,
  allowsDiskLoss: boolean,
  participantCount: number,
): Partial<PeerConfig> {
  return {
    standaloneEnabled: false,
    dbAutocreate: !allowsDiskLoss,
    snapCount: random.pick([3, 8, 30, 100_000]),
    snapshotSizeFactor: random.pick([-1, 0, 0.33, 0.33]),
    maxNotificationIntervalMs: random.pick([1_600, 5_000]),
    finalizeEarly: random.chance(0.7),
    forceSnapshotSync: random.chance(0.07),
    observerElectionDelayMs: 200,
    syncEnabled: random.chance(0.7),
    // In half of the runs observers connect to followers. That needs a follower, since a leader does not listen on
    // this port.
    observerMasterPort: random.chance(0.5) && participantCount > 1 ? 2_191 : 0,
    // Makes epochs run out of zxids after a few dozen transactions.
    ...(random.chance(0.1) ? { initialZxidCounter: 0xffff_ffe0n } : {}),
  };
}

function drawNetwork(random: SimRandom): SimNetworkOptions {
  const low = random.pick([0.05, 0.1, 1]);
  return {
    latencyMs: [low, low + random.pick([0.5, 1, 5, 25])],
    cutSegments: random.chance(0.3),
  };
}

function drawDisk(random: SimRandom): SimDiskOptions {
  return {
    flushMs: random.pick([
      [0.2, 0.6],
      [0.2, 0.6],
      [1, 8],
      [0.01, 20],
    ] as const),
    readMs: [0.02, 0.1],
    capacityBytes: Infinity,
    unflushed: random.chance(0.8) ? 'anyPrefix' : 'lost',
  };
}
