/** Programs on the hosts of a {@link TestNetwork}: the room server and coturn. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from './network.ts';

const PORT = 8080;
const READY_WITHIN_MS = 30_000;

export class HostProcess {
  readonly #child: ChildProcess;
  #said = '';

  constructor(host: Host, ...words: readonly string[]) {
    const [program = '', ...args] = host.command(...words);
    this.#child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on('data', (bytes: Buffer) => (this.#said += String(bytes)));
    }
  }

  get said(): string {
    return this.#said;
  }

  /** Resolves once the process has printed that text. */
  async waitForOutput(words: string): Promise<void> {
    const untilMs = performance.now() + READY_WITHIN_MS;
    while (!this.#said.includes(words)) {
      if (this.#child.exitCode !== null || performance.now() > untilMs) {
        throw new Error(`the process never printed "${words}"; its output was: ${this.#said}`);
      }
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }

  async stop(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const ended = once(this.#child, 'exit');
    this.#child.kill('SIGTERM');
    await ended;
  }
}

/** `options`: command-line options other than `--host` and the port. */
export async function startRoomServer(
  host: Host,
  ...options: readonly string[]
): Promise<HostProcess> {
  const program = [process.execPath, 'dist/node/tabkeeper.js', '--host', '--port', `${PORT}`];
  const server = new HostProcess(host, ...program, ...options);
  await server.waitForOutput('Tabkeeper is ready');
  return server;
}

export const urlOf = (host: Host): string => `http://${host.address}:${PORT}/`;

/**
 * Starts a TURN server configured as in docs/hosting.md, with this secret. Its
 * configuration file goes into `folder`.
 */
export async function startTurnServer(
  host: Host,
  secret: string,
  folder: string,
): Promise<HostProcess> {
  const [, documented = ''] =
    /```ini\n([^]*?)```/.exec(readFileSync('docs/hosting.md', 'utf8')) ?? [];
  const file = join(folder, 'turnserver.conf');
  writeFileSync(
    file,
    documented.replace(/^static-auth-secret=.*$/m, `static-auth-secret=${secret}`),
  );
  const here = [`--listening-ip=${host.address}`, `--relay-ip=${host.address}`];
  const turn = new HostProcess(
    host,
    'turnserver',
    '-c',
    file,
    '--verbose',
    '--log-file=stdout',
    ...here,
  );
  await turn.waitForOutput('UDP listener opened');
  return turn;
}
