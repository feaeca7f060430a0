/** A `PATH` with nothing but a stand-in for `cloudflared`, so that no test can start the real program. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

interface Run {
  readonly pid: number;
  readonly ppid: number;
  readonly args: readonly string[];
  readonly variables: readonly string[];
  readonly url: string;
}

/** `slow` and `refused` print an address, and then wait for `connect`. All but these and `works` exit at once. */
export type Behaviour =
  | 'works'
  | 'slow'
  | 'refused'
  | 'offline'
  | 'rateLimited'
  | 'outage'
  | 'intercepted'
  | 'filteredDns'
  | 'unheardOf';

export class StandInTunnel {
  readonly env = { PATH: mkdtempSync(join(tmpdir(), 'tabkeeper-tunnel-')) };
  readonly #runsFile = join(this.env.PATH, 'runs');

  install(behaviour: Behaviour): void {
    const program = JSON.stringify(new URL('standInProgram.mjs', import.meta.url));
    const call = `run('${behaviour}', ${JSON.stringify(this.#runsFile)})`;
    const script = `#!${process.execPath}\nimport(${program}).then(({ run }) => ${call});\n`;
    writeFileSync(join(this.env.PATH, 'cloudflared'), script, { mode: 0o755 });
  }

  get runs(): readonly Run[] {
    const lines = readFileSync(this.#runsFile, { encoding: 'utf8', flag: 'a+' }).split('\n');
    return lines.slice(0, -1).map((line) => JSON.parse(line) as Run);
  }

  get last(): Run {
    const run = this.runs.at(-1);
    if (run === undefined) throw new Error('The stand-in has not run.');
    return run;
  }

  connect(): void {
    process.kill(this.last.pid, 'SIGUSR2');
  }

  /** As when the Wi-Fi drops, until {@link connect}. */
  drop(): void {
    process.kill(this.last.pid, 'SIGHUP');
  }

  /** As after a laptop's sleep: it keeps running, but Cloudflare has forgotten its tunnel. */
  expire(): void {
    process.kill(this.last.pid, 'SIGALRM');
  }

  die(): void {
    process.kill(this.last.pid, 'SIGKILL');
  }

  remove(): void {
    rmSync(this.env.PATH, { recursive: true });
  }
}
