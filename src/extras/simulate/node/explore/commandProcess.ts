/** Runs the user's command, keeps the end of its output, and stops it along with the processes that it started. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { shorten } from '../../formatValue.ts';

const MAX_OUTPUT_LENGTH = 32_768;
const MAX_LINE_LENGTH = 300;
/** How long a command has to exit after SIGTERM, and its pipes to close after SIGKILL. */
const GRACE_MS = 1_000;
const IS_WINDOWS = process.platform === 'win32';

/** An exit status, or the name of a signal. */
export type Exit = number | NodeJS.Signals;

export class CommandProcess {
  static readonly #running = new Set<CommandProcess>();
  /** Rejects if the command cannot be started. */
  readonly exited: Promise<Exit>;
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  #output = '';

  static {
    process.on('exit', () => {
      for (const command of this.#running) command.#signal('SIGKILL', []);
    });
  }

  constructor([program = '', ...args]: readonly string[], variables: NodeJS.ProcessEnv) {
    // Node runs batch files only through a shell, and otherwise throws a bare EINVAL.
    if (process.platform === 'win32' && /\.(cmd|bat)$/i.test(program)) {
      throw new Error(`"${program}" is a batch file. Run it as: cmd /c ${program}`);
    }
    const child = spawn(program, args, {
      // Python buffers its output to a pipe, and would lose it when a hung run is stopped.
      env: { PYTHONUNBUFFERED: '1', ...process.env, ...variables },
      stdio: ['ignore', 'pipe', 'pipe'],
      // Starts a process group, so that one signal reaches the command's children too.
      detached: !IS_WINDOWS,
    });
    this.#child = child;
    CommandProcess.#running.add(this);
    this.#closed = new Promise((resolve) => child.once('close', resolve));
    this.exited = new Promise((resolve, reject) => {
      child.once('exit', (status, signal) => resolve(signal ?? status ?? 1));
      child.once('error', (cause) =>
        reject(new Error(describeSpawnError(program, cause), { cause })),
      );
    });
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.#output = (this.#output + text).slice(-MAX_OUTPUT_LENGTH);
      });
    }
  }

  /** The last lines of both streams, without blank lines and colours. */
  get output(): readonly string[] {
    return stripVTControlCharacters(this.#output)
      .split(/[\r\n]+/)
      .map((line) => shorten(line.trimEnd(), MAX_LINE_LENGTH))
      .filter((line) => line !== '');
  }

  /**
   * Stops the command and its descendants. Call this even if the command has exited, since it may have left child
   * processes running.
   */
  async stop(): Promise<void> {
    const { pid, exitCode, signalCode, stdout, stderr } = this.#child;
    const closed = (): Promise<unknown> =>
      Promise.race([this.#closed, setTimeout(GRACE_MS, null, { ref: false })]);
    const isRunning = pid !== undefined && exitCode === null && signalCode === null;
    const descendants = isRunning && !IS_WINDOWS ? listDescendants(pid) : [];
    if (isRunning) {
      this.#signal('SIGTERM', descendants);
      await closed();
    }
    this.#signal('SIGKILL', descendants);
    await closed();
    stdout?.destroy();
    stderr?.destroy();
    CommandProcess.#running.delete(this);
  }

  #signal(signal: NodeJS.Signals, descendants: readonly number[]): void {
    const { pid, exitCode } = this.#child;
    if (pid === undefined) return;
    if (IS_WINDOWS) {
      if (exitCode === null) spawnSync('taskkill', ['/pid', String(pid), '/t', '/f']);
      return;
    }
    // A descendant may have started a process group of its own.
    for (const group of [pid, ...descendants]) unlessGone(() => process.kill(-group, signal));
  }
}

const codeOf = (error: unknown): string =>
  error instanceof Error && 'code' in error ? String(error.code) : '';

/** Returns null if the process has exited meanwhile, or belongs to another user. */
function unlessGone<T>(task: () => T): T | null {
  try {
    return task();
  } catch (error) {
    if (['ESRCH', 'ENOENT', 'EPERM', 'EACCES'].includes(codeOf(error))) return null;
    throw error;
  }
}

function listDescendants(root: number): number[] {
  const processes = listProcesses();
  const family = new Set([root]);
  for (const member of family) {
    for (const [pid, parent] of processes) if (parent === member) family.add(pid);
  }
  return [...family].slice(1);
}

/** Reads `/proc` on Linux, because small containers have no `ps`. */
function listProcesses(): [pid: number, parent: number][] {
  if (process.platform !== 'linux') {
    const { stdout } = spawnSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid='], { encoding: 'utf8' });
    return [...String(stdout).matchAll(/(\d+) +(\d+)/g)].map(([, pid, parent]) => [
      Number(pid),
      Number(parent),
    ]);
  }
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => {
      const stat = unlessGone(() => readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? '';
      return [Number(pid), Number(/.*\) \S (\d+)/s.exec(stat)?.[1])];
    });
}

function describeSpawnError(program: string, error: Error): string {
  if (codeOf(error) === 'EACCES') return `The command "${program}" is not executable.`;
  if (codeOf(error) !== 'ENOENT') return `The command "${program}" cannot start: ${error.message}`;
  return IS_WINDOWS
    ? `The command "${program}" was not found. If it is a .cmd file, as npm, npx and mvn are, run it as: cmd /c ${program}`
    : `The command "${program}" was not found. If it needs a shell, put sh -c before it.`;
}
