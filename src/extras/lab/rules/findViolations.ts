/** Plays a run in the background and reports the violations that its clients observe. */

import { Playback } from '../playback.ts';
import type { Run } from '../../../inspect/runs/run.ts';
import type { ClientViolation } from './clientViolation.ts';
import { ClientChecker } from './clientChecker.ts';
import { getRunEndMs } from './rules.ts';

export function findViolations(run: Run): readonly ClientViolation[] {
  const checker = new ClientChecker(run.setup.pace);
  const playback: Playback = new Playback(run, {
    record: (record) => checker.record(playback.position.timeMs, record),
    client: (name, event) => checker.client(playback.position.timeMs, name, event),
  });
  playback.playUntil(getRunEndMs(run));
  return checker.violations;
}
