/**
 * The interface between a page and its server's Worker. Both are always from the same build.
 *
 * Requests and replies use Comlink. Socket frames, timers and notifications are plain messages: they are frequent and
 * need no reply, and Comlink would send one for each. Timers and notifications share Comlink's port, so that they stay
 * in order with requests: the page learns that a server has crashed before it gets the reply to its next request.
 * Comlink ignores them, because they have neither `id` nor `type`.
 */

import type { ServerInside } from '../../../core/ports/inside.ts';
import type { ConfigView, ProbeRecord, ProbeTopic } from '../../../core/ports/probe.ts';
import type { PeerStatus, SnapshotRequestResult } from '../../../core/quorum/runningPeer.ts';
import type { SessionId } from '../../../core/wire/ids.ts';
import type { FailpointStep } from '../../../faults/failpoints.ts';
import type { ServerCondition } from '../../../faults/serverCondition.ts';
import type { DiskMeta } from '../disk/diskRecords.ts';
import type { StorageHealth } from '../disk/storageHealth.ts';
import type { ServerTestOptions } from './serverTestOptions.ts';

export interface WorkerPorts {
  readonly control: MessagePort;
  /** Carries the frames of all sockets. */
  readonly pipes: MessagePort;
}

export interface WorkerApi {
  /** Starts the server. If one is still running, as after an uncaught error in the Worker, it is stopped first. */
  start(options: ServerStartOptions): void;
  stop(): void;
  fault(fault: FaultMessage): void;
  setCondition(condition: ServerCondition): void;
  /** See `RoomControl.editors`. It also applies to later runs. */
  setEditors(editors: readonly number[] | null): void;
  /** Gives a server without a leader the room's newest configuration. An outdated one is ignored. */
  learnMembers(members: string): void;
  /** Selects the topics to report. Per-request events are limited to about `eventsPerSecondCount` per second. */
  watch(topics: readonly ProbeTopic[], eventsPerSecondCount: number): void;
  /** Only one snapshot may be in progress. */
  takeSnapshot(): Promise<SnapshotRequestResult>;
  cancelSnapshot(): void;
  /** Null if the server is not running. */
  inside(): ServerInside | null;
  /** Applies from the next start on. */
  setTestOptions(options: ServerTestOptions): void;
  setFailpoint(server: number, step: FailpointStep | null): void;
  /** Sends the events that wait in a batch. */
  flushEvents(): void;
}

export interface ServerStartOptions {
  readonly sid: number;
  /** The room's `server.N` lines. */
  readonly members: string;
  readonly readOnlyMode?: boolean;
  readonly superCredentials?: string;
  readonly databaseName: string;
  readonly disk: DiskMeta;
  /** Identifies this run as the owner of the data directory. */
  readonly owner: string;
  readonly watched: readonly ProbeTopic[];
  readonly eventsPerSecondCount: number;
}

export type FaultMessage =
  | { readonly type: 'crash' }
  /** Breaks the connections with that server. They may reconnect at once. */
  | { readonly type: 'break'; readonly server: number }
  | { readonly type: 'expire'; readonly session: SessionId };

export type WorkerStatus = Omit<PeerStatus, 'sid' | 'servers'>;

/** The page's timers run in the Worker, because browsers throttle timers in hidden pages. */
export type TimerRequest =
  | { readonly kind: 'setTimer'; readonly timerId: number; readonly delayMs: number }
  | { readonly kind: 'clearTimer'; readonly timerId: number };

export type TestNotification =
  | {
      readonly kind: 'testEvents';
      readonly records: readonly ProbeRecord[];
      readonly missedCount: number;
    }
  /** See `ArmedFailpoint.reached`. */
  | { readonly kind: 'halted'; readonly step: FailpointStep; readonly isCurrentRun: boolean };

export type WorkerNotification =
  | TestNotification
  | { readonly kind: 'status'; readonly status: WorkerStatus }
  /** `failure` is null after a requested shutdown. */
  | { readonly kind: 'stopped'; readonly failure: string | null }
  | {
      readonly kind: 'events';
      readonly records: readonly ProbeRecord[];
      readonly missedCount: number;
    }
  | { readonly kind: 'reconfigured'; readonly config: ConfigView }
  | { readonly kind: 'timer'; readonly timerId: number }
  /** Sent twice a second, unless the server is frozen. */
  | { readonly kind: 'storage'; readonly health: StorageHealth }
  | { readonly kind: 'tick' };

/** An event on the control port: either a plain message or a Comlink message, which has no `kind`. */
export type ControlEvent<Plain> = MessageEvent<Plain | { readonly kind?: undefined }>;
