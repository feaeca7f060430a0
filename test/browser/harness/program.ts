/** Runs this build's `tabkeeper` command alongside a browser. */

import { type ChildProcess, spawn } from 'node:child_process';
import { expect } from '@playwright/test';
import { PATIENCE_MS } from '../../../src/testing/playwright/tabs.ts';
import { built } from './built.ts';
import type { Release } from './lastRelease.ts';

/** Built before any test starts, because a build would stall the test's room server. */
const PROGRAM = built('node', 'tabkeeper.js');

/** Tracked for cleanup, because a failed test does not stop its programs. */
const running = new Set<ChildProcess>();
process.once('exit', () => running.forEach((child) => child.kill()));

export class Program {
  readonly #child: ChildProcess;
  /** Resolves to the exit code. */
  readonly ended: Promise<number | null>;
  #output = '';

  /** `Release` selects that release's command in place of this build's. */
  constructor(...args: readonly string[] | readonly [Release, ...string[]]) {
    const words = args.map((arg) => (typeof arg === 'string' ? arg : arg.program));
    this.#child = spawn(
      process.execPath,
      typeof args[0] === 'object' ? words : [PROGRAM, ...words],
    );
    this.ended = new Promise((resolve) => this.#child.once('close', resolve));
    running.add(this.#child);
    this.#child.once('close', () => running.delete(this.#child));
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on('data', (chunk) => (this.#output += String(chunk)));
    }
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  typeLine(line: string): void {
    this.#child.stdin?.write(`${line}\n`);
  }

  async prints(text: string | RegExp): Promise<void> {
    await expect.poll(() => this.#output, { timeout: PATIENCE_MS }).toMatch(text);
  }

  /** Stops the program as Ctrl+C or a service manager would. Returns its exit code. */
  stop(): Promise<number | null> {
    this.#child.kill('SIGTERM');
    return this.ended;
  }

  kill(): Promise<number | null> {
    this.#child.kill('SIGKILL');
    return this.ended;
  }
}
