/**
 * Executes one chaos run in three phases: faults under client load, recovery, and final checks of trees, disks and
 * histories. The same plan gives the same run, byte for byte.
 */

import { type Sid, sid as sidOf, zxidToString } from '../../src/core/wire/ids.ts';
import { SimEnsemble, type SimEnsembleOptions } from '../../src/platform/sim/ensemble.ts';
import { ClientChecker } from './clientChecker.ts';
import { ClientLoad, type LoadContext } from './clientLoad.ts';
import { Coverage } from './coverage.ts';
import { checkDisk } from './diskCheck.ts';
import { faultText } from './fault.ts';
import { FaultInjector } from './faultInjector.ts';
import { clientName } from './faults/faultKind.ts';
import { ReadOnlyLoad } from './readOnlyLoad.ts';
import { type PlanOptions, type RunPlan, drawPlan } from './runPlan.ts';
import { Trace } from './runTrace.ts';
import { RunViolation } from '../../src/platform/sim/invariantChecks.ts';
import { ServerCounts } from './serverCounts.ts';
import { SessionTimes } from './sessionTimes.ts';
import { HeartbeatTracker } from './heartbeatTracker.ts';
import { SharedNodes } from './sharedNodes.ts';
import { TreeWalk } from './treeWalk.ts';
import { TreeModel } from './treeModel.ts';

const SHARED_NODES_COUNT = 3;
/** Virtual time allowed for recovery, including election backoff. None of 1,000 seeds took half as long. */
const LIVENESS_LIMIT_MS = 20_000;
/** Virtual time allowed for reading all trees, possibly over slow links. The slowest of 1,000 seeds took 17 s. */
const READING_LIMIT_MS = 60_000;
const POLL_MS = 20;
/** How often a paused client checks whether it may continue. */
const REST_MS = 500;

export interface RunReport {
  readonly plan: RunPlan;
  /** The failure message, or null if the run passed. */
  readonly failure: string | null;
  readonly eventCount: number;
  readonly virtualMs: number;
  readonly checkCount: number;
  readonly acknowledgedCount: number;
  readonly coverage: Coverage;
  readonly trace: Trace;
}

export interface RunOptions {
  /** Records every event, for reading or for comparing runs. */
  readonly trace: boolean;
}

export function runSeed(seed: number, options: Partial<PlanOptions & RunOptions> = {}): RunReport {
  return runPlan(drawPlan(seed, options), options);
}

export function runPlan(plan: RunPlan, options: Partial<RunOptions> = {}): RunReport {
  const run = new Run(plan, options.trace === true);
  let failure: string | null = null;
  try {
    run.play();
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    failure = `${error.name}: ${error.message}`;
    run.trace.note(run.nowMs, `FAILED: ${failure}`);
    if (error.name !== 'RunViolation' && error.name !== 'InvariantViolation') {
      failure += `\n${error.stack ?? ''}`;
    }
  }
  return { plan, failure, ...run.statistics() };
}

class Run {
  readonly trace: Trace;
  readonly #plan: RunPlan;
  readonly #ensemble: SimEnsemble;
  readonly #coverage = new Coverage();
  readonly #sessions = new SessionTimes(() => this.nowMs);
  readonly #heartbeats: HeartbeatTracker;
  readonly #tree = new TreeModel(this.#sessions);
  readonly #checker: ClientChecker;
  readonly #injector: FaultInjector;
  readonly #clients: ClientLoad[] = [];
  #readOnlyLoad: ReadOnlyLoad | null = null;
  /** The latest established epoch. */
  #epoch = -1n;
  #epochSinceMs = 0;
  #isRecovering = false;
  #restUntilMs = 0;
  /** With a nearly exhausted zxid counter, an epoch ends before all servers have joined unless clients pause. */
  #restsWhileAllJoin = false;

