/** The success condition of a challenge. It is evaluated after every event of the run. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { LabWorld } from '../labWorld.ts';
import type { RequestFates } from '../requestFates.ts';

export interface Goal {
  /** Called for each server event and each command. What became of a request is in `fates`. */
  record?(record: ProbeRecord): void;
  /** Returns a sentence that describes what is still missing, or null if the goal is reached. */
  missing(world: LabWorld, fates: RequestFates): string | null;
}
