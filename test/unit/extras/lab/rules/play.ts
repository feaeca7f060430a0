/** Plays a run to its end and reports the violations that clients and the invariant checks observed. */

import { Playback } from '../../../../../src/extras/lab/playback.ts';
import type { ClientViolation } from '../../../../../src/extras/lab/rules/clientViolation.ts';
import { ClientChecker } from '../../../../../src/extras/lab/rules/clientChecker.ts';
import type { Run } from '../../../../../src/inspect/runs/run.ts';

/** A little longer than the checker's grace period for a reply. */
const SETTLE_MS = 2_500;

interface RunResult {
  readonly violations: readonly ClientViolation[];
  readonly broken: readonly string[];
}

export function play(run: Run): RunResult {
  const checker = new ClientChecker(run.setup.pace);
  const broken: string[] = [];
  const playback: Playback = new Playback(run, {
    record: (record) => checker.record(playback.position.timeMs, record),
    client: (name, event) => checker.client(playback.position.timeMs, name, event),
    broken: (message) => broken.push(message),
  });
  playback.playUntil((run.commands.at(-1)?.timeMs ?? 0) + SETTLE_MS);
  return { violations: checker.violations, broken };
}
