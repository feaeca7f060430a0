/**
 * Keeps changing the voters during a chaos run, independently of its faults. The room has one tab more than it has
 * voters at first, so it alternates between the two sizes, or replaces a voter.
 */

import { SimRandom } from '../../src/platform/sim/simRandom.ts';
import type { ChaosTabs } from './chaosTabs.ts';
import type { Note } from './tabMonitor.ts';
import { until } from './until.ts';

const GAP_MS = [1_000, 5_000] as const;
/** Faults leave only short periods in which the room accepts a change. */
const RETRY_MS = 300;
const FIRST_WITHIN_MS = 60_000;

export class VoterChanges {
  readonly notes: Note[] = [];
  committedCount = 0;
  readonly #tabs: ChaosTabs;
  readonly #voterCount: number;
  readonly #random: SimRandom;
  readonly #nowMs: () => number;

  constructor(tabs: ChaosTabs, voterCount: number, seed: number, nowMs: () => number) {
    this.#tabs = tabs;
    this.#voterCount = voterCount;
    this.#random = new SimRandom(seed, 'voters');
    this.#nowMs = nowMs;
  }

  /** Call before the first fault, so that even a short run on a slow machine is a reconfigured room. */
  async commitFirst(): Promise<void> {
    await until('the voters change', FIRST_WITHIN_MS, () => this.#change(), this.#tabs.pulse);
  }

  async run(isOver: () => boolean): Promise<void> {
    let wasCommitted = true;
    while (!isOver()) {
      const dueMs = this.#nowMs() + (wasCommitted ? this.#random.between(...GAP_MS) : RETRY_MS);
      await until('a change is due', Infinity, () => isOver() || this.#nowMs() >= dueMs);
      if (!isOver()) wasCommitted = await this.#change();
    }
  }

  /** Returns whether the change was committed. Faults make the room refuse many. */
  async #change(): Promise<boolean> {
    const { healthy } = this.#tabs;
    const tab = healthy[Math.floor(this.#random.fraction() * healthy.length)];
    if (tab === undefined) return false;
    const choice = {
      voterCount: this.#voterCount,
      replaces: this.#random.chance(0.5),
      aimsAtLeader: this.#random.chance(0.5),
      chance: this.#random.fraction(),
    };
    const { line, refusal } = await tab
      .ask(changeVoters, choice)
      .catch((error: unknown) => ({ line: 'a change', refusal: String(error) }));
    this.notes.push({
      atMs: this.#nowMs(),
      text: `${line} by ${tab.name}: ${refusal ?? 'committed'}`,
    });
    if (refusal === null) this.committedCount++;
    return refusal === null;
  }
}

interface Choice {
  readonly voterCount: number;
  readonly replaces: boolean;
  readonly aimsAtLeader: boolean;
  readonly chance: number;
}

/** Runs in the page. */
async function changeVoters(choice: Choice): Promise<{ line: string; refusal: string | null }> {
  const room = globalThis.tabkeeper;
  if (room === undefined) throw new Error('this tab has no seat yet');
  const { servers, leader } = room.status();
  const voter =
    (choice.aimsAtLeader ? leader : null) ?? servers[Math.floor(choice.chance * servers.length)];
  const observer = room.members().find(({ sid }) => !servers.includes(sid))?.sid;
  let line = `demote ${voter}`;
  if (servers.length <= choice.voterCount) {
    if (observer === undefined) throw new Error('there is no observer');
    line = choice.replaces ? `replace ${voter} ${observer}` : `promote ${observer}`;
  }
  return room.fault(line).then(
    () => ({ line, refusal: null }),
    (error: unknown) => ({ line, refusal: String(error) }),
  );
}
