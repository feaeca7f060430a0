/** A run of the lab. The Storage panel and the Inspect page write runs too. */

import type { Sid } from '../../core/wire/ids.ts';
import type { TimedCommand } from './timedCommand.ts';

/** The files on each server's disk. */
export type Disks = ReadonlyMap<Sid, ReadonlyMap<string, Uint8Array>>;

/** The timing presets, which determine message latency, flush time and tick length. */
export const PACES = ['quick', 'real'] as const;
export type Pace = (typeof PACES)[number];

export interface RunSetup {
  readonly participantCount: number;
  readonly observerCount: number;
  readonly seed: number;
  readonly pace: Pace;
  /** The ZooKeeper rule that is disabled, or null. */
  readonly withoutRule: string | null;
  /** Whether servers without a leader answer reads, and clients accept that. */
  readonly readOnlyMode?: boolean;
  /** Whether the servers authenticate to each other. */
  readonly sasl?: boolean;
  /** Whether the servers accept membership changes (`reconfigEnabled`). */
  readonly reconfig?: boolean;
}

export interface Run {
  readonly setup: RunSetup;
  readonly commands: readonly TimedCommand[];
  /** The initial data, if any. */
  readonly disks?: Disks;
}
