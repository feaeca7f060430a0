/**
 * The network between simulated machines, with its faults: delays, blocks, refusals and resets. As with TCP, an
 * unreachable machine is silent, and data held by a partition arrives when it heals.
 */

import { assert } from '../../core/base/assert.ts';
import { LinkedList } from '../../core/base/linkedList.ts';
import type {
  Address,
  Connection,
  ConnectionHandler,
  Listener,
  Network,
  Port,
} from '../../core/ports/network.ts';
import type { SimClock, SimTime } from './simClock.ts';
import { type InFlightSegment, SimConnection } from './simConnection.ts';
import type { SimRandom } from './simRandom.ts';

const LOOPBACK_LATENCY_MS = 0.02;

export interface SimNetworkOptions {
  /** One-way delay, uniform over [low, high] ms, drawn for each segment. Segments stay in order. */
  readonly latencyMs: readonly [number, number];
  /** Splits segments at random offsets, as TCP may. */
  readonly cutSegments: boolean;
}

export const DEFAULT_NETWORK: SimNetworkOptions = { latencyMs: [0.1, 0.6], cutSegments: false };

/** Observes the segments to and from one kind of port, so that the lab can draw them. */
export interface SegmentObserver {
  readonly port: Port;
  left(segment: InFlightSegment, bytes: Uint8Array): void;
  /** Called when these bytes have been read at the other end, or lost. */
  gone(bytes: Uint8Array): void;
}

/** A fault on one direction of a link: each segment takes exactly `delayMs`. `Infinity` blocks the direction. */
export interface LinkFault {
  readonly from: string;
  readonly to: string;
  readonly delayMs: number;
}

/** One direction between two machines, with its faults. */
export interface SimRoute {
  readonly isLoopback: boolean;
  /** The receiver's latest process; null if it has never had one. */
  target: SimHost | null;
  isBlocked: boolean;
  /** Whether new connections are refused. */
  isRefused: boolean;
  /** Overrides the network's latency. */
  latencyMs: readonly [number, number] | null;
}

/** The network shared by all machines. A machine's name is the host part of its addresses. */
export class SimNetwork {
  readonly time: SimTime;
  readonly random: SimRandom;
  #options: SimNetworkOptions;
  readonly #hosts = new Map<string, SimHost>();
  readonly #placed = new Set<string>();
  readonly #proxied = new Set<string>();
  /** By sender, then by receiver. */
  readonly #routes = new Map<string, Map<string, SimRoute>>();
  readonly #slow = new Set<SimConnection>();
  /** Called when a writer must wait for a slow reader, and when it may continue. */
  congested: ((what: 'waits' | 'goes on') => void) | null = null;
  /** Called right before and after bytes are put on a wire. May crash the machine that sends them. */
  sending: ((when: 'before' | 'after', from: string) => void) | null = null;
  segmentObserver: SegmentObserver | null = null;
  /** May postpone a write to an election connection, as a slow thread would. Later writes can overtake it. */
  electionDelayMs: ((bytes: Uint8Array) => number) | null = null;
  /** May replace the handler of each connection that a machine opens, to tamper with what it receives. */
  interceptDial:
    | ((
        host: SimHost,
        port: Port,
        connection: SimConnection,
        handler: ConnectionHandler,
      ) => ConnectionHandler)
    | null = null;
  /** @internal Connections with segments in flight, including closed ones. */
  readonly carrying = new LinkedList<SimConnection>();

  constructor(time: SimTime, random: SimRandom, options: SimNetworkOptions = DEFAULT_NETWORK) {
    this.time = time;
    this.random = random;
    this.#options = options;
  }

