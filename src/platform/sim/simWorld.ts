/**
 * The simulation: machines with disks, a network, virtual time and a stream of probe records. A run depends only on
 * its seed and its commands.
 */

import { assert } from '../../core/base/assert.ts';
import type { Disk } from '../../core/ports/disk.ts';
import type { Network } from '../../core/ports/network.ts';
import type { Probe, ProbeEvent, ProbeRecord, ProbeTopic } from '../../core/ports/probe.ts';
import type { World } from '../../core/ports/world.ts';
import type { Sid } from '../../core/wire/ids.ts';
import { SimClock, SimTime, type ClockSettings } from './simClock.ts';
import { DEFAULT_DISK, SimDisk, type SimDiskOptions, type UnflushedDataPolicy } from './simDisk.ts';
import { DEFAULT_NETWORK, SimNetwork, type SimNetworkOptions, type SimHost } from './simNetwork.ts';
import { SimRandom } from './simRandom.ts';

/** The maximum initial offset of a machine's wall clock, in either direction. */
const MAX_WALL_OFFSET_MS = 2_000;

/** All topics that a server emits. `room` exists only in browsers. */
export const SERVER_TOPICS: readonly ProbeTopic[] = [
  'peer',
  'election',
  'connection',
  'packet',
  'zab',
  'txn',
  'storage',
  'session',
  'request',
];

export interface SimulationOptions {
  readonly network: SimNetworkOptions;
  readonly disk: SimDiskOptions;
}

export type RecordListener = (record: ProbeRecord) => void;

/** Subscribing the same function twice makes two subscriptions. */
interface Subscription {
  readonly listener: RecordListener;
}

const NO_LISTENERS: readonly Subscription[] = [];

export class Simulation {
  readonly seed: number;
  readonly time = new SimTime();
  readonly random: SimRandom;
  readonly network: SimNetwork;
  readonly #diskOptions: SimDiskOptions;
  readonly #machines = new Map<string, Machine>();
  /** Listeners by topic. The lists are copied on write, so a listener may unsubscribe during `publish`. */
  readonly #listeners = new Map<ProbeTopic, readonly Subscription[]>();
  /** Set after client code has run, so that its promises settle before time advances. */
  #promisesMayWait = false;

  constructor(seed: number, options: Partial<SimulationOptions> = {}) {
    this.seed = seed;
    this.random = new SimRandom(seed);
    this.network = new SimNetwork(
      this.time,
      this.random.fork('network'),
      options.network ?? DEFAULT_NETWORK,
    );
    this.#diskOptions = options.disk ?? DEFAULT_DISK;
  }

