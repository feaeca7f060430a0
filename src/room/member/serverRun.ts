/**
 * Tracks whether a member's server is running. If starts and stops are requested during a shutdown, the last
 * request wins.
 */

type State =
  | { readonly kind: 'stopped'; readonly reason: string; readonly hasFailed?: boolean }
  | { readonly kind: 'running' }
  | { readonly kind: 'stopping'; readonly thenStart: boolean };

export interface ServerRunWorld {
  /** False if the server's files must be kept as they are. */
  mayStart(): boolean;
  start(): void;
  /** {@link ServerRun.ended} is called when the shutdown is complete. */
  stop(): void;
}

export class ServerRun {
  readonly #world: ServerRunWorld;
  #state: State = { kind: 'stopped', reason: 'This server was not started yet.' };
  /** True while the files are being modified. */
  #isHeld = false;
  readonly #stopWaiters: (() => void)[] = [];

  constructor(world: ServerRunWorld) {
    this.#world = world;
  }

  /** Also true while the server is stopping. */
  get running(): boolean {
    return this.#state.kind !== 'stopped';
  }

  /** Whether the server is shutting down and will stay stopped. */
  get isStopping(): boolean {
    return this.#state.kind === 'stopping' && !this.#state.thenStart;
  }

  /** Why the server stopped, or null while it is running. */
  get stopReason(): string | null {
    return this.#state.kind === 'stopped' ? this.#state.reason : null;
  }

  /** Whether the server stopped by itself, and no stop has been requested since. */
  get hasFailed(): boolean {
    return this.#state.kind === 'stopped' && this.#state.hasFailed === true;
  }

  /** Does nothing if the server is running, or its files are being modified. */
  start(): void {
    if (this.#isHeld || !this.#world.mayStart()) return;
    if (this.#state.kind === 'stopping') this.#state = { kind: 'stopping', thenStart: true };
    if (this.#state.kind !== 'stopped') return;
    this.#state = { kind: 'running' };
    this.#world.start();
  }

  stop(): void {
    const before = this.#state;
    this.#state =
      before.kind === 'stopped'
        ? { ...before, hasFailed: false }
        : { kind: 'stopping', thenStart: false };
    if (before.kind === 'running') this.#world.stop();
  }

  async stopAndWait(): Promise<void> {
    if (!this.running) return;
    await new Promise<void>((resolve) => {
      this.#stopWaiters.push(resolve);
      this.stop();
    });
  }

  /**
   * Stops the server, and keeps it stopped during `work`. The server then starts again, unless
   * `work` succeeds and `thenStart` is false.
   */
  async whileStopped(work: () => Promise<void>, thenStart: boolean): Promise<void> {
    if (this.#isHeld) throw new Error('Another operation on this server’s files is in progress.');
    this.#isHeld = true;
    let startAgain = true;
    try {
      await this.stopAndWait();
      await work();
      startAgain = thenStart;
    } finally {
      this.#isHeld = false;
      if (startAgain) this.start();
    }
  }

  /** Call when the server has stopped. `reason` is shown to the user. */
  ended(reason: string): void {
    const startAgain = this.#state.kind === 'stopping' && this.#state.thenStart;
    this.#state = { kind: 'stopped', reason, hasFailed: this.#state.kind === 'running' };
    for (const waiter of this.#stopWaiters.splice(0)) waiter();
    if (startAgain) this.start();
  }
}
