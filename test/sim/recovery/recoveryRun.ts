/** Plays a recovery plan on a simulated ensemble, brings a majority back, and measures how long it takes to serve. */

import { LogProbe, logStart } from '../../../src/cli/serverLog.ts';
import type { PeerConfig } from '../../../src/core/config/peerConfig.ts';
import type { QuorumVerifier } from '../../../src/core/config/quorumVerifier.ts';
import { parseQuorumVerifier } from '../../../src/core/config/configText.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { KeeperError } from '../../../src/core/wire/errorCodes.ts';
import { type Sid, sid as sidOf } from '../../../src/core/wire/ids.ts';
import { FAILPOINT_TOPICS, StepFinder } from '../../../src/faults/failpoints.ts';
import { machineName, serverLine, SUPER_USER } from '../../../src/platform/sim/members.ts';
import { SERVER_TOPICS, type Simulation } from '../../../src/platform/sim/simWorld.ts';
import type { ScriptedClient } from '../scriptedClient.ts';
import { ScriptedEnsemble } from '../scriptedEnsemble.ts';
import type { RecoveryFault, RecoveryPlan, Victim } from './recoveryPlan.ts';

export interface Recovery {
  /** From the moment a majority could communicate until it had committed a write. Infinity if it never did. */
  readonly tookMs: number;
  readonly lostWrites: readonly string[];
  /** The longest time for which no leader served. */
  readonly longestOutageMs: number;
  /** Each server's log, as `tabkeeper server` writes it. */
  readonly logs: readonly string[];
  /** The faults that were aimed at a running server, except failpoints and changes of role. */
  readonly struck: readonly Strike[];
  /** Every server that has served as the leader. */
  readonly leaders: readonly number[];
  /** The servers that are down or frozen at the end. */
  readonly away: readonly number[];
}

interface Strike {
  readonly kind: RecoveryFault['kind'];
  readonly sid: number;
}

const GIVE_UP_MS = 300_000;
const WRITE_PAUSE_MS = 200;
const SETTLE_MS = 50;
const SESSION_TIMEOUT_MS = 40_000;
const LOG_START_MS = Date.UTC(2026, 0, 1);

export class RecoveryRun {
  readonly #plan: RecoveryPlan;
  readonly #ensemble: ScriptedEnsemble;
  readonly #frozen = new Set<Sid>();
  readonly #cuts: (readonly [string, string])[] = [];
  readonly #failpoints = new Map<Sid, { finder: StepFinder; group: symbol }>();
  /** Each server's active and next configuration. Any of them may need a majority. */
  readonly #configs = new Map<Sid, readonly QuorumVerifier[]>();
  readonly #acknowledged: string[] = [];
  /** The client that waits for each server's reply. */
  readonly #waiting = new Map<Sid, ScriptedClient>();
  readonly #logs = new Map<Sid, string[]>();
  readonly #logProbes = new Map<Sid, LogProbe>();
  readonly #struck: Strike[] = [];
  readonly #leaders = new Set<Sid>();
  /** When the latest acknowledged write was sent. */
  #lastWriteMs = -Infinity;
  #outageSinceMs: number | null = null;
  #longestOutageMs = 0;
  #isRestoring = false;