  constructor(plan: RunPlan, traced: boolean) {
    this.#plan = plan;
    this.#ensemble = new SimEnsemble(ensembleOptions(plan));
    for (let count = 0; count < (plan.joinerCount ?? 0); count++) this.#ensemble.addServer();
    const { simulation, invariants } = this.#ensemble;
    this.trace = new Trace(simulation, traced);
    this.#coverage.watch(simulation);
    this.#checker = new ClientChecker(this.#tree);
    invariants.onCommitted((_zxid, transaction) => this.#tree.apply(transaction));
    simulation.subscribe(['zab'], ({ event }) => {
      if (event.topic !== 'zab' || event.type !== 'established') return;
      this.#epoch = event.epoch;
      this.#epochSinceMs = this.nowMs;
    });
    simulation.subscribe(['peer'], ({ event }) => {
      if (event.topic !== 'peer' || event.type !== 'state') return;
      if (event.cause.kind === 'olderEpoch') this.#restartStaleLeader(event.cause.leader);
    });
    this.#heartbeats = new HeartbeatTracker(this.#ensemble, this.#sessions, (sid) =>
      this.#isCurrent(sid),
    );
    simulation.subscribe(['session'], ({ sid, event }) => {
      if (event.topic !== 'session' || event.type !== 'expired' || !this.#isCurrent(sid)) return;
      const { sessionId } = event;
      if (this.#clients.some((client) => client.uses(sessionId))) this.#sessions.expired(sessionId);
    });
    this.#injector = new FaultInjector({
      ensemble: this.#ensemble,
      allowsDiskLoss: plan.config.dbAutocreate === false,
      flushMs: plan.disk.flushMs,
      note: (what) => this.#note(what),
      pauseClients: (durationMs) => {
        this.#restUntilMs = this.nowMs + durationMs;
      },
    });
  }

  get nowMs(): number {
    return this.#ensemble.simulation.time.nowMs;
  }

  statistics(): Omit<RunReport, 'plan' | 'failure'> {
    const { time } = this.#ensemble.simulation;
    return {
      eventCount: time.eventCount,
      virtualMs: time.nowMs,
      checkCount:
        this.#checker.checkCount + this.#sessions.checkCount + this.#ensemble.invariants.checkCount,
      acknowledgedCount: this.#checker.acknowledgedCount,
      coverage: this.#coverage,
      trace: this.trace,
    };
  }

