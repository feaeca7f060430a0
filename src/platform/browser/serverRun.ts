/**
 * Tracks in the page whether its server is running. If starts and stops are requested during a shutdown, the last
 * request wins.
 */

type State =
  | { readonly kind: 'stopped'; readonly reason: string }
  | { readonly kind: 'running' }
  | { readonly kind: 'stopping'; readonly thenStart: boolean };

export interface ServerRunWorld {
  /** False while the server's files are being restored or wiped, or must be kept as they are. */
  mayStart(): boolean;
  start(): void;
  /** {@link ServerRun.ended} is called when the shutdown is complete. */
  stop(): void;
}

export class ServerRun {
  readonly #world: ServerRunWorld;
  #state: State = { kind: 'stopped', reason: 'This server was not started yet.' };

  constructor(world: ServerRunWorld) {
    this.#world = world;
  }

  /** Also true while it is stopping. */
  get running(): boolean {
    return this.#state.kind !== 'stopped';
  }

  /** Why the server stopped, or null while it is running. */
  get stopReason(): string | null {
    return this.#state.kind === 'stopped' ? this.#state.reason : null;
  }

  start(): void {
    if (!this.#world.mayStart()) return;
    if (this.#state.kind === 'stopping') this.#state = { kind: 'stopping', thenStart: true };
    if (this.#state.kind !== 'stopped') return;
    this.#state = { kind: 'running' };
    this.#world.start();
  }

  stop(): void {
    if (this.#state.kind === 'stopped') return;
    const wasRunning = this.#state.kind === 'running';
    this.#state = { kind: 'stopping', thenStart: false };
    if (wasRunning) this.#world.stop();
  }

  /** Call when the server has stopped. `reason` is shown to the user. */
  ended(reason: string): void {
    const startAgain = this.#state.kind === 'stopping' && this.#state.thenStart;
    this.#state = { kind: 'stopped', reason };
    if (startAgain) this.start();
  }
}
