/** What an AdminServer command receives and returns (`Command`, `CommandResponse`). */

import type { FileEntry } from '../ports/disk.ts';
import type { MonitoredPeer } from '../quorum/runningPeer.ts';
import type { ServerCnxnFactory } from '../server/serverCnxnFactory.ts';
import type { ZooKeeperServer } from '../server/zooKeeperServer.ts';
import type { JsonObject } from './json.ts';

/** What the commands need from the process. None of it may contain a secret. */
export interface AdminHost {
  readonly environment: Readonly<Record<string, string>>;
  readonly systemProperties: Readonly<Record<string, string>>;
  /** The settings in `zoo.cfg`; null if there is no file. */
  readonly initialConfiguration: string | null;
  /** When a snapshot file was written, as Unix time; null if it no longer exists. */
  snapshotTimeMs(file: string): number | null;
}

export interface CommandRequest {
  readonly name: string;
  readonly parameters: ReadonlyMap<string, string>;
  /** The body of a POST; otherwise empty. */
  readonly body: string;
  /** The `Authorization` header. */
  readonly authorization: string | null;
  /** The caller's IP address. */
  readonly remoteHost: string;
  /** The subject of the caller's verified certificate. */
  readonly certificateSubject: string | null;
}

export interface CommandResponse {
  readonly status: number;
  readonly body: JsonObject;
  readonly headers?: Readonly<Record<string, string>>;
  /** A snapshot file to send instead of the body. */
  readonly snapshotFile?: string;
}

/** A server that is serving. */
export interface Serving {
  readonly peer: MonitoredPeer;
  readonly factory: ServerCnxnFactory;
  readonly server: ZooKeeperServer;
}

export interface CommandContext extends Serving {
  readonly host: AdminHost;
  /** The files in the data directory, if the command asked for them. */
  readonly files: readonly FileEntry[];
}

/** The first name is the primary one. */
export type CommandNames = readonly [string, ...string[]];

/** A command that needs no authentication and only answers while the server is serving. */
export interface ReportCommand {
  readonly names: CommandNames;
  readonly needsFiles?: true;
  run(context: CommandContext): JsonObject;
}

/** Returns null while the server has no role, or no client port. */
export function findServing(peer: MonitoredPeer): Serving | null {
  const { cnxnFactory: factory, runningServer: server } = peer;
  return factory === null || server === null ? null : { peer, factory, server };
}
