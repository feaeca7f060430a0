/** Clients that write and read through any responsive tab, and record every reply. */

import { SimRandom } from '../../src/platform/sim/simRandom.ts';
import { withinTime } from '../browser/harness/withinTime.ts';
import type { ChaosTab } from './chaosTab.ts';
import type { ChaosTabs } from './chaosTabs.ts';
import { until } from './until.ts';
import type { History } from './history.ts';
import { perform, type Task } from './inPage.ts';

export const ROOT = '/chaos';
export const FOLDERS = ['registers', 'kept', 'line', 'here'].map((name) => `${ROOT}/${name}`);

/** Concurrent requests per writer. */
const LANE_COUNT = 3;
/** A writer stops waiting after this long. A later reply is still recorded. */
const ANSWER_WAIT_MS = 1_500;
const TASKS_PER_TAB_COUNT = 25;
/**
 * Tasks across all writers before they move to new nodes. Each node's history must stay short
 * enough to check.
 */
const TASKS_PER_GENERATION_COUNT = 240;
/**
 * How many tasks an unanswered one counts as. It may have taken effect at any time, which is
 * expensive to check.
 */
const UNANSWERED_WEIGHT = 15;
const REGISTER_COUNT = 4;
/** The pause between two tasks in a lane, which leaves the browser time for other work. */
const PAUSE_MS = 6;
/** The pause before trying another tab. */
const UNANSWERED_PAUSE_MS = 50;

export class Writers {
  readonly #tabs: ChaosTabs;
  readonly #history: History;
  readonly #nowMs: () => number;
  readonly #lanes: Promise<void>[] = [];
  #stopped = false;
  #taskCount = 0;
  #unheardCount = 0;

  constructor(tabs: ChaosTabs, history: History, nowMs: () => number) {
    this.#tabs = tabs;
    this.#history = history;
    this.#nowMs = nowMs;
  }

  start(count: number, seed: number): void {
    for (let number = 1; number <= count; number++) {
      for (let lane = 1; lane <= LANE_COUNT; lane++) {
        const name = `client ${number}.${lane}`;
        this.#lanes.push(this.#work(name, new SimRandom(seed, name)));
      }
    }
  }

  /** Resolves when no writer is waiting for a reply. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(this.#lanes);
  }

  async #work(name: string, random: SimRandom): Promise<void> {
    while (!this.#stopped) {
      const { healthy } = this.#tabs;
      if (healthy.length === 0) {
        await until(
          'there is a tab or an end',
          Infinity,
          () => this.#stopped || this.#tabs.healthy.length > 0,
        );
        continue;
      }
      const tab = random.pick(healthy);
      for (let count = 0; count < TASKS_PER_TAB_COUNT; count++) {
        if (this.#stopped || tab.gone || tab.trouble !== null) break;
        const heard = await this.#ask(tab, name, this.#nextTask(random, name));
        const pauseMs = heard ? PAUSE_MS : UNANSWERED_PAUSE_MS;
        await new Promise((resolve) => setTimeout(resolve, pauseMs));
        if (!heard) break;
      }
    }
  }

  /** Returns false if another tab should be tried. */
  async #ask(tab: ChaosTab, name: string, task: Task): Promise<boolean> {
    const by = `${name} in ${tab.name}`;
    const call = this.#history.called(task, by, this.#nowMs());
    const answered = tab.ask(perform, task).then(
      (reply) => {
        if (reply === null) this.#history.withdrawn(call);
        else this.#history.returned(call, reply, this.#nowMs());
        return reply !== null;
      },
      () => {
        this.#unheardCount++;
        this.#history.returned(call, null, this.#nowMs());
        return false;
      },
    );
    return withinTime(ANSWER_WAIT_MS, answered, false);
  }

  #nextTask(random: SimRandom, name: string): Task {
    const number = this.#taskCount++;
    const value = `${name} ${number}`;
    const unique = `${name.replaceAll(/\D/g, '-')}-${number}`;
    const chance = random.fraction();
    if (chance < 0.12) return { kind: 'kept', path: `${ROOT}/kept/n${unique}`, value };
    if (chance < 0.17) return { kind: 'sequence', path: `${ROOT}/line/n-` };
    if (chance < 0.2) return { kind: 'ephemeral', path: `${ROOT}/here/n${unique}` };
    if (chance < 0.25) {
      const own = [...this.#history.ephemerals.keys()].slice(-RECENT_COUNT);
      if (own.length > 0) return { kind: 'look', path: random.pick(own) };
    }
    const age = number + this.#unheardCount * UNANSWERED_WEIGHT;
    const generation = Math.floor(age / TASKS_PER_GENERATION_COUNT);
    const path = `${ROOT}/registers/r${generation}-${random.integer(1, REGISTER_COUNT)}`;
    const task = { kind: 'register', path, synced: true } as const;
    const action = random.fraction();
    const expected = random.chance(0.3) ? random.integer(0, 5) : -1;
    if (action < 0.3) return { ...task, input: { kind: 'create', value } };
    if (action < 0.6) return { ...task, input: { kind: 'set', value, expected } };
    if (action < 0.66) return { ...task, input: { kind: 'delete', expected } };
    return { ...task, input: { kind: 'read' }, synced: random.chance(0.6) };
  }
}

const RECENT_COUNT = 8;
