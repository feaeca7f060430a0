/** The demo on three real servers in virtual time, in a room whose viewers cannot edit. */

import { expect, onTestFinished } from 'vitest';
import type { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import type { WritePolicy } from '../../../../src/core/config/writePolicy.ts';
import { SimEnsemble } from '../../../../src/platform/sim/ensemble.ts';
import { createViewerPolicy } from '../../../../src/room/audience/viewerPolicy.ts';
import { createDemo, Director } from '../../../../src/room/demo/director.ts';
import { openDemoClient, type Participant } from '../../../../src/room/demo/participant.ts';
import { Phone } from '../../../../src/room/demo/phone.ts';
import type { DemoSnapshot } from '../../../../src/room/demo/snapshot.ts';
import { startWorker } from '../../../../src/room/demo/workerHost.ts';

export class TestDemo {
  readonly ensemble: SimEnsemble;
  readonly workers: Participant[] = [];
  readonly workerClients: ZooKeeper[] = [];
  snapshot: DemoSnapshot | null = null;
  readonly #viewers = new Set<string | null>();

  private constructor(seed: number) {
    const forViewers = createViewerPolicy(() => []);
    const writePolicy: WritePolicy = (source, ...rest) =>
      !this.#viewers.has(source.client) || forViewers(source, ...rest);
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

  #world(isViewer = false) {
    const machine = this.ensemble.clientMachine();
    if (isViewer) this.#viewers.add(machine.name);
    return machine.boot();
  }

  client(isViewer = false): ZooKeeper {
    return openDemoClient(this.#world(isViewer), this.#addresses, '/');
  }

  async phone(): Promise<Phone> {
    const phone = new Phone(this.#world(true), this.#addresses, () => {});
    await this.until(() => phone.isOnline);
    return phone;
  }

  async start(mayEdit = true): Promise<Director> {
    await this.settle(createDemo(this.client()));
    for (const home of [1, 2, 3]) {
      const world = this.#world();
      const open = () => (this.workerClients[home - 1] = openDemoClient(world, this.#addresses));
      this.workers.push(
        startWorker({ clock: world.clock, home, open, server: () => home, changed: () => {} }),
      );
    }
    const errors: unknown[] = [];
    const director = new Director({
      clock: this.#world().clock,
      mayEdit,
      open: () => this.client(),
      changed: (snapshot) => (this.snapshot = snapshot),
      failed: (error) => errors.push(error),
    });
    onTestFinished(() => {
      director.close();
      expect([...errors, ...this.workers.flatMap(({ error }) => error ?? [])]).toEqual([]);
    });
    await this.until(() => this.snapshot?.queue.length === 3 && this.jobCount >= 2);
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
