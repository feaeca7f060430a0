/**
 * One server of an ensemble: its directory, its ports and its process. Apache ZooKeeper and
 * Tabkeeper can take turns running on the same data directory.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type ApacheVersion, DEFAULT_VERSION, javaCommand, type JavaOptions } from './apache.ts';
import { until } from './until.ts';

export type Kind = 'apache' | 'tabkeeper';

export interface Seat {
  readonly sid: number;
  readonly folder: string;
  readonly clientPort: number;
  /** The lines of `zoo.cfg`, except `dataDir`, which is `data` in the folder. */
  readonly configLines: readonly string[];
  /** Extra environment variables for the process. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The version that runs when the kind is `apache`. */
  readonly version?: ApacheVersion | undefined;
  /** Flags such as `-Dkey=value`, without spaces. Tabkeeper gets them in `SERVER_JVMFLAGS`. */
  readonly jvmFlags?: readonly string[] | undefined;
  /** The pattern for an Apache server's log. */
  readonly logPattern?: string;
  readonly lacksJetty?: JavaOptions['lacksJetty'];
}

export const HOST = '127.0.0.1';
const PROJECT = fileURLToPath(new URL('../../../', import.meta.url));
const PROGRAM = join(PROJECT, 'bin/tabkeeper.js');
/** Time for a clean stop. A server that takes longer is killed, and the test fails. */
const STOP_LIMIT_MS = 20_000;
const ANSWER_LIMIT_MS = 3_000;
const TAIL_LINE_COUNT = 60;

export class ServerProcess {
  readonly seat: Seat;
  /** The version of the next start as `apache`. */
  version: ApacheVersion;
  #kind: Kind;
  #child: ChildProcess | null = null;
  #closed = false;

  constructor(seat: Seat, kind: Kind) {
    this.seat = seat;
    this.version = seat.version ?? DEFAULT_VERSION;
    this.#kind = kind;
    mkdirSync(this.dataDir, { recursive: true });
    writeFileSync(join(this.dataDir, 'myid'), `${seat.sid}\n`);
  }

  get sid(): number {
    return this.seat.sid;
  }

  /** The implementation that is running, or that ran last. */
  get kind(): Kind {
    return this.#kind;
  }

  get dataDir(): string {
    return join(this.seat.folder, 'data');
  }

  get clientAddress(): string {
    return `${HOST}:${this.seat.clientPort}`;
  }

  get pid(): number | null {
    return this.running ? (this.#child?.pid ?? null) : null;
  }

  get running(): boolean {
    const child = this.#child;
    return child !== null && child.exitCode === null && child.signalCode === null;
  }

  /** The process's exit code, once it has exited. */
  get exitCode(): number | null {
    return this.#child?.exitCode ?? null;
  }

  /**
   * Starts the process. `extra` lines apply to this start only. Does not wait: see
   * `waitForServing`.
   */
  start(kind: Kind = this.#kind, extra: readonly string[] = []): void {
    const lines = [...this.seat.configLines, ...extra, `dataDir=${this.dataDir}`];
    writeFileSync(this.#configFile, `${lines.join('\n')}\n`);
    this.#spawn(kind, lines);
  }

  /** Like {@link start}, but with the `zoo.cfg` that the last run left, which a reconfiguration may have edited. */
  resume(kind: Kind): void {
    this.#spawn(kind, this.seat.configLines);
  }

  get #configFile(): string {
    return join(this.seat.folder, 'zoo.cfg');
  }

  #spawn(kind: Kind, lines: readonly string[]): void {
    if (this.#closed) throw new Error('cannot start a server after the test has ended');
    if (this.running) throw new Error(`server ${this.sid} is already running`);
    this.#kind = kind;
    const { folder, environment, logPattern, lacksJetty, jvmFlags = [] } = this.seat;
    const out = openSync(this.#logFile(kind), 'a');
    const command = commandOf(kind, folder, lines, {
      version: this.version,
      jvmFlags,
      logPattern,
      lacksJetty,
    });
    // setpriv makes the server die with this process, however it exits.
    this.#child = spawn('setpriv', ['--pdeathsig', 'KILL', ...command, this.#configFile], {
      cwd: folder,
      env: { ...process.env, SERVER_JVMFLAGS: jvmFlags.join(' '), ...environment },
      stdio: ['ignore', out, out],
    });
    closeSync(out);
  }

  /** Stops gracefully (SIGTERM) and resolves when the process has exited. */
  async stop(): Promise<void> {
    await this.#end('SIGTERM');
  }

  /** kill -9. */
  async kill(): Promise<void> {
    await this.#end('SIGKILL');
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  /** Kills the process if it runs, and prevents new starts. */
  async close(): Promise<void> {
    this.#closed = true;
    if (this.running) await this.#end('SIGKILL');
  }

  /** The reply to a four-letter word, or null if there is none. */
  ask(word: string): Promise<string | null> {
    return fourLetterWord(this.seat.clientPort, word);
  }

  /** `leader`, `follower`, `observer` or `standalone`, or null while not serving. */
  async mode(): Promise<string | null> {
    return /^Mode: (\w+)$/m.exec((await this.ask('srvr')) ?? '')?.[1] ?? null;
  }

  /** Everything that this implementation has logged as this server. */
  log(kind: Kind = this.#kind): string {
    const file = this.#logFile(kind);
    return existsSync(file) ? readFileSync(file, 'utf8') : '';
  }

  /** The end of each log, for debugging a failed test. */
  logTails(): string {
    return (['apache', 'tabkeeper'] as const)
      .map((kind) => ({ kind, lines: this.log(kind).split('\n') }))
      .filter(({ lines }) => lines.length > 1)
      .map(
        ({ kind, lines }) =>
          `--- server ${this.sid}, ${kind}\n${lines.slice(-TAIL_LINE_COUNT).join('\n')}`,
      )
      .join('\n');
  }

  #logFile(kind: Kind): string {
    return join(this.seat.folder, `${kind}.log`);
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (child === null || !this.running) throw new Error(`server ${this.sid} is not running`);
    child.kill(signal);
    try {
      await until(`server ${this.sid} ends after ${signal}`, () => !this.running, STOP_LIMIT_MS);
    } catch (error) {
      child.kill('SIGKILL');
      throw error;
    }
  }
}

/** The command that starts that implementation. Append the path of a `zoo.cfg`. */
export function commandOf(
  kind: Kind,
  folder: string,
  configLines: readonly string[],
  options: JavaOptions = {},
): string[] {
  if (kind === 'tabkeeper') return [process.execPath, PROGRAM, 'server'];
  // Some settings are read before the file is. As system properties they apply either way.
  const properties = configLines
    .filter((line) => !/^(server|group|weight)\./.test(line))
    .map((line) => (line.startsWith('jute.') ? `-D${line}` : `-Dzookeeper.${line}`));
  return javaCommand('org.apache.zookeeper.server.quorum.QuorumPeerMain', folder, {
    ...options,
    jvmFlags: [...properties, ...(options.jvmFlags ?? [])],
  });
}

/** Sends the word to a server on this machine. Returns null if it does not reply. */
function fourLetterWord(port: number, word: string): Promise<string | null> {
  return new Promise((resolve) => {
    const socket = connect({ host: HOST, port });
    let answer = '';
    const finish = (text: string | null): void => {
      socket.destroy();
      resolve(text);
    };
    socket.setTimeout(ANSWER_LIMIT_MS, () => finish(null));
    socket.on('connect', () => socket.write(word));
    socket.on('data', (chunk) => (answer += chunk.toString()));
    socket.on('error', () => finish(null));
    socket.on('end', () => finish(answer));
  });
}