  /** Returns the machine of that name, creating it if needed. */
  machine(name: string, sid: Sid, kind: MachineKind = 'server'): Machine {
    const known = this.#machines.get(name);
    if (known !== undefined) return known;
    const machine = new Machine(this, name, sid, kind, this.#diskOptions);
    this.#machines.set(name, machine);
    return machine;
  }

  /** Calls `listener` with every record of these topics, from any machine, as it happens. */
  subscribe(topics: readonly ProbeTopic[], listener: RecordListener): { close(): void } {
    const mine: Subscription = { listener };
    for (const topic of topics)
      this.#listeners.set(topic, [...(this.#listeners.get(topic) ?? []), mine]);
    return {
      close: () => {
        for (const topic of topics) {
          const others = this.#listeners.get(topic)?.filter((other) => other !== mine);
          this.#listeners.set(topic, others ?? []);
        }
      },
    };
  }

  watches(topic: ProbeTopic): boolean {
    return (this.#listeners.get(topic)?.length ?? 0) > 0;
  }

  publish(record: ProbeRecord): void {
    for (const { listener } of this.#listeners.get(record.event.topic) ?? NO_LISTENERS)
      listener(record);
  }

  /** @internal */
  promisesMayWait(): void {
    this.#promisesMayWait = true;
  }

  /** Like {@link SimTime.runUntil}, but lets clients' promises settle between events. */
  async until(condition: () => boolean, limitMs: number): Promise<boolean> {
    await drainMicrotasks();
    const endMs = this.time.nowMs + limitMs;
    while (!condition()) {
      const nextMs = this.time.nextEventMs();
      if (nextMs > endMs || nextMs === Infinity) {
        if (Number.isFinite(endMs)) this.time.runFor(endMs - this.time.nowMs);
        return condition();
      }
      this.time.step();
      if (!this.#promisesMayWait) continue;
      this.#promisesMayWait = false;
      await drainMicrotasks();
    }
    return true;
  }

  async sleep(durationMs: number): Promise<void> {
    const endMs = this.time.nowMs + durationMs;
    let over = false;
    const timer = this.time.schedule(durationMs, () => {
      over = true;
    });
    await this.until(() => over, durationMs);
    timer.cancel();
    assert(this.time.nowMs >= endMs, 'time has advanced');
  }

  /** Runs until the promise settles, and returns its result. Throws if that takes longer than `limitMs`. */
  async settle<T>(promise: Promise<T>, limitMs = 60_000): Promise<T> {
    let settled = false;
    const mark = (): void => {
      settled = true;
    };
    promise.then(mark, mark);
    if (!(await this.until(() => settled, limitMs))) {
      throw new Error(`not settled within ${limitMs} ms of virtual time`);
    }
    return promise;
  }
}

/** Only code on a `client` machine may use promises. */
export type MachineKind = 'server' | 'client';

/** A simulated computer. Its name, disk and clock settings persist across restarts. */
export class Machine {
  readonly name: string;
  readonly sid: Sid;
  readonly disk: SimDisk;
  readonly #simulation: Simulation;
  readonly #kind: MachineKind;
  readonly clockSettings: ClockSettings;
  #bootCount = 0;
  #world: SimWorld | null = null;

  constructor(
    simulation: Simulation,
    name: string,
    sid: Sid,
    kind: MachineKind,
    diskOptions: SimDiskOptions,
  ) {
    this.name = name;
    this.sid = sid;
    this.#simulation = simulation;
    this.#kind = kind;
    const random = simulation.random.fork(name);
    const wallOffsetMs = random.integer(-MAX_WALL_OFFSET_MS, MAX_WALL_OFFSET_MS);
    this.clockSettings = { wallOffsetMs, rate: 1 };
    simulation.network.place(name);
    this.disk = new SimDisk(simulation.time, random.fork('disk'), diskOptions);
  }

  /** The ports of the running process, or null. */
  get world(): SimWorld | null {
    return this.#world;
  }

  /** Starts a new process. */
  boot(): SimWorld {
    assert(this.#world === null, `${this.name} is already running`);
    const boot = ++this.#bootCount;
    const simulation = this.#simulation;
    const ran = this.#kind === 'client' ? () => simulation.promisesMayWait() : () => {};
    const clock = new SimClock(simulation.time, this.clockSettings, ran);
    // The label seeds the stream: changing it would change every saved run.
    const random = simulation.random.fork(`${this.name}/life${boot}`);
    const world = new SimWorld(
      clock,
      simulation.network.attach(this.name, clock),
      this.disk.open(clock),
      random,
      new SimProbe(simulation, clock, this.sid),
    );
    this.#world = world;
    return world;
  }

  /**
   * Kills the process. With `reset` the kernel closes its sockets; with `silent` the machine loses power and peers are
   * not notified. `unflushed` overrides the disk's setting.
   */
  crash(how: 'reset' | 'silent' = 'reset', unflushed?: UnflushedDataPolicy): void {
    const world = this.#world;
    if (world === null) return;
    this.#world = null;
    world.clock.end();
    world.network.end(how);
    this.disk.crash(unflushed);
  }

  freeze(): void {
    this.#world?.clock.freeze();
  }

  thaw(): void {
    this.#world?.clock.thaw();
  }
}

/** The five ports of one process. */
export class SimWorld implements World {
  readonly clock: SimClock;
  readonly network: SimHost & Network;
  readonly disk: Disk;
  readonly random: SimRandom;
  readonly probe: Probe;

  constructor(clock: SimClock, network: SimHost, disk: Disk, random: SimRandom, probe: Probe) {
    this.clock = clock;
    this.network = network;
    this.disk = disk;
    this.random = random;
    this.probe = probe;
  }
}

/** Timestamps events and publishes them. */
class SimProbe implements Probe {
  readonly #simulation: Simulation;
  readonly #clock: SimClock;
  readonly #sid: Sid;
  #sequence = 0;

  constructor(simulation: Simulation, clock: SimClock, sid: Sid) {
    this.#simulation = simulation;
    this.#clock = clock;
    this.#sid = sid;
  }

  watches(topic: ProbeTopic): boolean {
    return this.#simulation.watches(topic);
  }

  emit(event: ProbeEvent): void {
    // The process crashed earlier in the current task.
    if (!this.#clock.alive) return;
    this.#sequence++;
    this.#simulation.publish({
      sid: this.#sid,
      timeMs: this.#clock.now(),
      wallTimeMs: this.#clock.wallTime(),
      sequence: this.#sequence,
      event,
    });
  }
}

/** Resolves once the microtask queue is empty. */
function drainMicrotasks(): Promise<void> {
  return new Promise((resolve) => {
    if (typeof setImmediate === 'function') setImmediate(resolve);
    else setTimeout(resolve, 0);
  });
}
