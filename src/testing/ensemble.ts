/**
 * `tabkeeper/testing`: a real ensemble in this process, on free TCP ports of 127.0.0.1. Any
 * ZooKeeper client can connect. Tests can kill, restart and partition the servers.
 */

import { callAll, reportToConsole } from '../client/listeners.ts';
import type { QuorumVerifier } from '../core/config/quorumVerifier.ts';
import { majorityOf } from '../events/membership.ts';
import { FaultError, formatFault, readFault } from '../faults/fault.ts';
import {
  applyFault,
  completeGroups,
  getLinkDelayMs,
  type FaultState,
  hasProcess,
  initialFaultState,
  getProcessState,
  checkProcessFault,
  withProcessState,
} from '../faults/faultState.ts';
import { type Members, membersAfter, readMembershipCommand } from '../faults/membershipCommand.ts';
import { getServerCondition } from '../faults/serverCondition.ts';
import { type ConnectOptions, connect, type ZooKeeper } from '../platform/node/client.ts';
import type { DiskCondition, Fault, ProcessFault, DirectedLink } from '../core/ports/command.ts';
import type { Address } from '../core/ports/network.ts';
import type { ProbeRecord, ProbeTopic } from '../core/ports/probe.ts';
import {
  epoch as asEpoch,
  sessionIdToString,
  sid as sidOf,
  zxid as asZxid,
  zxidToString,
} from '../core/wire/ids.ts';
import type { ServerState } from '../core/wire/serverStates.ts';
import { fileDirectory, memoryDirectory } from './dataDirectory.ts';
import { EnsembleFilm, FILMED_TOPICS, RARE_TOPICS, saveFilmOnFailure } from './ensembleFilm.ts';
import {
  checkOptions,
  buildTestPeerConfig,
  type EnsembleOptions,
  allocateQuorumVerifier,
} from './ensembleOptions.ts';
import { EnsembleMembers } from './ensembleMembers.ts';
import { waitUntilListening } from './localPorts.ts';
import { OpenSessions } from './openSessions.ts';
import { TestServer } from './testServer.ts';
import { Waiter } from './waiter.ts';

export type { ProbeRecord, ProbeTopic, ServerRecord } from '../core/ports/probe.ts';
export type { ServerState } from '../core/wire/serverStates.ts';
export type {
  ClientContext,
  ClientEvent,
  Program,
  ProgramContext,
  Remote,
} from '../simulate/program.ts';
export type {
  AccountStep,
  Failure,
  FailureKind,
  FaultKind,
  Progress,
  Recording,
  Schedule,
  ScheduledFault,
  SimulateOptions,
  Summary,
} from '../simulate/results.ts';
export { simulate, SimulationError } from './simulate.ts';
export type { RunningTest } from './ensembleFilm.ts';
export type { EnsembleOptions, ServerSettings } from './ensembleOptions.ts';

const SERVING_TIMEOUT_MS = 30_000;
/** Another process may take a free port before a server binds it. Each attempt picks new ports. */
const MAX_START_ATTEMPTS = 3;

/** The current status of a server. */
export interface ServerStatus {
  readonly server: number;
  /** Alias of `server`, as ZooKeeper and `tabkeeper/playwright` name it. */
  readonly sid: number;
  readonly running: boolean;
  readonly state: ServerState;
  /** Null if the leader is unknown. */
  readonly leader: number | null;
  readonly epoch: number;
  /** The last transaction applied, as `0x` and hex. */
  readonly zxid: string;
  /** Whether it answers clients. */
  readonly serving: boolean;
  /** Whether {@link Ensemble.freeze} has paused it. */
  readonly frozen: boolean;
  /** Why it exited by itself (port in use, disk failure), or null. */
  readonly endedBecause: string | null;
  /** Alias of `endedBecause`, as `tabkeeper/playwright` names it. */
  readonly stopped: string | null;
}

export interface WayOptions {
  /** Only from the first server to the second (default: both directions). */
  readonly oneWay?: boolean;
}

