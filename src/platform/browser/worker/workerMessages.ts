/**
 * The interface between a page and its server's Worker. Both are always from the same build.
 *
 * Requests and replies use Comlink. Socket frames, timers and notifications are plain messages: they are frequent and
 * need no reply, and Comlink would send one for each. Timers and notifications share Comlink's port, so that they stay
 * in order with requests: the page learns that a server has crashed before it gets the reply to its next request.
 * Comlink ignores them, because they have neither `id` nor `type`.
 */

import type { ServerInside } from '../../../core/ports/inside.ts';
import type { ConfigView, ProbeRecord } from '../../../core/ports/probe.ts';
import type { SnapshotRequestResult } from '../../../core/quorum/runningPeer.ts';
import type { FailpointStep, FailpointTarget } from '../../../faults/failpoints.ts';
import type { ServerCondition } from '../../../faults/serverCondition.ts';
import type { MemberServer, RunOptions } from '../../../room/member/memberPlatform.ts';
import type { OwnStatus } from '../../../room/membership/signalling/serverReport.ts';
import type { DiskMeta } from '../disk/diskRecords.ts';
import type { StorageHealth } from '../disk/storageHealth.ts';
import type { ServerTestOptions } from './serverTestOptions.ts';

export interface WorkerPorts {
  readonly control: MessagePort;
  /** Carries the frames of all sockets. */
  readonly pipes: MessagePort;
}

export interface WorkerApi extends Pick<
  MemberServer,
  'stop' | 'fault' | 'setWriteRights' | 'setSlowMotion' | 'learnMembers' | 'watch'
> {
  start(options: ServerStartOptions): void;
  setCondition(condition: ServerCondition): void;
  /** Only one snapshot may be in progress. */
  takeSnapshot(): Promise<SnapshotRequestResult>;
  cancelSnapshot(): void;
  /** Null if the server is not running. */
  inside(): ServerInside | null;
  /** Applies from the next start on. */
  setTestOptions(options: ServerTestOptions): void;
  setFailpoint(server: number, target: FailpointTarget | null): void;
  /** Sends the events that wait in a batch. */
  flushEvents(): void;
}

export interface ServerStartOptions extends RunOptions {
  readonly databaseName: string;
  readonly disk: DiskMeta;
  /** Identifies this run as the owner of the data directory. */
  readonly owner: string;
}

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
  /** A sample of the events of single writes. */
  | { readonly kind: 'filmEvents'; readonly records: readonly ProbeRecord[] }
  /** See `ArmedFailpoint.halted` and `reached`. */
  | { readonly kind: 'halted'; readonly step: FailpointStep }
  | { readonly kind: 'drained'; readonly isCurrentRun: boolean };

export type WorkerNotification =
  | TestNotification
  | { readonly kind: 'status'; readonly status: OwnStatus }
  /** `failure` is null after a requested shutdown. */
  | { readonly kind: 'stopped'; readonly failure: string | null }
  | {
      readonly kind: 'events';
      readonly records: readonly ProbeRecord[];
      readonly missedCount: number;
    }
  | { readonly kind: 'protectedPaths'; readonly paths: readonly string[] }
  | { readonly kind: 'reconfigured'; readonly config: ConfigView }
  | { readonly kind: 'timer'; readonly timerId: number }
  | { readonly kind: 'unreadable' }
  | { readonly kind: 'storage'; readonly health: StorageHealth }
  /** Sent twice a second, unless the server is frozen. */
  | { readonly kind: 'tick' };

/** An event on the control port: either a plain message or a Comlink message, which has no `kind`. */
export type ControlEvent<Plain> = MessageEvent<Plain | { readonly kind?: undefined }>;
