/**
 * Real servers on simulated machines, with invariant checks. The lab and the tests start, stop, crash and partition
 * them.
 */

import { assert } from '../../core/base/assert.ts';
import type { RuleId, RuleSwitches } from '../../core/base/ruleSwitches.ts';
import { makePeerConfig } from '../../core/config/makePeerConfig.ts';
import type { PeerConfig } from '../../core/config/peerConfig.ts';
import { parseQuorumVerifier } from '../../core/config/configText.ts';
import { QuorumMaj } from '../../core/config/quorumMaj.ts';
import { QuorumOracleMaj } from '../../core/config/quorumOracleMaj.ts';
import type { LearnerType } from '../../core/config/quorumServer.ts';
import { memberLines, type QuorumVerifier } from '../../core/config/quorumVerifier.ts';
import type { ProbeRecord } from '../../core/ports/probe.ts';
import type { Address } from '../../core/ports/network.ts';
import type { ServerInside } from '../../core/ports/inside.ts';
import { QuorumPeer } from '../../core/quorum/quorumPeer.ts';
import { startPeer } from '../../core/quorum/quorumPeerMain.ts';
import type { PeerOptions, PeerStatus, RunningPeer } from '../../core/quorum/runningPeer.ts';
import { StandalonePeer } from '../../core/quorum/standalonePeer.ts';
import type { ConfigStore } from '../../core/storage/configStore.ts';
import { type SessionId, type Sid, sid as sidOf } from '../../core/wire/ids.ts';
import type { ViolationListener } from './invariantChecks.ts';
import { Invariants } from './invariants.ts';
import { machineName, serverLine } from './members.ts';
import type { UnflushedDataPolicy } from './simDisk.ts';
import { type Machine, Simulation, type SimulationOptions } from './simWorld.ts';
import type { DataTree } from '../../core/tree/dataTree.ts';

export interface SimEnsembleOptions extends Partial<SimulationOptions> {
  readonly seed: number;
  /** Participants get the sids 1, 2, ... */
  readonly participantCount: number;
  /** Observers get the sids after the participants. */
  readonly observerCount?: number;
  /** Extra membership lines, such as `group.1=1:2` or `weight.3=0`. */
  readonly memberLines?: readonly string[];
  readonly config?: Partial<PeerConfig>;
  /** The oracle's answer to each server (`oraclePath`). */
  readonly oracle?: (sid: Sid) => boolean;
  /** Where each server saves its reconfigurations. The default is its disk. */
  readonly configStore?: (sid: Sid) => ConfigStore;
  /** Called for each invariant violation, after which the run continues. By default the first violation throws. */
  readonly broken?: ViolationListener;
  /** False disables the invariant checks, which allows disks with data from outside this run. */
  readonly checked?: boolean;
  /** A protocol rule to disable on all servers. */
  readonly disabledRule?: RuleId | null;
}

/** Short enough to keep tests fast, and long compared with the network latency. */
const TICK_TIME_MS = 200;
const LIMIT_TICKS = 10;
/** Virtual time allowed for a healthy ensemble to elect a leader. Election backoff can reach tens of seconds. */
const AGREEMENT_LIMIT_MS = 180_000;

type Server =
  | { readonly kind: 'down' }
  | { readonly kind: 'up'; readonly peer: RunningPeer }
  /** The server exited by itself. */
  | { readonly kind: 'ended'; readonly reason: string };

export class SimEnsemble {
  readonly simulation: Simulation;
  /** The membership in the servers' configuration files. */
  #verifier: QuorumVerifier;
  /** The newest configuration that a server has activated. */
  #reconfigured: QuorumVerifier | null = null;
  readonly #isChecked: boolean;
  readonly invariants: Invariants;
  readonly #config: Partial<PeerConfig>;
  readonly #switches: RuleSwitches | undefined;
  readonly #oracle: ((sid: Sid) => boolean) | null;
  readonly #configStore: SimEnsembleOptions['configStore'];
  /** Per-server overrides, applied at its next start. */
  readonly #ownConfigs = new Map<Sid, Partial<PeerConfig>>();
  /** The configuration files of servers that were added later. */
  readonly #joinerConfigs = new Map<Sid, QuorumVerifier>();
  /** Caches {@link configOf}, which client loads ask for on every connection. */
  readonly #configs = new Map<Sid, PeerConfig>();
  readonly #servers = new Map<Sid, Server>();
  readonly #machines = new Map<Sid, Machine>();
  /** Servers that currently lead an established epoch. */
  readonly #established = new Set<Sid>();
  #clientCount = 0;

