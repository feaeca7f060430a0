/**
 * Runs a program that cannot outlive this process. A killed process runs no clean-up, but the system closes its pipes, so
 * a wrapper in between waits for that and then ends the program.
 */

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/** As in a shell. */
export const EXIT_NOT_FOUND = 127;
/** The program may be a launcher with children of its own. On Windows, Node's children end with their parent. */
const HAS_PROCESS_GROUPS = process.platform !== 'win32';

/** It uses SIGKILL, because after SIGTERM a tunnel keeps serving for a grace period. */
const WRAPPER = `
const [program, ...args] = process.argv.slice(1);
require('node:child_process')
  .spawn(program, args, { stdio: ['ignore', 'ignore', 'inherit'], windowsHide: true })
  .on('error', (error) => {
    console.error(error.message);
    process.exit(error.code === 'ENOENT' ? ${EXIT_NOT_FOUND} : 1);
  })
  .on('exit', (code, signal) => {
    if (signal !== null) console.error('it received ' + signal);
    process.exit(code ?? 1);
  });
process.stdin.resume().on('close', () => process.kill(${HAS_PROCESS_GROUPS ? '-' : ''}process.pid, 'SIGKILL'));
`;

export interface BoundProcess {
  /** Resolves once the program has ended, with its exit code if it has one. */
  readonly ended: Promise<number | null>;
  kill(): void;
}

/** Looks `program` up in the `PATH` of `env`, without a shell. `onLine` receives its standard error. */
export function startBoundProcess(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  onLine: (line: string) => void,
): BoundProcess {
  const wrapper = spawn(process.execPath, ['-e', WRAPPER, '--', program, ...args], {
    env,
    stdio: ['pipe', 'ignore', 'pipe'],
    detached: HAS_PROCESS_GROUPS,
    windowsHide: true,
  });
  wrapper.on('error', (error) => onLine(error.message));
  // Somebody may have killed just the wrapper.
  wrapper.on('exit', () => killGroup(wrapper.pid));
  createInterface({ input: wrapper.stderr }).on('line', onLine);
  return {
    ended: new Promise((resolve) => wrapper.on('close', resolve)),
    kill: () => void wrapper.stdin.destroy(),
  };
}

function killGroup(pid: number | undefined): void {
  if (!HAS_PROCESS_GROUPS || pid === undefined) return;
  try {
    process.kill(-pid, 'SIGKILL');
  } catch (error) {
    // The group is already empty. macOS reports EPERM if only zombies are left.
    const code = error instanceof Error && 'code' in error ? error.code : null;
    if (code !== 'ESRCH' && code !== 'EPERM') throw error;
  }
}
