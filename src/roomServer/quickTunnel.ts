/** One run of the user's `cloudflared`, as a quick tunnel to the room server. It is never restarted. */

import type { TunnelStatus } from '../room/membership/signalling/sharingMessages.ts';
import { type BoundProcess, EXIT_NOT_FOUND, startBoundProcess } from './boundProcess.ts';
import {
  formatInstallCommand,
  listArguments,
  parseLogLine,
  PROGRAM,
  withoutTunnelSettings,
} from './cloudflared.ts';

/** The program itself waits up to 15 s for an address, and as long for each attempt to connect. */
const CONNECT_TIMEOUT_MS = 45_000;

export class QuickTunnel {
  #status: TunnelStatus = { state: 'requesting' };
  /** Kept private until the tunnel is connected: a resolver that is asked too early caches the failure. */
  #url: string | null = null;
  #lastError: string | null = null;
  #isOver = false;
  readonly #process: BoundProcess;
  readonly #timeout: NodeJS.Timeout;
  readonly #onChange: (status: TunnelStatus) => void;

  constructor(localUrl: string, env: NodeJS.ProcessEnv, onChange: (status: TunnelStatus) => void) {
    this.#onChange = onChange;
    this.#process = startBoundProcess(
      PROGRAM,
      listArguments(localUrl),
      withoutTunnelSettings(env),
      (line) => this.#read(line),
    );
    this.#timeout = setTimeout(() => this.#timedOut(), CONNECT_TIMEOUT_MS);
    void this.#process.ended.then((code) => this.#exited(code));
  }

  get status(): TunnelStatus {
    return this.#status;
  }

  get isRunning(): boolean {
    return !this.#isOver;
  }

  /** Resolves once the program has ended. No further change is reported. */
  async stop(): Promise<void> {
    this.#isOver = true;
    clearTimeout(this.#timeout);
    this.#process.kill();
    await this.#process.ended;
  }

  #read(text: string): void {
    const line = parseLogLine(text);
    if (line?.kind === 'error') this.#lastError = line.message;
    if (line?.kind === 'address' && this.#url === null) {
      this.#url = line.url;
      this.#set({ state: 'connecting' });
    }
    if (line?.kind === 'connected' && this.#url !== null) {
      this.#lastError = null;
      clearTimeout(this.#timeout);
      if (this.#status.state === 'connecting') this.#set({ state: 'connected', url: this.#url });
    }
  }

  #timedOut(): void {
    const guess =
      this.#url === null
        ? 'Cloudflare gave it no address'
        : 'a firewall may block outgoing port 7844';
    const problem = `cloudflared did not connect within ${CONNECT_TIMEOUT_MS / 1000} s (${this.#lastError ?? guess}).`;
    this.#set({ state: 'failed', problem });
    void this.stop();
  }

  #exited(code: number | null): void {
    const cause = this.#lastError ?? (code === null ? 'it was killed' : `exit code ${code}`);
    if (code === EXIT_NOT_FOUND) {
      // There, an installer extends the PATH, and a running process does not see that.
      const problem =
        process.platform === 'win32'
          ? 'cloudflared was not found. Install it, and restart the room server in a new terminal.'
          : 'cloudflared was not found. Install it, and try again.';
      const installCommand = formatInstallCommand(process.platform, process.arch) ?? undefined;
      this.#set({ state: 'failed', problem, installCommand });
    } else if (this.#status.state === 'connected') {
      this.#set({
        state: 'failed',
        problem: `The tunnel has ended, because cloudflared stopped (${cause}).`,
      });
    } else {
      this.#set({ state: 'failed', problem: `cloudflared could not open a tunnel (${cause}).` });
    }
    void this.stop();
  }

  #set(status: TunnelStatus): void {
    if (this.#isOver) return;
    this.#status = status;
    this.#onChange(status);
  }
}
