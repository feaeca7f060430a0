/** Runs the built `tabkeeper explore` in a temporary folder. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import type { Report } from '../../../src/extras/simulate/node/explore/report.ts';

const PROGRAM = fileURLToPath(new URL('../../../bin/tabkeeper.js', import.meta.url));

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-explore-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

export class ExploreProcess {
  readonly folder = temporaryFolder();
  readonly child: ChildProcess;
  readonly ended: Promise<{ status: number | null; stdout: string; stderr: string }>;

  constructor(command: readonly string[], ...options: readonly string[]) {
    const child = spawn(process.execPath, [PROGRAM, 'explore', ...options, '--', ...command], {
      cwd: this.folder,
    });
    onTestFinished(() => void child.kill());
    this.child = child;
    this.ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]).then(
      ([stdout, stderr]) => ({ status: child.exitCode, stdout, stderr }),
    );
  }

  /** The lines that a scenario has written to its file `log`. */
  get log(): string[] {
    return readFileSync(join(this.folder, 'log'), 'utf8').trim().split('\n');
  }
}

export async function exploreJson(
  command: readonly string[],
  ...options: readonly string[]
): Promise<Report> {
  return JSON.parse((await new ExploreProcess(command, '--json', ...options).ended).stdout);
}
