/**
 * Mixed ensembles for one test. Everything is cleaned up when the test passes, fails or times out.
 */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { ApacheVersion } from './apache.ts';
import { type PortBlock, reservePorts } from './ports.ts';
import { until } from './until.ts';
import { HOST, type Kind, ServerProcess } from './serverProcess.ts';

export interface ServerOptions {
  /** The version of Apache servers. */
  readonly version?: ApacheVersion;
  /** More lines for `zoo.cfg`, such as `snapCount=50`. A later line overrides an earlier one. */
  readonly config?: readonly string[];
  /** Flags such as `-Dkey=value`, for both implementations. */
  readonly jvmFlags?: readonly string[];
}

export interface EnsembleOptions extends ServerOptions {
  /** Additions for one server. Each call of `sparePort` returns another reserved port. */
  readonly perServer?: (sid: number, sparePort: () => number) => ServerOptions;
  /** The sids of the observers. */
  readonly observers?: readonly number[];
  /** The servers to start one after another, in this order. Default: all at once; empty: none. */
  readonly startOrder?: readonly number[];
}

/** Long enough that a busy machine loses no session; servers notice closed connections at once anyway. */
const TIMING = [
  'tickTime=500',
  'initLimit=20',
  'syncLimit=20',
  'maxSessionTimeout=120000',
  // There are five attempts, and a newly elected JVM may take more than half a second to listen.
  'leaderConnectDelayDuringRetryMs=400',
];
const COMMON = ['admin.enableServer=false', '4lw.commands.whitelist=*'];

export class MixedEnsemble {
  readonly servers: readonly ServerProcess[];
  readonly #folder: string;
  readonly #block: PortBlock;

  constructor(servers: readonly ServerProcess[], folder: string, block: PortBlock) {
    this.servers = servers;
    this.#folder = folder;
    this.#block = block;
  }

  server(sid: number): ServerProcess {
    const found = this.servers.find((server) => server.sid === sid);
    if (found === undefined) throw new Error(`there is no server ${sid}`);
    return found;
  }

  get running(): readonly ServerProcess[] {
    return this.servers.filter((server) => server.running);
  }

  /** Client addresses of these servers, or of all by default. */
  addresses(...sids: readonly number[]): readonly string[] {
    const chosen = sids.length === 0 ? this.servers : sids.map((sid) => this.server(sid));
    return chosen.map((server) => server.clientAddress);
  }

  /** Resolves with the leader when every running server (or each of these) serves and one of the running ones leads. */
  async waitForServing(...sids: readonly number[]): Promise<ServerProcess> {
    const waited = sids.length === 0 ? this.running : sids.map((sid) => this.server(sid));
    return until(`servers ${waited.map(({ sid }) => sid).join(', ')} serve`, async () => {
      const dead = waited.find((server) => !server.running);
      if (dead !== undefined) {
        throw new Error(`server ${dead.sid} exited with ${dead.exitCode ?? 'a signal'}`);
      }
      const modes = await Promise.all(waited.map((server) => server.mode()));
      return modes.includes(null) ? null : this.leader();
    });
  }

  /** The server that reports itself as leader, if any. */
  async leader(): Promise<ServerProcess | null> {
    for (const server of this.running) if ((await server.mode()) === 'leader') return server;
    return null;
  }

  /** Starts each server once the previous one has started looking for a leader. */
  async startInOrder(sids: readonly number[]): Promise<void> {
    for (const sid of sids) {
      const server = this.server(sid);
      server.start();
      await until(`server ${sid} is up`, async () => {
        if (!server.running) throw new Error(`server ${sid} has exited`);
        return (await server.ask('srvr')) !== null;
      });
    }
  }

  /**
   * The first two servers form the quorum, and the others join. Resolves with the leader when all
   * serve.
   */
  async gather(sids: readonly number[]): Promise<ServerProcess> {
    const founders = sids.slice(0, 2);
    await this.startInOrder(founders);
    await this.waitForServing(...founders);
    await this.startInOrder(sids.slice(2));
    return this.waitForServing(...sids);
  }

  /** Stops all running servers cleanly, one after another, so that their logs are complete. */
  async stopAll(): Promise<void> {
    for (const server of this.running) await server.stop();
  }

  async close(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.close()));
    await this.#block.release();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/**
 * Starts an ensemble with the given implementation for each sid, counting from 1. It is removed
 * when the test ends. If the test failed, the log tails are printed first.
 */
export async function mixedEnsemble(
  kinds: Readonly<Record<number, Kind>>,
  options: EnsembleOptions = {},
): Promise<MixedEnsemble> {
  const block = await reservePorts();
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-interop-'));
  const port = (index: number): number => {
    const found = block.ports[index];
    if (found === undefined) throw new Error(`an ensemble has ${block.ports.length} ports here`);
    return found;
  };
  const members = Object.entries(kinds).map(([text, kind], i) => {
    const sid = Number(text);
    const role = options.observers?.includes(sid) === true ? 'observer' : 'participant';
    const clientPort = port(3 * i);
    const line = `server.${sid}=${HOST}:${port(3 * i + 1)}:${port(3 * i + 2)}:${role};${HOST}:${clientPort}`;
    return { sid, kind, clientPort, line };
  });
  let usedPortCount = 3 * members.length;
  const servers = members.map(({ sid, kind, clientPort }) => {
    const own = join(folder, `server.${sid}`);
    mkdirSync(own);
    const added = options.perServer?.(sid, () => port(usedPortCount++)) ?? {};
    const configLines = [
      ...TIMING,
      ...COMMON,
      ...(options.config ?? []),
      ...(added.config ?? []),
      ...members.map(({ line }) => line),
    ];
    const version = added.version ?? options.version;
    const jvmFlags = [...(options.jvmFlags ?? []), ...(added.jvmFlags ?? [])];
    const seat = { sid, folder: own, clientPort, configLines, version, jvmFlags };
    return new ServerProcess(seat, kind);
  });
  const ensemble = new MixedEnsemble(servers, folder, block);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') {
      console.error(servers.map((server) => server.logTails()).join('\n'));
    }
    await ensemble.close();
  });
  if (options.startOrder === undefined) for (const server of servers) server.start();
  else await ensemble.startInOrder(options.startOrder);
  return ensemble;
}
