/**
 * The message stream between the lab's page and the Worker that plays its run. Types only, so the page does not load
 * the simulator.
 *
 * This does not use Comlink because `started` must arrive between the old run's event batches and the new run's.
 * Comlink sends results and callbacks on different ports, with no order between them.
 */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import type { SegmentEvent } from './clientSegments.ts';
import type { LabClientEvent } from './labClient.ts';
import type { ChangeStatus } from './membership/changeStatus.ts';
import type { RunPosition } from './playback.ts';
import type { ClientViolation } from './rules/clientViolation.ts';
import type { Run } from '../../inspect/runs/run.ts';

/** An event with its position in the run. */
export interface LabRecord extends ProbeRecord {
  readonly eventCount: number;
  readonly commandCount: number;
}

/** A client event with its position in the run. */
export interface LabClientRecord extends RunPosition {
  readonly name: string;
  readonly event: LabClientEvent;
}

/** The sending or delivery of a segment between a client and a server, with its position in the run. */
export interface LabSegmentRecord extends RunPosition {
  readonly event: SegmentEvent;
}

/** A new status of a membership command, with the position from which it applies. */
export interface LabChangeRecord extends RunPosition {
  readonly status: ChangeStatus;
}

export type LabRequest =
  /** Plays this run from the start and reports all its events. */
  | { readonly type: 'open'; readonly id: number; readonly run: Run; readonly untilMs: number }
  /** Executes a command at that position of the current run, and drops everything after it. */
  | {
      readonly type: 'execute';
      readonly id: number;
      readonly position: RunPosition;
      /** Pass null to drop the later commands without executing a new one. */
      readonly command: string | null;
      /** Virtual time to play beyond that position. */
      readonly aheadMs: number;
    }
  /** Announces that the next `execute` will probably be at or after this position, so that it need not wait for a replay. */
  | { readonly type: 'prepare'; readonly position: RunPosition }
  /** Continues playing up to `untilMs`. */
  | { readonly type: 'playUntil'; readonly untilMs: number };

export type LabReply =
  /** All following events belong to this run, after `position`. The run is sent without its initial data. */
  | {
      readonly type: 'started';
      readonly id: number;
      readonly run: Run;
      readonly position: RunPosition;
    }
  /** The request failed and changed nothing. */
  | { readonly type: 'refused'; readonly id: number; readonly message: string }
  | {
      readonly type: 'events';
      readonly records: readonly LabRecord[];
      readonly clientEvents: readonly LabClientRecord[];
      readonly segments: readonly LabSegmentRecord[];
      readonly changes: readonly LabChangeRecord[];
      /** The violations that clients have observed in this run so far. */
      readonly violations: readonly ClientViolation[];
      /** The time of each new simulator event, so that the page can map any time to a position. */
      readonly eventTimes: readonly number[];
      /** How far the run has been played. */
      readonly position: RunPosition;
    };