export class Ensemble {
  readonly #options: EnsembleOptions;
  readonly #members: EnsembleMembers;
  readonly #serverAt = new Map<Address, number>();
  readonly #servers = new Map<number, TestServer>();
  #faults: FaultState;
  /** The version of each server's active configuration, once it has been reconfigured. */
  readonly #versions = new Map<number, bigint>();
  readonly #sessions = new OpenSessions();
  readonly #waiter: Waiter;
  readonly #clients = new Set<ZooKeeper>();
  readonly #film: EnsembleFilm;

  private constructor(options: EnsembleOptions, verifier: QuorumVerifier) {
    this.#members = new EnsembleMembers(options, verifier);
    this.#options = {
      ...options,
      settings: { ...this.#members.defaultSettings, ...options.settings },
    };
    this.#waiter = new Waiter(options.timeoutMs ?? SERVING_TIMEOUT_MS, {
      hasFailedServer: () => this.#exitReasons().length > 0,
      describe: () => `${this.#explainMissingQuorum()} (${this.#describe()})`,
    });
    this.#film = new EnsembleFilm(verifier.votingMembers.size, options.filmData ?? false);
    for (const sid of verifier.allMembers.keys()) this.#createServer(Number(sid), verifier);
    this.#faults = initialFaultState(this.servers);
  }

  #createServer(server: number, verifier: QuorumVerifier): void {
    this.#noteAddresses(verifier);
    const config = buildTestPeerConfig(this.#options, server, verifier);
    const inMemory = this.#options.dataDir === undefined;
    const directory = inMemory ? memoryDirectory() : fileDirectory(config);
    const onEvent = (record: ProbeRecord): void => this.#handleEvent(server, record);
    const [serverAt, watched] = [this.#serverAt, this.#watched];
    this.#servers.set(
      server,
      new TestServer({ sid: server, config, directory, serverAt, watched, onEvent }),
    );
  }

  #noteAddresses({ allMembers }: QuorumVerifier): void {
    for (const [sid, { quorumAddress, electionAddress }] of allMembers) {
      this.#serverAt.set(quorumAddress, Number(sid)).set(electionAddress, Number(sid));
    }
  }

  /** Starts the servers. Resolves when all of them serve. */
  static async start(options: EnsembleOptions = {}): Promise<Ensemble> {
    checkOptions(options);
    let film: EnsembleFilm | null = null;
    if (options.test !== undefined) saveFilmOnFailure(options.test, () => film);
    for (let attempt = 1; ; attempt++) {
      const ensemble = new Ensemble(options, await allocateQuorumVerifier(options));
      film = ensemble.#film;
      try {
        await Promise.all(ensemble.servers.map((server) => ensemble.restart(server)));
        await ensemble.waitForServing();
        return ensemble;
      } catch (error) {
        const portWasTaken = ensemble.#exitReasons().some((why) => why.includes('EADDRINUSE'));
        await ensemble.close();
        if (!portWasTaken || attempt === MAX_START_ATTEMPTS) throw error;
      }
    }
  }

  /** The ids of all servers: the initial voters, the initial observers, and then those that were added. */
  get servers(): readonly number[] {
    return [...this.#servers.keys()];
  }

  /** The ids of the servers that vote. */
  get voters(): readonly number[] {
    return this.#members.current.voters;
  }

  /**
   * The connection string for any ZooKeeper client, such as `127.0.0.1:40001,127.0.0.1:40002`. Restarts do not change
   * it.
   */
  get connectString(): string {
    return this.servers.map((server) => this.clientAddress(server)).join(',');
  }

  /** The client address of this server. */
  clientAddress(server: number): string {
    const { config } = this.#server(server).options;
    const member = this.#members.verifier.allMembers.get(sidOf(server));
    return member?.clientAddress ?? config.clientAddress ?? '';
  }

  /** Opens a client session on the ensemble. {@link close} closes it too. */
  async connect(options: ConnectOptions = {}): Promise<ZooKeeper> {
    const { juteMaxBufferBytes } = this.#server(this.servers[0] ?? 1).options.config;
    const defaults = { maxReconnectPauseMs: 50, juteMaxBufferBytes };
    const client = await connect(this.connectString, { ...defaults, ...options });
    this.#clients.add(client);
    return client;
  }

  status(server: number): ServerStatus {
    const { host, endedBecause } = this.#server(server);
    const { instance } = host;
    const { state, leader, epoch, zxid, serving } = instance?.peer?.status() ?? DOWN;
    return {
      server,
      sid: server,
      running: instance !== null && endedBecause === null,
      state,
      leader: leader === null ? null : Number(leader),
      epoch: Number(epoch),
      zxid: zxidToString(zxid),
      serving,
      frozen: getProcessState(this.#faults, server) === 'frozen',
      endedBecause,
      stopped: endedBecause,
    };
  }

  /** Waits until there is a serving leader, and returns its id. */
  async leader(): Promise<number> {
    return this.#waiter.until('a leader', () => this.#currentLeader());
  }

  /** Waits until these servers are serving under the same leader. Defaults to all running servers that can reach it. */
  async waitForServing(...servers: readonly number[]): Promise<void> {
    const wanted = servers.length > 0 ? `server ${servers.join(', ')}` : 'all servers';
    const serving = await this.#waiter.until(`${wanted} to serve`, () => {
      const leader = this.#currentLeader();
      if (leader === null) return null;
      const reachable = this.#reachableFrom(leader);
      const asked = servers.length > 0 ? servers : reachable;
      const leaderEpoch = this.status(leader).epoch;
      const servesUnderLeader = (server: number): boolean => {
        const { serving, leader: theirs, epoch } = this.status(server);
        return reachable.includes(server) && serving && theirs === leader && epoch === leaderEpoch;
      };
      return asked.every(servesUnderLeader) ? asked : null;
    });
    await Promise.all(serving.map((server) => waitUntilListening(this.clientAddress(server))));
  }

  /** Kills the server like `kill -9`: unflushed data is lost and connections break. */
  async kill(server: number): Promise<void> {
    await this.#changeProcesses({ verb: 'crash', servers: [server] });
  }

  /** Shuts the server down cleanly, as on SIGTERM. */
  async stop(server: number): Promise<void> {
    await this.#changeProcesses({ verb: 'stop', servers: [server] });
  }

  /** Alias of {@link kill}, as the fault language names it. */
  async crash(server: number): Promise<void> {
    await this.kill(server);
  }

  /** Cuts the server's power: unflushed data is lost, and its connections stay open but silent. */
  async powerOff(server: number): Promise<void> {
    await this.#changeProcesses({ verb: 'powerOff', servers: [server] });
  }

  /** Kills the server and empties its disk. */
  async wipe(server: number): Promise<void> {
    await this.#changeProcesses({ verb: 'wipe', servers: [server] });
  }

  /**
   * Starts the server with its existing data, killing it first if it is running. Use {@link waitForServing} to wait.
   */
  async restart(server: number): Promise<void> {
    await Promise.all([
      this.kill(server),
      this.#changeProcesses({ verb: 'start', servers: [server] }),
    ]);
  }

  /** Pauses the server, as a long garbage collection would: it does nothing, and its connections stay open. */
  freeze(server: number): void {
    this.#inject({ verb: 'freeze', servers: [server] });
  }

  /** Resumes a frozen server. Timeouts that expired in the meantime fire. */
  thaw(server: number): void {
    this.#inject({ verb: 'thaw', servers: [server] });
  }

  /**
   * Sets the condition of the server's disk. `slow` adds 50 ms to each operation. `full` makes the next write fail, and
   * the server exits.
   */
  disk(server: number, state: DiskCondition): void {
    this.#inject({ verb: 'disk', server, state });
  }

  /** Sets the server's wall clock forwards or back. Its timeouts do not depend on it. */
  clock(server: number, jumpMs: number): void {
    this.#inject({ verb: 'clock', server, jumpMs: Math.round(jumpMs) });
  }

  /**
   * Holds the messages between two servers until {@link release}. Applies to both directions unless `oneWay` is set.
   */
  hold(from: number, to: number, { oneWay = false }: WayOptions = {}): void {
    this.#inject({ verb: 'hold', way: wayOf(from, to, oneWay) });
  }

  /** Delays each message between two servers by `latencyMs`. */
  slow(from: number, to: number, latencyMs: number, { oneWay = false }: WayOptions = {}): void {
    this.#inject({ verb: 'slow', way: wayOf(from, to, oneWay), latencyMs });
  }

  /**
   * Undoes {@link hold}, {@link slow} and {@link partition} between two servers. Held messages are
   * delivered.
   */
  release(from: number, to: number, { oneWay = false }: WayOptions = {}): void {
    this.#inject({ verb: 'release', way: wayOf(from, to, oneWay) });
  }

  /** Breaks the connections between two servers. They may reconnect at once. */
  break(one: number, other: number): void {
    const { from, to } = wayOf(one, other, false);
    this.#inject({ verb: 'break', between: [from, to] });
    this.#server(from).host.instance?.parts.connections.break(to);
    this.#server(to).host.instance?.parts.connections.break(from);
  }

  /** The open sessions by id (`0x...`), each with the server its client is connected to, or null. */
  get sessions(): ReadonlyMap<string, number | null> {
    return this.#sessions.list();
  }

  /**
   * Expires a session as if it had timed out. Waits for a leader first, because only the leader
   * expires sessions. Resolves when the session has closed; its client finds out a moment later.
   */
  async expire(session: string | bigint): Promise<void> {
    const id = this.#sessions.find(session);
    const leader = await this.leader();
    this.#inject({ verb: 'expire', client: sessionIdToString(id) });
    this.#server(leader).host.instance?.peer?.expireSession(id);
    await this.#waiter.until('the session to expire', () => (this.#sessions.has(id) ? null : true));
  }

  /** Disconnects the session's client, and keeps it from reconnecting until {@link heal}. */
  cut(session: string | bigint): void {
    this.#inject({ verb: 'cut', client: sessionIdToString(this.#sessions.find(session)) });
  }

  /**
   * Starts a new server, waits until it has caught up, and makes it a member. Returns its id. This and the next three
   * methods need the setting `reconfigEnabled`, and resolve once the servers serve with the new members.
   */
  async addServer({ observer = false }: { readonly observer?: boolean } = {}): Promise<number> {
    const server = this.#members.nextId;
    const { voters, observers } = this.#members.current;
    await this.#changeMembers(
      observer
        ? { voters, observers: [...observers, server] }
        : { voters: [...voters, server], observers },
    );
    return server;
  }

  /** Removes the server from the configuration, and then stops it for good. */
  async removeServer(server: number): Promise<void> {
    await this.fault(`remove ${server}`);
  }

  /** Makes an observer a voter. */
  async promote(server: number): Promise<void> {
    await this.fault(`promote ${server}`);
  }

  /** Makes a voter an observer. */
  async demote(server: number): Promise<void> {
    await this.fault(`demote ${server}`);
  }

  async #changeMembers(after: Members): Promise<void> {
    this.#members.checkReconfigurable();
    const wanted = [...after.voters, ...after.observers];
    const joiners = wanted.filter((server) => !this.#servers.has(server));
    const leavers = this.servers.filter((server) => !wanted.includes(server));
    try {
      for (const server of joiners) await this.#startJoiner(server);
      await this.waitForServing();
      await this.#reconfigure(after);
    } catch (error) {
      const { allMembers } = this.#members.verifier;
      const unused = joiners.filter((server) => !allMembers.has(sidOf(server)));
      await this.#discard(unused.filter((server) => this.#servers.has(server)));
      throw error;
    }
    await this.#discard(leavers);
    await this.waitForServing();
  }

  /** It follows without a vote, so that it is in sync by the time it gets one. */
  async #startJoiner(server: number): Promise<void> {
    this.#createServer(server, await this.#members.joinerConfig(server));
    this.#faults = withProcessState({ ...this.#faults, servers: this.servers }, server, 'stopped');
    await this.restart(server);
  }

  async #reconfigure(after: Members): Promise<void> {
    const leader = await this.leader();
    const client = await connect(this.clientAddress(leader), { maxReconnectPauseMs: 50 });
    let version: bigint;
    try {
      version = await this.#members.change(client, after);
    } finally {
      await client.close();
    }
    const isActive = (server: number): boolean => (this.#versions.get(server) ?? 0n) >= version;
    await this.#waiter.until('the new configuration', () => {
      const current = this.#currentLeader();
      return (current !== null && this.#reachableFrom(current).every(isActive)) || null;
    });
  }

  async #discard(servers: readonly number[]): Promise<void> {
    if (servers.length === 0) return;
    const running = servers.filter((server) => getProcessState(this.#faults, server) === 'running');
    if (running.length > 0) await this.#changeProcesses({ verb: 'stop', servers: running });
    await this.#changeProcesses({ verb: 'crash', servers });
    for (const server of servers) this.#servers.delete(server);
    const active = this.#faults.active.filter(({ server }) => this.#servers.has(server));
    this.#faults = { servers: this.servers, active };
  }

  /** Runs a command written as in the lab: `freeze 3`, `hold 1 > 2`, `partition 1 2 | 3`, `add 4 5`. */
  async fault(line: string): Promise<void> {
    const change = readMembershipCommand(line);
    if (change !== null) return this.#changeMembers(membersAfter(this.#members.current, change));
    const fault = readFault(line, this.servers);
    if ('servers' in fault) await this.#changeProcesses(fault);
    else if ('client' in fault) await this[fault.verb](fault.client);
    else if (fault.verb === 'break') this.break(...fault.between);
    else this.#inject(fault);
  }

  /** Adds a step of the test to the film. */
  step(text: string): void {
    this.#film.note(text);
  }

  /** Saves the film recorded so far. `npx tabkeeper show FILE` plays it. */
  async saveFilm(file: string, title = 'An ensemble for tests'): Promise<void> {
    await this.#film.save(file, title);
  }

  /**
   * `partition([1], [2, 3])`: blocks all traffic between the groups. Servers not named form one more group. Replaces the
   * previous partition.
   */
  partition(...groups: readonly (readonly number[])[]): void {
    for (const server of groups.flat()) this.#server(server);
    const fault = { verb: 'partition', groups: completeGroups(groups, this.servers) } as const;
    if (fault.groups.length > 1) return this.#inject(fault);
    // A single group only ends the previous partition. The fault language cannot express that, so it is not recorded.
    this.#faults = applyFault(this.#faults, fault);
    this.#applyConditions();
  }

  /** Ends all network faults, of both servers and clients. */
  heal(): void {
    this.#inject({ verb: 'heal' });
  }

  /** Closes the clients opened with {@link connect} and stops all servers. Data in `dataDir` is kept. */
  async close(): Promise<void> {
    this.#film.end();
    // Otherwise a client that closes its session would wait for a reply.
    for (const server of this.#servers.values()) server.host.closeSilentConnections();
    this.heal();
    for (const server of this.servers) if (this.status(server).frozen) this.thaw(server);
    await Promise.all([...this.#clients].map((client) => client.close()));
    await this.#changeProcesses({ verb: 'crash', servers: this.servers });
  }

  /** Same as {@link close}, for `await using ensemble = await Ensemble.start()`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #server(number: number): TestServer {
    const server = this.#servers.get(number);
    if (server !== undefined) return server;
    throw new Error(`there is no server ${number}; there are ${this.servers.join(', ')}`);
  }

  #inject(fault: Fault): void {
    this.#advanceState(fault);
    this.#applyConditions();
  }

  async #changeProcesses(fault: ProcessFault): Promise<void> {
    this.#advanceState(fault);
    const done = fault.servers.map((server) => this.#server(server).changeProcess(fault.verb));
    // Apply the conditions last, so that a frozen server does not resume before it is killed.
    this.#applyConditions();
    await Promise.all(done);
    this.#waiter.checkSoon();
  }

  /** @throws FaultError if the fault is invalid or does not apply; the state is then unchanged */
  #advanceState(fault: Fault): void {
    if ('servers' in fault) for (const server of fault.servers) this.#server(server);
    // Round-trip through the fault language, so that method arguments get the same validation as text commands.
    readFault(formatFault(fault), this.servers);
    const refusal = 'servers' in fault ? this.#refusalOf(fault) : null;
    if (refusal !== null) throw new FaultError(refusal);
    this.#film.addFault(fault, this.#faults);
    this.#faults = applyFault(this.#faults, fault);
  }

  /**
   * Returns why the fault cannot be applied, or null. Stopping a server that is already down is allowed, so that a test
   * can clean up without checking first.
   */
  #refusalOf({ verb, servers }: ProcessFault): string | null {
    const ends = verb === 'stop' || verb === 'crash' || verb === 'powerOff';
    const checked = servers.filter((server) => !ends || hasProcess(this.#faults, server));
    return checkProcessFault(this.#faults, { verb, servers: checked });
  }

  #applyConditions(): void {
    for (const [number, server] of this.#servers) {
      server.host.setCondition(getServerCondition(this.#faults, number, 'break'));
    }
    this.#waiter.checkSoon();
  }

  /** The serving leader. One that has lost its quorum does not count, even before it notices. */
  #currentLeader(): number | null {
    const leads = (server: number): boolean => {
      const { state, serving } = this.status(server);
      return state === 'LEADING' && serving && this.#hasQuorum(server);
    };
    return this.servers.find(leads) ?? null;
  }

  #hasQuorum(server: number): boolean {
    return this.#members.verifier.containsQuorum(new Set(this.#reachableFrom(server).map(sidOf)));
  }

  /** The running servers that this one can reach, including itself. A frozen one reaches nobody. */
  #reachableFrom(server: number): readonly number[] {
    const isActive = (one: number): boolean => {
      const { running, frozen } = this.status(one);
      return running && !frozen;
    };
    const delivers = (from: number, to: number): boolean =>
      getLinkDelayMs(this.#faults, from, to) !== Infinity;
    return this.servers.filter(
      (other) =>
        isActive(server) && isActive(other) && delivers(server, other) && delivers(other, server),
    );
  }

  #exitReasons(): readonly string[] {
    return [...this.#servers.values()].flatMap(({ endedBecause }) => endedBecause ?? []);
  }

  /** Per-write events are costly, so they are recorded only with `test` or `filmData`. */
  get #watched(): ReadonlySet<ProbeTopic> {
    const { topics = [], test, filmData = false } = this.#options;
    const hasMessages = test !== undefined || filmData;
    return new Set([...topics, ...(hasMessages ? FILMED_TOPICS : RARE_TOPICS)]);
  }

  #handleEvent(server: number, record: ProbeRecord): void {
    const { event } = record;
    this.#film.add(record);
    if (event.topic === 'session') {
      this.#sessions.handleEvent(server, event);
      this.#waiter.checkSoon();
    }
    if (event.topic === 'peer') {
      const one = this.#server(server);
      if (event.type === 'membership') {
        this.#versions.set(server, event.active.version);
        this.#members.activated(event.active.text);
        this.#noteAddresses(this.#members.verifier);
      }
      if (event.type === 'stopped' && one.host.instance !== null) {
        one.endedBecause = event.reason;
        this.#faults = withProcessState(this.#faults, server, 'stopped');
      }
      this.#waiter.checkSoon();
    }
    if (event.topic === 'peer' || this.#options.topics?.includes(event.topic) === true) {
      const { onEvent } = this.#options;
      if (onEvent !== undefined) callAll([onEvent], reportToConsole, { ...record, server });
    }
  }

  /** Explains why no server has a quorum. Returns an empty string if one does. */
  #explainMissingQuorum(): string {
    const running = this.servers.filter((server) => this.status(server).running);
    if (running.some((server) => this.#hasQuorum(server))) return '';
    const groups = new Set(running.map((server) => this.#reachableFrom(server).join(', ')));
    const count = this.voters.length;
    const needed = `${majorityOf(count)} of ${count} voters have to run and reach each other`;
    return `, but no group has a majority: ${needed}; the groups are ${[...groups].join(' | ') || 'none'}`;
  }

  #describe(): string {
    return this.servers
      .map((server) => {
        const { running, state, serving, endedBecause } = this.status(server);
        const summary = running ? `${state}${serving ? ', serving' : ''}` : 'down';
        return `${server}: ${endedBecause ?? summary}`;
      })
      .join('; ');
  }
}

const DOWN = {
  state: 'LOOKING',
  leader: null,
  epoch: asEpoch(0),
  zxid: asZxid(0n),
  serving: false,
} as const;

function wayOf(from: number, to: number, oneWay: boolean): DirectedLink {
  if (from === to) throw new FaultError(`a link needs two servers, not ${from} twice`);
  return { from, to, both: !oneWay };
}