  /** Whether the server is in the latest epoch. */
  #isCurrent(sid: Sid): boolean {
    return this.#ensemble.status(sid)?.epoch === this.#epoch;
  }

  play(): void {
    this.#start();
    this.#injectFaults();
    this.#recover();
    this.#checkFinalState();
  }

  #start(): void {
    const ensemble = this.#ensemble;
    const { simulation } = ensemble;
    this.#plan.clockRates.forEach((rate, index) => {
      ensemble.machine(index + 1).clockSettings.rate = rate;
    });
    ensemble.startAll();
    const nodes = new SharedNodes(SHARED_NODES_COUNT);
    const context: LoadContext = {
      ensemble,
      checker: this.#checker,
      tree: this.#tree,
      isWide: this.#plan.isWide,
      sessions: this.#sessions,
      heartbeats: this.#heartbeats,
      note: (what) => this.#note(what),
      restMs: () =>
        this.#restsWhileAllJoin ? REST_MS : Math.max(0, this.#restUntilMs - this.nowMs),
      isCurrent: (sid) => this.#isCurrent(sid),
    };
    for (let index = 0; index < this.#plan.clientCount; index++) {
      const name = clientName(index + 1);
      const world = simulation.machine(name, NO_SID).boot();
      const random = simulation.random.fork(name);
      const client = new ClientLoad(context, world, name, nodes, random);
      this.#clients.push(client);
      client.start();
    }
    if (this.#plan.config.readOnlyModeEnabled === true) {
      const world = simulation.machine('reader', NO_SID).boot();
      const random = simulation.random.fork('reader');
      this.#readOnlyLoad = new ReadOnlyLoad(context, world, () => nodes.current(random));
    }
  }

  #injectFaults(): void {
    const { time } = this.#ensemble.simulation;
    for (const fault of this.#plan.faults) {
      time.schedule(fault.atMs, () => {
        // The event limit may have ended the fault phase early.
        if (this.#isRecovering) return;
        this.trace.note(time.nowMs, `FAULT: ${faultText(fault)}`);
        this.#injector.inject(fault);
      });
    }
    this.#until(
      () => time.nowMs >= this.#plan.faultPhaseMs || time.eventCount >= this.#plan.maxEventCount,
      Infinity,
    );
  }

  #recover(): void {
    this.#isRecovering = true;
    this.#injector.finish();
    this.#restsWhileAllJoin = this.#plan.config.initialZxidCounter !== undefined;
    this.#mustHappen('every server serves under one leader', () => {
      // A server may notice a failed disk only now.
      this.#injector.restartEnded();
      return this.#allServe();
    });
    this.#restsWhileAllJoin = false;
    for (const client of this.#clients) client.stop();
    this.#readOnlyLoad?.stop();
    this.#mustHappen('every client is served and done', () =>
      this.#clients.every(({ done }) => done),
    );
    this.#sessions.abandonAll();
    const abandonedMs = this.nowMs;
    this.#mustHappen(
      'every session has ended, the abandoned ones by their timeouts',
      () => this.#sessions.openCount === 0,
    );
    // A new leader resets every session's timeout.
    this.#sessions.checkAllEnded(Math.max(abandonedMs, this.#epochSinceMs));
    this.#mustHappen(
      'every emptied container is deleted',
      () => this.#tree.emptiedContainers.length === 0,
    );
  }

  /** A server that has accepted a later epoch cannot follow this leader. Restart the leader, as an operator would. */
  #restartStaleLeader(leader: Sid): void {
    if (!this.#isRecovering) return;
    this.#ensemble.simulation.time.schedule(0, () => {
      if (this.#ensemble.leader() !== leader) return;
      this.#note('leader restarted because a server had a later epoch');
      this.#ensemble.crash(leader);
      this.#ensemble.start(leader);
    });
  }

  #allServe(): boolean {
    const leader = this.#ensemble.leader();
    const epoch = leader === null ? null : this.#ensemble.status(leader)?.epoch;
    return this.#ensemble.sids.every((sid) => {
      const status = this.#ensemble.status(sid);
      const serves = status?.serving === true || this.#leadsOnly(sid);
      // An observer behind a follower may not know the leader.
      const agrees = status?.leader === leader || status?.leader === null;
      return serves && agrees && status?.epoch === epoch;
    });
  }

  /** Whether it leads with `leaderServes` off. */
  #leadsOnly(sid: Sid): boolean {
    return sid === this.#ensemble.leader() && !this.#ensemble.serving(sid);
  }

  #checkFinalState(): void {
    const { invariants, simulation, sids } = this.#ensemble;
    if (this.#plan.isWide) this.#checkCounters();
    for (const verdict of this.#checker.checkHistories()) this.#note(`history: ${verdict}`);
    invariants.checkCommittedDurable();
    const last = this.#tree.lastZxid;
    if (last === null) return;
    const orphans = this.#tree.orphans(last);
    if (orphans.length > 0) throw new RunViolation(`${orphans.join(', ')} outlived their sessions`);
    const walks = sids
      .filter((sid) => this.#ensemble.serving(sid))
      .map((sid) => new TreeWalk(this.#ensemble, this.#tree, this.#checker, sid));
    for (const walk of walks) walk.start();
    // The zxid counter may run out meanwhile, and the next leader may not serve clients.
    this.#mustHappen(
      'every tree is read',
      () => walks.every(({ done, sid }) => done || this.#leadsOnly(sid)),
      READING_LIMIT_MS,
    );
    const [first, ...others] = walks.filter(({ done }) => done);
    for (const walk of others) walk.compare(first ?? walk);
    const random = simulation.random.fork('disks');
    const sid = random.pick(sids.filter((one) => one !== this.#injector.flipped));
    const { disk } = this.#ensemble.machine(sid);
    const counter = this.#plan.config.initialZxidCounter ?? null;
    if (checkDisk(sid, disk, this.#tree, random, counter)) {
      this.#note('checked: replay of a prefix of a disk');
    }
  }

  /** Counters: once all clients have left, each server reports its znodes and no sessions, watches or requests. */
  #checkCounters(): void {
    const counts = new ServerCounts(this.#ensemble);
    const areRight = (): boolean => {
      const serving = this.#ensemble.sids.filter((sid) => this.#ensemble.serving(sid));
      return counts.areRight(serving, this.#tree.nodeCount);
    };
    if (this.#until(areRight, LIVENESS_LIMIT_MS)) return;
    throw new RunViolation(`wrong counters after all clients left: ${counts.wrong}`);
  }

  #mustHappen(what: string, condition: () => boolean, limitMs = LIVENESS_LIMIT_MS): void {
    if (this.#until(condition, limitMs)) return;
    const states = this.#ensemble.sids.map((sid) => `${sid}: ${this.#ensemble.describe(sid)}`);
    const last = this.#tree.lastZxid;
    throw new RunViolation(
      `timed out after ${limitMs} ms waiting until ${what} (${states.join('; ')}; committed ${last === null ? 'nothing' : zxidToString(last)})`,
    );
  }

  #until(condition: () => boolean, limitMs: number): boolean {
    const { time } = this.#ensemble.simulation;
    const endMs = time.nowMs + limitMs;
    while (!condition()) {
      if (time.nowMs >= endMs) return false;
      time.runFor(POLL_MS);
    }
    return true;
  }

  #note(what: string): void {
    this.#coverage.count(what);
    // The trace has already described the fault itself, in more detail.
    if (!/^fault: (?!damaged)/.test(what)) this.trace.note(this.nowMs, what);
  }
}

const NO_SID = sidOf(0);

function ensembleOptions(plan: RunPlan): SimEnsembleOptions {
  const { seed, participantCount, observerCount, memberLines, config, network, disk } = plan;
  return { seed, participantCount, observerCount, memberLines, config, network, disk };
}