  constructor(plan: RecoveryPlan, settings: Partial<PeerConfig>) {
    this.#plan = plan;
    this.#ensemble = new ScriptedEnsemble({
      seed: plan.seed,
      participantCount: plan.voterCount,
      observerCount: plan.serverCount - plan.voterCount,
      config: { ...settings, reconfigEnabled: true, superDigest: SUPER_USER.digest },
    });
    const { simulation } = this.#ensemble;
    if (plan.hasQuickDials) speedUpDials(simulation);
    simulation.subscribe(SERVER_TOPICS, (record) => this.#observe(record));
    simulation.subscribe(FAILPOINT_TOPICS, (record) => this.#checkFailpoint(record));
  }

  async play(): Promise<Recovery> {
    const ensemble = this.#ensemble;
    const { simulation } = ensemble;
    for (const sid of ensemble.sids) this.#start(sid);
    await ensemble.untilServing();
    this.#keepWriting();
    await ensemble.until(() => this.#acknowledged.length > 0, 'the first write is acknowledged');
    for (const { afterMs, fault } of this.#plan.steps) {
      await this.#sleep(afterMs);
      this.#inject(fault);
    }
    this.#failpoints.clear();
    await this.#restoreMajority();
    const startMs = this.#nowMs;
    const hasRecovered = await simulation.until(() => this.#lastWriteMs > startMs, GIVE_UP_MS);
    const tookMs = hasRecovered ? this.#nowMs - startMs : Infinity;
    const tree = ensemble.memory(this.#servingLeaders().at(-1) ?? 1);
    const lostWrites = this.#acknowledged.filter((path) => (tree?.getNode(path) ?? null) === null);
    return {
      tookMs,
      lostWrites: hasRecovered ? lostWrites : [],
      longestOutageMs: this.#longestOutageMs,
      logs: [...this.#logs.values()].map((lines) => `${lines.join('\n')}\n`),
      struck: this.#struck,
      leaders: [...this.#leaders].map(Number),
      away: ensemble.sids.filter((sid) => this.#isOut(sid)).map(Number),
    };
  }

  get #nowMs(): number {
    return this.#ensemble.simulation.time.nowMs;
  }

  async #sleep(durationMs: number): Promise<void> {
    await this.#ensemble.simulation.until(() => false, durationMs);
  }

  #start(sid: Sid): void {
    const ensemble = this.#ensemble;
    const lines = this.#logs.get(sid) ?? [];
    this.#logs.set(sid, lines);
    // The client has no timeout, so it would wait for ever for a server that lost power during its handshake.
    this.#waiting.get(sid)?.disconnect();
    ensemble.start(sid);
    const clock = ensemble.machine(sid).world?.clock;
    if (clock === undefined) throw new Error(`server ${sid} did not start`);
    const write = (line: string): void =>
      void lines.push(`${new Date(LOG_START_MS + this.#nowMs).toISOString()} ${line}`);
    logStart(ensemble.configOf(sid), { clock, write });
    this.#logProbes.set(sid, new LogProbe(sid, () => {}, { clock, write }));
  }

  #observe({ sid, event }: ProbeRecord): void {
    const logProbe = this.#logProbes.get(sid);
    if (logProbe?.watches(event.topic) === true) logProbe.emit(event);
    if (event.type === 'membership') {
      const configs = [event.active, event.next].flatMap((config) => config?.text ?? []);
      this.#configs.set(sid, configs.map(parseQuorumVerifier));
    }
    if (event.type !== 'serving') return;
    for (const leader of this.#servingLeaders()) this.#leaders.add(leader);
    this.#trackOutage();
  }

  #trackOutage(): void {
    if (this.#servingLeaders().length === 0) {
      this.#outageSinceMs ??= this.#nowMs;
      return;
    }
    const outageMs = this.#nowMs - (this.#outageSinceMs ?? this.#nowMs);
    this.#longestOutageMs = Math.max(this.#longestOutageMs, outageMs);
    this.#outageSinceMs = null;
  }

  /** A deposed leader serves until it notices, so there may be several. The newest comes last. */
  #servingLeaders(): readonly Sid[] {
    return this.#ensemble.running
      .flatMap((sid) => this.#ensemble.status(sid) ?? [])
      .filter(({ sid, state, serving }) => serving && state === 'LEADING' && !this.#frozen.has(sid))
      .sort((one, other) => Number(one.epoch - other.epoch))
      .map(({ sid }) => sid);
  }

  /** Writes through the newest leader, so that a slow client does not count as a slow recovery. */
  #keepWriting(): void {
    const world = this.#ensemble.clientMachine().boot();
    const clients = new Map<Sid, ScriptedClient>();
    let writeCount = 0;
    const writeNext = (): void => {
      world.clock.after(WRITE_PAUSE_MS, writeNext);
      const leader = this.#servingLeaders().at(-1);
      if (leader === undefined || this.#waiting.has(leader)) return;
      const client = clients.get(leader) ?? this.#ensemble.clientOn(world, SESSION_TIMEOUT_MS);
      clients.set(leader, client);
      this.#waiting.set(leader, client);
      void this.#write(client, leader, `/w${writeCount++}`).then(() =>
        this.#waiting.delete(leader),
      );
    };
    writeNext();
  }

  async #write(client: ScriptedClient, server: Sid, path: string): Promise<void> {
    try {
      if (!client.connected) await client.connect(this.#ensemble.clientAddress(server));
      const sentMs = this.#nowMs;
      await client.create(path, new Uint8Array(1));
      this.#acknowledged.push(path);
      this.#lastWriteMs = sentMs;
    } catch (error) {
      // A write that fails promises nothing.
      if (!(error instanceof KeeperError)) throw error;
    }
  }

  #resolve(victim: Victim): Sid | undefined {
    if (victim !== 'leader') return sidOf(victim);
    return this.#ensemble.running.find((sid) => this.#ensemble.status(sid)?.state === 'LEADING');
  }

  #isOut(sid: Sid): boolean {
    return this.#frozen.has(sid) || this.#ensemble.status(sid) === null;
  }

  #crash(sid: Sid, how: 'reset' | 'silent'): void {
    // Test ensembles do not flush, because their crashes spare the kernel.
    this.#ensemble.crash(sid, how, this.#ensemble.configOf(sid).forceSync ? undefined : 'kept');
    this.#frozen.delete(sid);
    this.#trackOutage();
  }

  #revive(sid: Sid): void {
    if (this.#frozen.delete(sid)) this.#ensemble.machine(sid).thaw();
    else this.#start(sid);
    this.#trackOutage();
  }

  #inject(fault: RecoveryFault): void {
    const ensemble = this.#ensemble;
    const { network } = ensemble.simulation;
    switch (fault.kind) {
      case 'heal':
        for (const [from, to] of this.#cuts.splice(0)) network.unblock(from, to);
        return;
      case 'slow': {
        const { from, to, delayMs } = fault;
        return network.setLatency(machineName(from), machineName(to), [delayMs, delayMs]);
      }
      case 'revive': {
        const out = ensemble.sids.filter((sid) => this.#isOut(sid));
        const sid = out[fault.pick % out.length];
        return sid === undefined ? undefined : this.#revive(sid);
      }
      case 'failpoint': {
        const group = Symbol(fault.step);
        const victim = fault.victim === 'anyone' ? null : this.#resolve(fault.victim);
        for (const sid of ensemble.sids.filter((each) => victim === null || each === victim)) {
          this.#failpoints.set(sid, {
            finder: new StepFinder({ step: fault.step, path: null }),
            group,
          });
        }
        return;
      }
      default: {
        const sid = this.#resolve(fault.victim);
        if (sid !== undefined) this.#strike(fault, sid);
      }
    }
  }

  #strike(fault: RecoveryFault, sid: Sid): void {
    const ensemble = this.#ensemble;
    const { network } = ensemble.simulation;
    if (fault.kind === 'changeRole') return void this.#changeRole(sid);
    if (this.#isOut(sid)) return;
    this.#struck.push({ kind: fault.kind, sid: Number(sid) });
    if (fault.kind === 'crash') this.#crash(sid, 'reset');
    if (fault.kind === 'powerOff') this.#crash(sid, 'silent');
    if (fault.kind === 'stop') ensemble.requestStop(sid);
    if (fault.kind === 'freeze') {
      this.#frozen.add(sid);
      ensemble.machine(sid).freeze();
      this.#trackOutage();
    }
    if ((fault.kind !== 'break' && fault.kind !== 'cut') || sidOf(fault.other) === sid) return;
    const [one, other] = [machineName(sid), machineName(fault.other)];
    if (fault.kind === 'break') return network.reset(one, other);
    network.partition([one], [other]);
    this.#cuts.push([one, other], [other, one]);
  }

  #checkFailpoint({ sid, event }: ProbeRecord): void {
    const armed = this.#failpoints.get(sid);
    if (armed === undefined || armed.finder.read(event) === null) return;
    for (const [each, { group }] of this.#failpoints) {
      if (group === armed.group) this.#failpoints.delete(each);
    }
    this.#crash(sid, 'reset');
  }

  async #changeRole(sid: Sid): Promise<void> {
    const leader = this.#servingLeaders().at(-1);
    const { votingMembers } = this.#ensemble.verifier;
    const isVoter = votingMembers.has(sid);
    if (leader === undefined || (isVoter && votingMembers.size <= 2)) return;
    const client = this.#ensemble.client(SESSION_TIMEOUT_MS);
    try {
      await client.connect(this.#ensemble.clientAddress(leader));
      if (this.#isRestoring) return;
      client.authenticate(SUPER_USER.credentials);
      await client.reconfig({
        joiningServers: serverLine(sid, isVoter ? 'observer' : 'participant'),
      });
    } catch (error) {
      // The change may be refused or interrupted.
      if (!(error instanceof KeeperError)) throw error;
    } finally {
      client.disconnect();
    }
  }

  /** Brings back no more servers than a majority needs, so that every slow link between them matters. */
  async #restoreMajority(): Promise<void> {
    const ensemble = this.#ensemble;
    this.#isRestoring = true;
    // Lets shutdowns finish, and a requested change reach the leader.
    await this.#sleep(SETTLE_MS);
    const configs = [ensemble.verifier, ...[...this.#configs.values()].flat()];
    const hasMajority = ({ votingMembers }: QuorumVerifier): boolean =>
      [...votingMembers.keys()].filter((sid) => !this.#isOut(sid)).length > votingMembers.size / 2;
    for (const sid of this.#plan.returnOrder.map(sidOf)) {
      if (this.#isOut(sid) && !configs.every(hasMajority)) this.#revive(sid);
    }
  }
}

/** A dial draws its delay right after it is intercepted. */
function speedUpDials({ network }: Simulation): void {
  network.interceptDial = (host, _port, { remoteHost }, handler) => {
    const route = network.route(host.name, remoteHost);
    const { latencyMs } = route;
    if (latencyMs === null) return handler;
    route.latencyMs = null;
    network.time.schedule(0, () => (route.latencyMs ??= latencyMs));
    return handler;
  };
}
