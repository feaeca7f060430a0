/** Builds the lab's initial run, which starts all servers and does nothing else. */

import { UNRESOLVED_EVENT_COUNT, type TimedCommand } from './timedCommand.ts';
import type { Disks } from './run.ts';
import type { Run, RunSetup } from './run.ts';

const DEFAULT_SETUP: RunSetup = {
  participantCount: 3,
  observerCount: 0,
  seed: 7,
  pace: 'quick',
  withoutRule: null,
};

/**
 * Start delay for servers without data, so that the servers with data are already listening. Otherwise a majority of
 * empty servers could elect an empty leader, and all data would be lost.
 */
const EMPTY_START_MS = 1_000;

/** `disks` is the initial data. Entries for servers outside the ensemble are ignored. */
export function createInitialRun(setup: Partial<RunSetup> = {}, disks?: Disks): Run {
  const all = { ...DEFAULT_SETUP, ...setup };
  const serverCount = all.participantCount + all.observerCount;
  const sids = Array.from({ length: serverCount }, (_, index) => index + 1);
  const found = new Map([...(disks ?? [])].filter(([sid]) => Number(sid) <= serverCount));
  if (found.size === 0) return { setup: all, commands: [start(sids, 0, 0)] };
  const full = [...found.keys()].map(Number).sort((a, b) => a - b);
  const empty = sids.filter((sid) => !full.includes(sid));
  const later = empty.length === 0 ? [] : [start(empty, EMPTY_START_MS, UNRESOLVED_EVENT_COUNT)];
  return { setup: all, commands: [start(full, 0, 0), ...later], disks: found };
}

const start = (sids: readonly number[], timeMs: number, eventCount: number): TimedCommand => ({
  timeMs,
  eventCount,
  command: `start ${sids.join(' ')}`,
});