  /** Returns the `Network` port for a new process on that machine. */
  attach(name: string, clock: SimClock): SimHost {
    assert(this.#hosts.get(name)?.up !== true, `${name} is already attached to the network`);
    const host = new SimHost(this, name, clock);
    this.#hosts.set(name, host);
    for (const routes of this.#routes.values()) {
      const route = routes.get(name);
      if (route !== undefined) route.target = host;
    }
    this.#resumeWires();
    return host;
  }

  configure(options: Partial<SimNetworkOptions>): void {
    this.#options = { ...this.#options, ...options };
  }

  get cutSegments(): boolean {
    return this.#options.cutSegments;
  }

  /** @internal Returns one direction between two machines. A connection keeps it, to save a lookup per segment. */
  route(from: string, to: string): SimRoute {
    const routes = this.#routes.get(from) ?? new Map<string, SimRoute>();
    const known = routes.get(to);
    if (known !== undefined) return known;
    const route: SimRoute = {
      isLoopback: from === to,
      target: this.#hosts.get(to) ?? null,
      isBlocked: false,
      isRefused: false,
      latencyMs: null,
    };
    this.#routes.set(from, routes.set(to, route));
    return route;
  }

  setLatency(from: string, to: string, latencyMs: readonly [number, number]): void {
    this.route(from, to).latencyMs = latencyMs;
  }

  /** @internal Draws the delay of one segment. */
  drawLatencyMs(route: SimRoute): number {
    if (route.isLoopback) return LOOPBACK_LATENCY_MS;
    const range = route.latencyMs ?? this.#options.latencyMs;
    return this.random.between(range[0], range[1]);
  }

  /** Silently blocks one direction. Connections stay half open until one side times out. */
  block(from: string, to: string): void {
    this.route(from, to).isBlocked = true;
  }

  unblock(from: string, to: string): void {
    if (!this.blocked(from, to)) return;
    this.route(from, to).isBlocked = false;
    this.#resumeWires();
  }

  blocked(from: string, to: string): boolean {
    return this.route(from, to).isBlocked;
  }

  /** Replaces all blocks and per-link delays. A shorter delay also applies to segments in flight. */
  setLinkFaults(faults: readonly LinkFault[]): void {
    for (const route of this.#allRoutes()) {
      route.isBlocked = false;
      route.latencyMs = null;
    }
    for (const { from, to, delayMs } of faults) {
      if (delayMs === Infinity) this.block(from, to);
      else this.setLatency(from, to, [delayMs, delayMs]);
    }
    for (const connection of this.carrying.toArray()) {
      const { latencyMs } = this.route(connection.localHost, connection.remoteHost);
      connection.limitLatency((latencyMs ?? this.#options.latencyMs)[1]);
    }
    this.#resumeWires();
  }

  /** Blocks both directions between machines of different groups. Machines in no group are unaffected. */
  partition(...groups: readonly (readonly string[])[]): void {
    groups.forEach((group, index) => {
      const others = groups.filter((_, otherIndex) => otherIndex !== index).flat();
      for (const from of group) for (const to of others) this.block(from, to);
    });
  }

  /** Refuses new connections from `from` to `to`, as a firewall would. Existing ones stay open. */
  refuse(from: string, to: string): void {
    this.route(from, to).isRefused = true;
  }

  /**
   * Puts a TCP proxy in front of the machine's ports, as a sidecar is. Where nobody listens, it accepts a connection
   * and then closes it. It outlasts the machine's processes and {@link heal}.
   */
  addProxy(name: string): void {
    this.#proxied.add(name);
  }

  hasProxy(name: string): boolean {
    return this.#proxied.has(name);
  }

  /**
   * Makes the receiver of one open connection read only a few bytes every `everyMs`. `pick` selects the connection.
   * Returns false if there is none.
   */
  slowReader(from: string, to: string, pick: number, everyMs: number): boolean {
    const open = [...(this.#hosts.get(from)?.connections ?? [])].filter(
      (connection) => connection.remoteHost === to && connection.open,
    );
    const connection = open[pick % open.length];
    if (connection === undefined) return false;
    this.#slow.add(connection);
    connection.slowReader(everyMs);
    return true;
  }

  /** Ends every block, refusal, per-link delay and slow reader. Held data arrives in order. */
  heal(): void {
    for (const connection of this.#slow) connection.slowReader(null);
    this.#slow.clear();
    for (const route of this.#allRoutes()) {
      route.isBlocked = false;
      route.isRefused = false;
      route.latencyMs = null;
    }
    this.#resumeWires();
  }

  /** Breaks every connection between the two machines at once, as when the link layer reports a lost link. */
  reset(left: string, right: string): void {
    for (const connection of this.#connections()) {
      const ends = [connection.localHost, connection.remoteHost];
      if (ends.includes(left) && ends.includes(right)) connection.breakOff('link reset');
    }
  }

  /** Registers a powered machine with no process yet. It refuses connections instead of ignoring them. */
  place(name: string): void {
    this.#placed.add(name);
  }

  /** Whether the machine responds to connection attempts, by accepting or refusing them. */
  answers(name: string): boolean {
    return this.#hosts.get(name)?.answers ?? this.#placed.has(name);
  }

  host(name: string): SimHost | undefined {
    return this.#hosts.get(name);
  }

  /** All segments in flight. */
  onTheWay(): readonly InFlightSegment[] {
    return this.carrying.toArray().flatMap((connection) => connection.onTheWay());
  }

  *#allRoutes(): Iterable<SimRoute> {
    for (const routes of this.#routes.values()) yield* routes.values();
  }

  *#connections(): Iterable<SimConnection> {
    for (const host of this.#hosts.values()) yield* [...host.connections];
  }

  #resumeWires(): void {
    for (const connection of this.carrying.toArray()) connection.resumeWire();
  }
}

export type Accept = (connection: Connection) => ConnectionHandler;

/** The `Network` port of one process. */
export class SimHost implements Network {
  readonly network: SimNetwork;
  readonly name: string;
  readonly clock: SimClock;
  readonly connections = new Set<SimConnection>();
  readonly #listeners = new Map<string, Accept>();
  #nextConnectionId = 1;
  /** After a process exits, its kernel still refuses connections. After a power loss, the machine is silent. */
  #state: 'up' | 'processGone' | 'silent' = 'up';

  constructor(network: SimNetwork, name: string, clock: SimClock) {
    this.network = network;
    this.name = name;
    this.clock = clock;
  }

  listen(port: Port, address: Address, accept: Accept, failed: (reason: string) => void): Listener {
    const key = listenerKey(port, address);
    if (this.#listeners.has(key)) {
      this.clock.soon(() => failed(`address already in use: ${address} (${port})`));
      return { close: () => {} };
    }
    this.#listeners.set(key, accept);
    return {
      close: () => {
        if (this.#listeners.get(key) === accept) this.#listeners.delete(key);
      },
    };
  }

  connect(address: Address, port: Port, handler: ConnectionHandler): Connection {
    const id = this.nextConnectionId();
    const connection = new SimConnection(this, id, port, hostOf(address), address);
    connection.dial(this.network.interceptDial?.(this, port, connection, handler) ?? handler);
    return connection;
  }

  nextConnectionId(): number {
    return this.#nextConnectionId++;
  }

  get up(): boolean {
    return this.#state === 'up';
  }

  get answers(): boolean {
    return this.#state !== 'silent';
  }

  listenerFor(port: Port, address: Address): Accept | undefined {
    return this.#listeners.get(listenerKey(port, address));
  }

  /**
   * Ends the process. With `reset` the kernel closes its sockets and peers are notified. With `silent` the machine
   * loses power, and peers notice only when it returns or their timeouts expire.
   */
  end(how: 'reset' | 'silent'): void {
    this.#state = how === 'silent' ? 'silent' : 'processGone';
    this.#listeners.clear();
    for (const connection of [...this.connections]) connection.lose(how);
  }
}

function listenerKey(port: Port, address: Address): string {
  return `${port} ${address.slice(address.lastIndexOf(':') + 1)}`;
}

function hostOf(address: Address): string {
  return address.slice(0, Math.max(0, address.lastIndexOf(':')));
}
