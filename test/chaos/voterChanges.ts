/**
 * Keeps changing the voters during a chaos run, independently of its faults. The room has one tab more than it has
 * voters at first, so it alternates between the two sizes, or replaces a voter.
 */

import { SimRandom } from '../../src/platform/sim/simRandom.ts';
import { withinTime } from '../browser/harness/withinTime.ts';
import type { ChaosTabs } from './chaosTabs.ts';
import type { Note } from './tabMonitor.ts';
import { until } from './until.ts';

/** Short, because faults leave the room with a leader only for seconds at a time. */
const GAP_MS = [0, 500] as const;
const RETRY_MS = 100;
/** The asked tab may be frozen before it answers. */
const ANSWER_WAIT_MS = 5_000;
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

  /** Returns whether the change was committed. A fault can interrupt it, and then its outcome is unknown. */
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
    const asked = tab.ask(findChange, choice).catch(() => null);
    const line = await withinTime(ANSWER_WAIT_MS, asked, null);
    if (line === null) return false;
    const answer = tab.ask(sendChange, line).catch(String);
    const refusal = await withinTime(ANSWER_WAIT_MS, answer, 'no answer');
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

/** Runs in the page. Returns a command that the room should accept, or null while it has no leader or no such change. */
function findChange({ voterCount, replaces, aimsAtLeader, chance }: Choice): string | null {
  const room = globalThis.tabkeeper;
  if (room === undefined) return null;
  const { servers, leader, serving } = room.status();
  const up = room
    .members()
    .filter((member) => member.presence === 'here' && (member.state ?? 'LOOKING') !== 'LOOKING')
    .map(({ sid }) => sid);
  if (!serving || leader === null || !up.includes(leader)) return null;
  const hasQuorum = (voters: readonly number[]): boolean =>
    2 * voters.filter((sid) => up.includes(sid)).length > voters.length;
  if (!hasQuorum(servers)) return null;
  const observer = up.find((sid) => !servers.includes(sid));
  const chosen = aimsAtLeader ? leader : servers[Math.floor(chance * servers.length)];
  if (servers.length > voterCount) {
    const canGo = (voter: number | undefined): boolean =>
      hasQuorum(servers.filter((sid) => sid !== voter));
    return `demote ${[chosen, ...servers].find(canGo)}`;
  }
  if (observer === undefined) return null;
  return replaces ? `replace ${chosen} ${observer}` : `promote ${observer}`;
}

/** Runs in the page. Resolves with null once the change is committed, or with the refusal. */
async function sendChange(line: string): Promise<string | null> {
  const room = globalThis.tabkeeper;
  return room === undefined ? 'no seat' : room.fault(line).then(() => null, String);
}
