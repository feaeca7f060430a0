/** The failpoints that a test has armed, at most one for each server. */

import {
  describeFailpointNeeds,
  type FailpointStep,
  type FailpointTarget,
  readFailpointTarget,
} from '../../faults/failpoints.ts';
import { checkOptionNames } from '../../client/optionChecks.ts';
import { readTimeoutMs, type Until, type WaitOptions } from './waits.ts';

export interface Failpoint {
  /** Resolves once the server has crashed at the step, or the request or reply was lost, even if that was earlier. */
  reached(options?: WaitOptions): Promise<void>;
  /** Cancels it. Does nothing once it was reached. */
  disarm(): Promise<void>;
}

export interface FailpointOptions {
  /** For a write's step or a loss: only a write to this znode or below it counts (default: any write). */
  readonly path?: string;
}

/** How an ensemble carries out failpoints. */
export interface FailpointWorld {
  /** Tells the server its failpoint, or null for none. If the server has halted at the previous one, that is reported first. */
  apply(server: number, target: FailpointTarget | null): Promise<void> | void;
  readonly until: Until;
}

interface Entry {
  readonly target: FailpointTarget;
  state: 'armed' | 'disarming' | 'halted' | 'reached' | 'disarmed';
}

export class ArmedFailpoints {
  readonly #world: FailpointWorld;
  /** Those that a server may still halt at. */
  readonly #entries = new Map<number, Entry>();

  constructor(world: FailpointWorld) {
    this.#world = world;
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }

  /** The failpoint of each server, for those that start now. */
  get targets(): (readonly [server: number, target: FailpointTarget])[] {
    return [...this.#entries].flatMap(([server, { state, target }]) =>
      state === 'armed' ? [[server, target] as const] : [],
    );
  }

  async arm(
    server: number,
    step: FailpointStep,
    options: FailpointOptions = {},
  ): Promise<Failpoint> {
    checkOptionNames('a failpoint', options, ['path']);
    const target = readFailpointTarget(step, options.path);
    const entry: Entry = { target, state: 'armed' };
    while (this.#entries.has(server)) await this.#disarm(server);
    this.#entries.set(server, entry);
    try {
      await this.#world.apply(server, target);
    } catch (error) {
      this.#remove(server, entry, 'disarmed');
      throw error;
    }
    return {
      reached: (waitOptions) => this.#waitFor(server, entry, waitOptions),
      disarm: async () => {
        if (this.#entries.get(server) === entry) await this.#disarm(server);
      },
    };
  }

  /** Call when a server has halted at that step. Returns the function to call once it is down. */
  halted(server: number, step: FailpointStep): () => void {
    const entry = this.#entries.get(server);
    if (entry?.target.step !== step) return () => {};
    this.#remove(server, entry, 'halted');
    return () => void (entry.state = 'reached');
  }

  async disarmAll(): Promise<void> {
    await Promise.all([...this.#entries.keys()].map((server) => this.#disarm(server)));
  }

  async #waitFor(server: number, entry: Entry, options: WaitOptions | undefined): Promise<void> {
    const { step } = entry.target;
    const wait = {
      what: `server ${server} to reach the failpoint ${step}`,
      timeoutMs: readTimeoutMs(options),
      explain: () => describeFailpointNeeds(entry.target),
    };
    await this.#world.until(wait, () => ['reached', 'disarmed'].includes(entry.state) || null);
    if (entry.state === 'reached') return;
    throw new Error(`the failpoint ${step} of server ${server} was disarmed or replaced`);
  }

  /** It counts as disarmed only once the server has confirmed that, so a failed attempt can be repeated. */
  async #disarm(server: number): Promise<void> {
    const entry = this.#entries.get(server);
    if (entry === undefined) return;
    entry.state = 'disarming';
    try {
      await this.#world.apply(server, null);
    } catch (error) {
      if (this.#entries.get(server) === entry) entry.state = 'armed';
      throw error;
    }
    this.#remove(server, entry, 'disarmed');
  }

  #remove(server: number, entry: Entry, state: Entry['state']): void {
    if (this.#entries.get(server) !== entry) return;
    entry.state = state;
    this.#entries.delete(server);
  }
}
