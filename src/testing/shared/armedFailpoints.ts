/** The failpoints that a test has armed, at most one for each server. */

import { checkFailpointStep, type FailpointStep } from '../../faults/failpoints.ts';

export interface Failpoint {
  /** Resolves once the server has crashed at the step, even if that was earlier. */
  reached(): Promise<void>;
  /** Lets the server pass the step. Does nothing once it was reached. */
  disarm(): Promise<void>;
}

/** How an ensemble carries out failpoints. */
export interface FailpointWorld {
  /** Tells the server its step, or null for none. */
  apply(server: number, step: FailpointStep | null): Promise<void> | void;
  until(what: string, find: () => true | null): Promise<unknown>;
}

interface Entry {
  readonly step: FailpointStep;
  state: 'armed' | 'halted' | 'reached' | 'disarmed';
}

export class ArmedFailpoints {
  readonly #world: FailpointWorld;
  readonly #entries = new Map<number, Entry>();

  constructor(world: FailpointWorld) {
    this.#world = world;
  }

  /** The step of each server, for those that start now. */
  get steps(): (readonly [server: number, step: FailpointStep])[] {
    return [...this.#entries].map(([server, { step }]) => [server, step]);
  }

  async arm(server: number, step: FailpointStep): Promise<Failpoint> {
    checkFailpointStep(step);
    const entry: Entry = { step, state: 'armed' };
    this.#remove(server, 'disarmed');
    this.#entries.set(server, entry);
    try {
      await this.#world.apply(server, step);
    } catch (error) {
      this.#remove(server, 'disarmed');
      throw error;
    }
    const what = `server ${server} to reach the failpoint ${step}`;
    const isOver = (): boolean => entry.state === 'reached' || entry.state === 'disarmed';
    return {
      reached: async () => {
        await this.#world.until(what, () => isOver() || null);
        if (entry.state === 'reached') return;
        throw new Error(`the failpoint ${step} of server ${server} was disarmed or replaced`);
      },
      disarm: async () => {
        if (this.#entries.get(server) === entry) await this.#disarm(server);
      },
    };
  }

  /** Call when a server has halted at that step. Returns the function to call once it is down. */
  halted(server: number, step: FailpointStep): () => void {
    const entry = this.#entries.get(server);
    if (entry?.step !== step) return () => {};
    this.#remove(server, 'halted');
    return () => void (entry.state = 'reached');
  }

  async disarmAll(): Promise<void> {
    await Promise.all([...this.#entries.keys()].map((server) => this.#disarm(server)));
  }

  async #disarm(server: number): Promise<void> {
    this.#remove(server, 'disarmed');
    await this.#world.apply(server, null);
  }

  #remove(server: number, state: Entry['state']): void {
    const entry = this.#entries.get(server);
    if (entry !== undefined) entry.state = state;
    this.#entries.delete(server);
  }
}
