/** What a member needs from its platform, besides the links and the stored record of its `SessionWorld`. Interfaces only. */

import type { ConfigView, ProbeRecord, ProbeTopic } from '../../core/ports/probe.ts';
import type { SessionId } from '../../core/wire/ids.ts';
import type { ServerCondition } from '../../faults/serverCondition.ts';
import type { reconfigureRoom } from '../control/reconfigurer.ts';
import type { TabFault, WriteRights } from '../membership/admin.ts';
import type { OwnStatus } from '../membership/signalling/serverReport.ts';
import type { Pipe, PipeHandler } from '../transport/pipe.ts';
import type { PipeHeader } from '../transport/pipeMux.ts';

export interface RunOptions {
  readonly sid: number;
  /** The room's `server.N` lines. */
  readonly members: string;
  readonly readOnlyMode?: boolean;
  readonly superCredentials?: string;
}

export type ServerFault =
  | { readonly type: 'crash' }
  /** Breaks the connections with that server. They may reconnect at once. */
  | { readonly type: 'break'; readonly server: number }
  | { readonly type: 'expire'; readonly session: SessionId };

/** A member's server: a `HostedServer`, or the page's side of the Worker that holds one. Settings also apply to later runs. */
export interface MemberServer {
  listen(handler: ServerHandler): void;
  stop(): void;
  fault(fault: ServerFault): void;
  /** Resolves when the condition is in force. */
  setCondition(condition: ServerCondition): Promise<void>;
  /** See `RoomControl.writeRights`. */
  setWriteRights(rights: WriteRights | null): void;
  /** Delays the messages of elections and synchronizations. */
  setSlowMotion(isOn: boolean): void;
  /**
   * Gives the room's newest configuration to a server that has no leader. The server ignores a
   * configuration that is older than its own.
   */
  learnMembers(members: string): void;
  /** Selects the topics to report. Per-request events are limited to about `eventsPerSecondCount` per second. */
  watch(topics: readonly ProbeTopic[], eventsPerSecondCount: number): void;
  /** Connects a client of this member to the server. */
  open(header: PipeHeader, handler: PipeHandler): Pipe;
  /** Passes another member's connection to the server. */
  accept(header: PipeHeader, pipe: Pipe): PipeHandler;
}

export interface ServerHandler {
  status(status: OwnStatus): void;
  /** The server has released its disk. `failure` is null after a requested shutdown. */
  stopped(failure: string | null): void;
  events(records: readonly ProbeRecord[], missedCount: number): void;
  /** The znodes whose children an ACL has hidden since their creation. Called whenever that may have changed. */
  protectedPaths(paths: readonly string[]): void;
  /** The server reports its active configuration, during or after a reconfiguration. */
  reconfigured(config: ConfigView): void;
  /** Called twice a second, unless the server is frozen. */
  tick(): void;
  /** Connects the server to another one. Returns null if that server is not in the room. */
  dial(header: PipeHeader, handler: PipeHandler): Pipe | null;
}

/**
 * Stores the serialized `VoterDevices`. Each room has one store, which the tabs of a browser share.
 */
export interface DeviceStore {
  read(): string | null;
  write(text: string): void;
}

export interface SeatPlatform {
  /** Takes ownership of the seat's disk, and starts the server on it. */
  start(options: RunOptions): void;
  /**
   * Deletes the stopped server's files. Also marks the disk as wiped, so that the server does not
   * vote until a leader has synchronized it.
   */
  wipe(): Promise<void>;
  /** Loads the reconfiguration code, which a page fetches on demand. */
  loadReconfigurer(): Promise<{ readonly reconfigureRoom: typeof reconfigureRoom }>;
  /**
   * An injected full disk stops the server. This says whether the server restarts by itself when
   * that fault ends.
   */
  readonly restartsAfterFullDisk?: boolean;
  /** Replaces the random password of the server's super user. */
  readonly superPassword?: string;
  /** Without a store, the device labels of absent voters are lost when this member leaves. */
  readonly deviceStore?: DeviceStore;
  statusChanged?(): void;
  faultsChanged?(faults: readonly TabFault[]): void;
  /** The server has stopped without a command, or could not start. `reason` is a message for the user. */
  failed?(reason: string): void;
}
