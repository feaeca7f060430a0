/** The success condition of a challenge. It is evaluated after every event of the run. */

import type { LabClientEvent } from '../labClient.ts';
import type { LabWorld } from '../labWorld.ts';
import type { ProbeRecord } from '../../../core/ports/probe.ts';

export interface Goal {
  /** Called for each server event and each command. */
  record?(record: ProbeRecord): void;
  /** Called for each client event. */
  client?(name: string, event: LabClientEvent): void;
  /** Returns a sentence that describes what is still missing, or null if the goal is reached. */
  missing(world: LabWorld): string | null;
}
