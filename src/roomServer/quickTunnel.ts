/** One run of the user's `cloudflared`, as a quick tunnel to the room server. It is never restarted. */

import type { TunnelStatus } from '../room/membership/signalling/sharingMessages.ts';
import { type BoundProcess, EXIT_NOT_FOUND, startBoundProcess } from './boundProcess.ts';
import {
  explainErrors,
  formatInstallCommand,
  listArguments,
  parseLogLine,
  PROGRAM,
  withoutTunnelSettings,
} from './cloudflared.ts';

/** The program itself waits up to 15 s for an address, and as long for each attempt to connect. */
const CONNECT_TIMEOUT_MS = 45_000;
/**
 * The program retries for ever when Cloudflare has forgotten its tunnel, as after a laptop's sleep. One refusal proves
 * nothing, because a new tunnel takes a moment to reach all of Cloudflare's servers.
 */
const MAX_REFUSAL_COUNT = 2;
const MAX_ERROR_COUNT = 20;
const MAX_ERROR_LENGTH = 200;

export class QuickTunnel {
  #status: TunnelStatus = { state: 'requesting' };
  /** Kept private until the tunnel is connected: a resolver that is asked too early caches the failure. */
  #url: string | null = null;
  /** The latest errors since the program last connected. */
  #errors: readonly string[] = [];
  #refusalCount = 0;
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

  get lastError(): string | null {
    return this.#errors.at(-1)?.slice(0, MAX_ERROR_LENGTH) ?? null;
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
    const { state } = this.#status;
    if (line?.kind === 'error') {
      this.#errors = [...this.#errors, line.message].slice(-MAX_ERROR_COUNT);
      if (state === 'connected' && line.isUnknownTunnel) this.#refused();
    } else if (line?.kind === 'address' && this.#url === null) {
      this.#url = line.url;
      this.#set({ state: 'connecting' });
    } else if (line?.kind === 'connected' && this.#url !== null) {
      this.#errors = [];
      this.#refusalCount = 0;
      clearTimeout(this.#timeout);
      this.#set({ state: 'connected', url: this.#url });
    } else if (line?.kind === 'disconnected' && this.#status.state === 'connected') {
      this.#set({ ...this.#status, isReconnecting: true });
    }
  }

  #refused(): void {
    if (++this.#refusalCount < MAX_REFUSAL_COUNT) return;
    this.#fail(
      'Cloudflare has ended the tunnel, as it does after a computer has slept, so share again and send the new link.',
    );
  }

  #timedOut(): void {
    this.#fail(
      explainErrors(this.#errors) ??
        `cloudflared did not connect within ${CONNECT_TIMEOUT_MS / 1000} s, so try again, or use another network.`,
    );
  }

  #exited(code: number | null): void {
    const cause = this.lastError ?? (code === null ? 'it was killed' : `exit code ${code}`);
    if (code === EXIT_NOT_FOUND) {
      // There, an installer extends the PATH, and a running process does not see that.
      const problem =
        process.platform === 'win32'
          ? 'cloudflared was not found. Install it, and restart the room server in a new terminal.'
          : 'cloudflared was not found. Install it, and try again.';
      this.#fail(problem, formatInstallCommand(process.platform, process.arch) ?? undefined);
    } else if (this.#status.state === 'connected') {
      this.#fail(
        'The tunnel has ended because cloudflared stopped, so share again and send the new link.',
      );
    } else {
      this.#fail(
        explainErrors(this.#errors) ??
          `cloudflared could not open a tunnel (${cause}), so update it, and try again.`,
      );
    }
  }

  #fail(problem: string, installCommand?: string): void {
    this.#set({ state: 'failed', problem, installCommand });
    void this.stop();
  }

  #set(status: TunnelStatus): void {
    if (this.#isOver) return;
    this.#status = status;
    this.#onChange(status);
  }
}
