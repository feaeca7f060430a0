/** The run on the front page: three servers, and a client that keeps writing. Pure. */

import { createInitialRun } from '../../inspect/runs/initialRun.ts';
import type { Run } from '../../inspect/runs/run.ts';
import { UNRESOLVED_EVENT_COUNT as eventCount } from '../../inspect/runs/timedCommand.ts';

/** Simulated time by which the first election is over. */
export const ELECTED_MS = 15;
/** By then the client has its session. An earlier request would fail. */
const CONNECTED_MS = 22;

export function createDemoRun(): Run {
  const initial = createInitialRun();
  const client = [
    { timeMs: ELECTED_MS, eventCount, command: 'client Alice 1' },
    { timeMs: CONNECTED_MS, eventCount, command: 'load Alice /counter 10' },
  ];
  return { ...initial, commands: [...initial.commands, ...client] };
}
