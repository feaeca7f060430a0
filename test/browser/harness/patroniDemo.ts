/** Runs the script and the commands of docs/patroni.md, with free ports in place of the page's. */

import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The bridge's three ports come first, because they must be consecutive. */
const PAGE_PORTS = ['2181', '2182', '2183', '5441', '5442', '8041', '8042'];
const COMMAND_TIMEOUT_MS = 20_000;

export class PatroniDemo {
  /** What the Patroni processes have printed. */
  log = '';
  readonly #blocks: readonly string[];
  readonly #folder = mkdtempSync(join(tmpdir(), 'tabkeeper-patroni-'));
  readonly #user = unprivilegedUser();
  readonly #servers: ChildProcess[] = [];

  constructor(ports: readonly number[]) {
    const page = readFileSync('docs/patroni.md', 'utf8').replace(/\b\d{4}\b/g, (port) =>
      String(ports[PAGE_PORTS.indexOf(port)] ?? port),
    );
    this.#blocks = [...page.matchAll(/^```\w+\n([^]*?)^```/gm)].map(([, block = '']) => block);
    if (this.#user !== null) chownSync(this.#folder, this.#user.uid, this.#user.gid);
    writeFileSync(join(this.#folder, 'start.sh'), this.#block('exec patroni'), { mode: 0o644 });
  }

  startServer(id: 1 | 2): void {
    // With setpriv, Patroni stops PostgreSQL even if this process is killed.
    const command = `exec ${this.#block(`start.sh ${id}`)}`;
    const server = spawn('setpriv', ['--pdeathsig', 'TERM', 'sh', '-c', command], this.#options);
    this.#servers.push(server);
    for (const stream of [server.stdout, server.stderr]) {
      stream.on('data', (chunk) => (this.log += `pg${id}: ${String(chunk)}`));
    }
  }

  /** Runs the page's command that contains `part`. Returns its output, including any error. */
  run(part: string): Promise<string> {
    const script = this.#block('export PGHOST') + this.#block(part);
    const options = { ...this.#options, timeout: COMMAND_TIMEOUT_MS };
    return new Promise((resolve) => {
      execFile('sh', ['-c', script], options, (error, output) => resolve(error?.message ?? output));
    });
  }

  async close(): Promise<void> {
    // `kill` returns false if the process has already exited.
    await Promise.all(
      this.#servers.flatMap((server) => (server.kill() ? [once(server, 'exit')] : [])),
    );
    rmSync(this.#folder, { recursive: true, force: true });
  }

  get #options() {
    const env = { PATH: '/usr/bin:/bin', HOME: this.#folder, LANG: 'C.UTF-8' };
    return { cwd: this.#folder, env, ...this.#user };
  }

  #block(part: string): string {
    const block = this.#blocks.find((text) => text.includes(part));
    if (block === undefined) throw new Error(`docs/patroni.md has no code block with "${part}"`);
    return block;
  }
}

/** PostgreSQL refuses to run as root. Returns null if this process is not root. */
function unprivilegedUser(): { readonly uid: number; readonly gid: number } | null {
  if (process.getuid?.() !== 0) return null;
  const id = (flag: string): number => Number(execFileSync('id', [flag, 'postgres']));
  return { uid: id('-u'), gid: id('-g') };
}
