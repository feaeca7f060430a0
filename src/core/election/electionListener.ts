/** Listens on one election address and retries if binding fails (`QuorumCnxManager.Listener`). */

import type { Timer } from '../ports/clock.ts';
import type { Address, Connection, ConnectionHandler, Listener } from '../ports/network.ts';
import type { World } from '../ports/world.ts';

/** Delay between bind attempts (`ListenerHandler.acceptConnections`). */
const BIND_RETRY_DELAY_MS = 1_000;
/** Without a limit, the first failure is logged and then one of this many. */
const FAILURES_PER_WARNING = 60;

type Ports = Pick<World, 'clock' | 'network' | 'probe'>;

type State =
  | { readonly kind: 'listening'; readonly listener: Listener }
  | { readonly kind: 'waiting'; readonly timer: Timer }
  | { readonly kind: 'closed' };

export class ElectionListener {
  readonly #ports: Ports;
  readonly #address: Address;
  readonly #accept: (connection: Connection) => ConnectionHandler;
  readonly #onGiveUp: (reason: string) => void;
  readonly #maxAttempts: number;
  #failureCount = 0;
  #state: State;

  /** @param maxAttempts consecutive failures before `onGiveUp` is called; 0 for no limit */
  constructor(
    ports: Ports,
    address: Address,
    maxAttempts: number,
    accept: (connection: Connection) => ConnectionHandler,
    onGiveUp: (reason: string) => void,
  ) {
    this.#ports = ports;
    this.#address = address;
    this.#maxAttempts = maxAttempts;
    this.#accept = accept;
    this.#onGiveUp = onGiveUp;
    this.#state = this.#listen();
  }

  close(): void {
    if (this.#state.kind === 'listening') this.#state.listener.close();
    if (this.#state.kind === 'waiting') this.#state.timer.cancel();
    this.#state = { kind: 'closed' };
  }

  #listen(): State {
    const listener = this.#ports.network.listen(
      'election',
      this.#address,
      (connection) => {
        this.#failureCount = 0;
        return this.#accept(connection);
      },
      (reason) => this.#failed(reason),
    );
    return { kind: 'listening', listener };
  }

  #failed(reason: string): void {
    if (this.#state.kind === 'closed') return;
    this.#failureCount++;
    if (this.#maxAttempts > 0 && this.#failureCount >= this.#maxAttempts) {
      this.#state = { kind: 'closed' };
      this.#onGiveUp(
        `cannot listen at ${this.#address} for elections after ${this.#failureCount} tries: ${reason}`,
      );
      return;
    }
    const { clock, probe } = this.#ports;
    const isDue = this.#maxAttempts === 0 && this.#failureCount % FAILURES_PER_WARNING === 1;
    if (isDue && probe.watches('peer')) {
      const message = `cannot listen at ${this.#address} for elections, and will keep trying: ${reason}`;
      probe.emit({ topic: 'peer', type: 'warning', message });
    }
    const timer = clock.after(BIND_RETRY_DELAY_MS, () => {
      this.#state = this.#listen();
    });
    this.#state = { kind: 'waiting', timer };
  }
}
