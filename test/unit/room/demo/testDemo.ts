/** The demo on three real servers in virtual time, in a room whose viewers cannot edit. */

import { expect, onTestFinished } from 'vitest';
import type { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import type { WritePolicy } from '../../../../src/core/config/writePolicy.ts';
import { SimEnsemble } from '../../../../src/platform/sim/ensemble.ts';
import { createViewerPolicy } from '../../../../src/room/audience/viewerPolicy.ts';
import { createDemo, Director } from '../../../../src/room/demo/director.ts';
import type { Acknowledgement } from '../../../../src/room/demo/jobs.ts';
import { openDemoClient, type Participant } from '../../../../src/room/demo/participant.ts';
import { Phone, type SavedPhone } from '../../../../src/room/demo/phone.ts';
import type { DemoSnapshot } from '../../../../src/room/demo/snapshot.ts';
import { type AcknowledgementStore, startWorker } from '../../../../src/room/demo/workerHost.ts';

type Machine = ReturnType<SimEnsemble['clientMachine']>;

export class TestDemo {
  readonly ensemble: SimEnsemble;
  readonly workers: Participant[] = [];
  readonly workerClients: ZooKeeper[] = [];
  snapshot: DemoSnapshot | null = null;
  directorClient: ZooKeeper | null = null;
  /** Makes the leader refuse the microphone to viewers, as version 1.1.0 does. */
  isLeaderOld = false;
  readonly acknowledgements: AcknowledgementStore = {
    read: () => [...this.#latest.values()],
    save: (latest) => void this.#latest.set(latest.worker, latest),
  };
  readonly #latest = new Map<string, Acknowledgement>();
  readonly #machines = new Map<Phone | number, Machine>();
  readonly #viewers = new Set<string | null>();

  private constructor(seed: number) {
    const forViewers = createViewerPolicy(() => ({ viewersMayEdit: false }));
    const writePolicy: WritePolicy = (source, write, facts) =>
      !this.#viewers.has(source.client) ||
      (forViewers(source, write, facts) &&
        !(this.isLeaderOld && write.path.includes('microphone')));
    const config = { maxSessionTimeoutMs: 40_000, maxNotificationIntervalMs: 1_000, writePolicy };
    this.ensemble = new SimEnsemble({ seed, participantCount: 3, config });
  }

  static async open(seed = 1): Promise<TestDemo> {
    const demo = new TestDemo(seed);
    demo.ensemble.startAll();
    await demo.ensemble.untilServing();
    return demo;
  }

  get holder() {
    return this.snapshot?.queue[0];
  }

  get jobCount(): number {
    return this.snapshot?.jobCount ?? 0;
  }

  get #addresses() {
    return [1, 2, 3].map((sid) => this.ensemble.clientAddress(sid));
  }

  #machine(isViewer = false): Machine {
    const machine = this.ensemble.clientMachine();
    if (isViewer) this.#viewers.add(machine.name);
    return machine;
  }

  client(isViewer = false): ZooKeeper {
    return openDemoClient(this.#machine(isViewer).boot(), this.#addresses, '/');
  }

  async phone(saved: SavedPhone | null = null): Promise<Phone> {
    const machine = this.#machine(true);
    const phone = new Phone(machine.boot(), this.#addresses, () => {}, saved);
    this.#machines.set(phone, machine);
    await this.until(() => phone.isOnline);
    return phone;
  }

  machineOf(phone: Phone): Machine {
    return this.#machines.get(phone) ?? expect.fail();
  }

  startWorker(home: number): void {
    const machine = this.#machine();
    const world = machine.boot();
    const { acknowledgements } = this;
    const open = () => (this.workerClients[home - 1] = openDemoClient(world, this.#addresses));
    this.#machines.set(home, machine);
    this.workers.push(
      startWorker({
        clock: world.clock,
        home,
        acknowledgements,
        open,
        server: () => home,
        leadsOthers: () =>
          Number(this.ensemble.leader()) === home && this.ensemble.running.length > 1,
        changed: () => {},
      }),
    );
  }

  /** Ends a worker without closing its session. */
  closeTab(home: number): void {
    this.#machines.get(home)?.crash();
  }

  async start(): Promise<Director> {
    await this.settle(createDemo(this.client()));
    for (const home of [1, 2, 3]) this.startWorker(home);
    const director = this.direct();
    await this.until(() => this.snapshot?.queue.length === 3 && this.jobCount >= 2);
    return director;
  }

  /** Opens a page that follows the demo. */
  direct(): Director {
    const errors: unknown[] = [];
    const director = new Director({
      clock: this.#machine().boot().clock,
      mayEdit: true,
      open: () => (this.directorClient = this.client()),
      changed: (snapshot) => (this.snapshot = snapshot),
      failed: (error) => errors.push(error),
    });
    onTestFinished(() => {
      director.close();
      expect([...errors, ...this.workers.flatMap(({ error }) => error ?? [])]).toEqual([]);
    });
    return director;
  }

  async moreJobs(): Promise<void> {
    const wanted = this.jobCount + 3;
    await this.until(() => this.jobCount >= wanted);
  }

  settle<T>(promise: Promise<T>): Promise<T> {
    return this.ensemble.simulation.settle(promise);
  }

  until(condition: () => boolean, limitMs = 30_000): Promise<void> {
    return this.ensemble.until(condition, String(condition), limitMs);
  }
}