  constructor(options: SimEnsembleOptions) {
    this.simulation = new Simulation(options.seed, options);
    this.#verifier = parseQuorumVerifier(memberText(rolesOf(options), options.memberLines));
    this.#oracle = options.oracle ?? null;
    this.#configStore = options.configStore;
    const { disabledRule = null } = options;
    this.#switches = disabledRule === null ? undefined : { disabledRule };
    this.invariants = new Invariants(this.simulation, this.#quorums(), options.broken);
    this.#config = {
      ...(this.#oracle === null ? {} : { oraclePath: '/oracle' }),
      ...options.config,
    };
    this.#isChecked = options.checked !== false;
    for (const sid of this.#verifier.allMembers.keys()) this.#addMachine(sid);
    this.simulation.subscribe(['peer', 'zab'], (record) => this.#observe(record));
  }

  /** The current configuration. */
  get verifier(): QuorumVerifier {
    return this.#reconfigured ?? this.#verifier;
  }

  /**
   * Adds a machine with the next sid, and does not start it. As ZooKeeper's manual advises, its configuration file lists
   * the current members and itself. It follows without a vote until a `reconfig` adds it.
   */
  addServer(): Sid {
    const sid = sidOf(this.#machines.size + 1);
    const members = memberLines(this.verifier.allMembers);
    const text = [...members, serverLine(sid, 'participant')].join('\n');
    this.#joinerConfigs.set(sid, parseQuorumVerifier(text));
    this.#configs.delete(sid);
    this.#addMachine(sid);
    return sid;
  }

  #addMachine(sid: Sid): void {
    const machine = this.simulation.machine(machineName(sid), sid);
    if (this.#isChecked) this.invariants.watch(machine);
    this.#machines.set(sid, machine);
    this.#servers.set(sid, { kind: 'down' });
  }

  /** Changes the roles of servers 1, 2, ... and the extra membership lines. All servers must be down. */
  changeMembers(roles: readonly LearnerType[], extraLines: readonly string[]): void {
    assert(this.running.length === 0, 'the whole ensemble is down');
    assert(roles.length === this.sids.length, 'the number of servers stays the same');
    this.#verifier = parseQuorumVerifier(memberText(roles, extraLines));
    this.#configs.clear();
    this.invariants.changeMembers(this.#quorums());
  }

  get sids(): readonly Sid[] {
    return [...this.#machines.keys()];
  }

  get running(): readonly Sid[] {
    return this.sids.filter((sid) => this.#servers.get(sid)?.kind === 'up');
  }

  machine(sid: Sid | number): Machine {
    const machine = this.#machines.get(sidOf(sid));
    assert(machine !== undefined, `there is no server ${sid}`);
    return machine;
  }

  start(...sids: readonly (Sid | number)[]): void {
    for (const sid of sids.map(sidOf)) {
      const machine = this.machine(sid);
      // A server that exited by itself still occupies its machine.
      if (this.#servers.get(sid)?.kind !== 'up') machine.crash();
      const { clock, network, disk, random, probe } = machine.boot();
      const world = { clock, network, disk, random, probe, switches: this.#switches };
      const peer = startPeer(this.configOf(sid), world, this.#optionsOf(sid));
      this.#servers.set(sid, { kind: 'up', peer });
    }
  }

  startAll(): void {
    this.start(...this.sids);
  }

  crash(
    sid: Sid | number,
    how: 'reset' | 'silent' = 'reset',
    unflushed?: UnflushedDataPolicy,
  ): void {
    this.machine(sid).crash(how, unflushed);
    this.#servers.set(sidOf(sid), { kind: 'down' });
  }

  /** Overrides settings for one server from its next start. */
  configure(sid: Sid | number, config: Partial<PeerConfig>): void {
    this.#ownConfigs.set(sidOf(sid), config);
    this.#configs.delete(sidOf(sid));
  }

  /** The minimum and maximum session timeout in the server's configuration. */
  sessionTimeoutsMs(sid: Sid | number): readonly [number, number] {
    const { minSessionTimeoutMs, maxSessionTimeoutMs } = this.configOf(sidOf(sid));
    return [minSessionTimeoutMs, maxSessionTimeoutMs];
  }

  /** Starts a graceful shutdown. Calls `stopped` once the process has exited. */
  requestStop(sid: Sid | number, stopped: () => void = () => {}): void {
    const server = this.#servers.get(sidOf(sid));
    if (server?.kind !== 'up') return;
    const { world } = this.machine(sid);
    server.peer.stop(() => {
      if (this.machine(sid).world !== world) return;
      this.crash(sid);
      stopped();
    });
  }

  /** Shuts the server down gracefully and waits for it to exit. */
  async stop(sid: Sid | number): Promise<void> {
    const server = this.#servers.get(sidOf(sid));
    if (server?.kind !== 'up') return;
    let stopped = false;
    server.peer.stop(() => {
      stopped = true;
    });
    await this.until(() => stopped, `server ${sid} stopped`);
    this.crash(sid);
  }

  /** `partition([1, 2], [3])`: blocks all traffic between the groups. */
  partition(...groups: readonly (readonly (Sid | number)[])[]): void {
    this.simulation.network.partition(...groups.map((group) => group.map(machineName)));
  }

  heal(): void {
    this.simulation.network.heal();
  }

  status(sid: Sid | number): PeerStatus | null {
    const server = this.#servers.get(sidOf(sid));
    return server?.kind === 'up' ? server.peer.status() : null;
  }

  /** Null if the server is down. */
  inside(sid: Sid | number): ServerInside | null {
    const server = this.#servers.get(sidOf(sid));
    return server?.kind === 'up' ? server.peer.inside() : null;
  }

  /** The server's in-memory tree, or null if it is not loaded. Do not modify it. */
  memory(sid: Sid | number): DataTree | null {
    const server = this.#servers.get(sidOf(sid));
    const peer = server?.kind === 'up' ? server.peer : null;
    if (!(peer instanceof QuorumPeer || peer instanceof StandalonePeer)) return null;
    return peer.db.initialized ? peer.db.tree : null;
  }

  /** The running server, for reading its state. Null if it is down, still loading or standalone. */
  loadedPeer(sid: Sid | number): QuorumPeer | null {
    const server = this.#servers.get(sidOf(sid));
    if (server?.kind !== 'up' || !(server.peer instanceof QuorumPeer)) return null;
    return server.peer.isLoaded ? server.peer : null;
  }

  /** Why the server exited by itself, or null if it did not. */
  exitReason(sid: Sid | number): string | null {
    const server = this.#servers.get(sidOf(sid));
    return server?.kind === 'ended' ? server.reason : null;
  }

  serving(sid: Sid | number): boolean {
    return this.status(sid)?.serving === true;
  }

  /** The one serving leader (with `leaderServes` off, the established one). Null if there is none or more than one. */
  leader(): Sid | null {
    const leaders = this.running.filter(
      (sid) =>
        this.status(sid)?.state === 'LEADING' &&
        (this.serving(sid) || (this.#established.has(sid) && !this.configOf(sid).leaderServes)),
    );
    return leaders.length === 1 ? (leaders[0] ?? null) : null;
  }

  /** Runs until the condition holds. After `limitMs` it throws an error with the state of each server. */
  async until(condition: () => boolean, what: string, limitMs = AGREEMENT_LIMIT_MS): Promise<void> {
    const startMs = this.simulation.time.nowMs;
    if (await this.simulation.until(condition, limitMs)) return;
    const states = this.sids.map((sid) => `${sid}: ${this.describe(sid)}`).join('; ');
    throw new Error(
      `seed ${this.simulation.seed}: timed out ${limitMs} ms after ${startMs.toFixed(0)} ms, waiting until ${what} (${states})`,
    );
  }

  describe(sid: Sid | number): string {
    const status = this.status(sid);
    if (status !== null) return `${status.state}${status.serving ? ', serving' : ''}`;
    return this.exitReason(sid) ?? 'down';
  }

  /** Waits until these servers (default: all running ones) serve under one leader. */
  async untilServing(...sids: readonly (Sid | number)[]): Promise<void> {
    await this.until(
      () => {
        const wanted = sids.length === 0 ? this.running : sids.map(sidOf);
        const leader = this.leader();
        const leaderStatus = leader === null ? null : this.status(leader);
        return wanted.every((sid) => {
          const status = this.status(sid);
          return (
            leaderStatus !== null &&
            status?.serving === true &&
            // An observer behind a follower may not know the leader.
            (status.leader === leader || status.leader === null) &&
            status.epoch === leaderStatus.epoch
          );
        });
      },
      `servers [${(sids.length === 0 ? this.running : sids).join(', ')}] serve`,
    );
  }

  /** Waits until a leader serves and returns its sid. */
  async untilQuorum(): Promise<Sid> {
    await this.until(() => this.leader() !== null, 'a leader serves');
    const leader = this.leader();
    assert(leader !== null, 'a leader serves');
    return leader;
  }

  /** Makes the leader expire the session now. Returns false if there is no leader or no such session. */
  expireSession(sessionId: SessionId): boolean {
    const leader = this.leader();
    const server = leader === null ? undefined : this.#servers.get(leader);
    return server?.kind === 'up' && server.peer.expireSession(sessionId);
  }

  clientAddress(sid: Sid | number): Address {
    return this.loadedPeer(sid)?.cnxnFactory?.addresses.clientAddress ?? `${machineName(sid)}:2181`;
  }

  /** Creates a machine for a client. */
  clientMachine(): Machine {
    this.#clientCount++;
    return this.simulation.machine(`client-${this.#clientCount}`, sidOf(0), 'client');
  }

  #optionsOf(sid: Sid): PeerOptions {
    const oracle = this.#oracle;
    return {
      environment: [],
      ...(oracle !== null && { oracle: { grants: () => oracle(sid) } }),
      ...(this.#configStore !== undefined && { configStore: this.#configStore(sid) }),
    };
  }

  /**
   * Returns the quorum verifier for the invariants. With an oracle, it assumes that the oracle approves every server.
   */
  #quorums(): QuorumVerifier {
    const verifier = this.#verifier;
    if (this.#oracle === null || !(verifier instanceof QuorumMaj)) return verifier;
    return new QuorumOracleMaj(verifier, { grants: () => true });
  }

  /** The settings that the server gets at its next start. */
  configOf(sid: Sid): PeerConfig {
    const known = this.#configs.get(sid);
    if (known !== undefined) return known;
    const config = makePeerConfig({
      sid,
      quorumVerifier: this.#joinerConfigs.get(sid) ?? this.#verifier,
      dataDir: '/data',
      tickTimeMs: TICK_TIME_MS,
      initLimit: LIMIT_TICKS,
      syncLimit: LIMIT_TICKS / 2,
      ...this.#config,
      ...this.#ownConfigs.get(sid),
    });
    this.#configs.set(sid, config);
    return config;
  }

  #observe(record: ProbeRecord): void {
    const { topic, type } = record.event;
    if (topic === 'zab' && type === 'established') this.#established.add(record.sid);
    else if (topic === 'peer' && type === 'state') this.#established.delete(record.sid);
    if (record.event.type === 'membership' && record.event.active.version > this.verifier.version) {
      this.#reconfigured = parseQuorumVerifier(record.event.active.text);
    }
    if (record.event.topic !== 'peer' || record.event.type !== 'stopped') return;
    if (this.#servers.get(record.sid)?.kind !== 'up') return;
    this.#servers.set(record.sid, { kind: 'ended', reason: record.event.reason });
  }
}

function rolesOf({ participantCount, observerCount = 0 }: SimEnsembleOptions): LearnerType[] {
  return Array.from({ length: participantCount + observerCount }, (_, index) =>
    index < participantCount ? 'participant' : 'observer',
  );
}

function memberText(roles: readonly LearnerType[], extraLines: readonly string[] = []): string {
  return [...roles.map((role, index) => serverLine(index + 1, role)), ...extraLines].join('\n');
}
