/**
 * The `canBeReadOnly` option: decides when a client moves to a read-only server and back, by asking the servers `isro`
 * in the background. It is passed to the client, so that pages without the option do not load it.
 */

import type { Timer } from '../core/ports/clock.ts';
import type { Address, Connection } from '../core/ports/network.ts';
import type { World } from '../core/ports/world.ts';
import { badArgument } from './arguments.ts';
import type { ClientOptions } from './clientOptions.ts';

/** The pause between two questions doubles from the first value to the second. */
const MIN_PAUSE_MS = 100;
const MAX_PAUSE_MS = 1_000;
const ANSWER_TIMEOUT_MS = 1_000;
const ANSWER_LENGTH = 2;

type SearchWorld = Pick<World, 'clock' | 'network'>;

/** The client's servers. See `ZooKeeperOptions`. */
interface Servers {
  addresses(): readonly Address[];
  readonly isBesideServer: boolean | undefined;
}

/** A server that the search has found. */
export interface FoundServer {
  readonly address: Address;
  readonly isReadOnly: boolean;
}

/** `leave` makes the client drop its connection and dial again. */
export type ReadOnlyModeFactory = (
  world: SearchWorld,
  servers: Servers,
  leave: (reason: string) => void,
) => ReadOnlyMode;

/** Turns `canBeReadOnly` into the option that the client's constructor takes. Throws unless it is a boolean. */
export function readOnlyOptions({ canBeReadOnly = false }: ClientOptions): {
  readonly readOnlyMode: ReadOnlyModeFactory | null;
} {
  if (typeof canBeReadOnly !== 'boolean') {
    throw badArgument('canBeReadOnly', 'a boolean', canBeReadOnly);
  }
  return { readOnlyMode: canBeReadOnly ? (...args) => new ReadOnlyMode(...args) : null };
}

export class ReadOnlyMode {
  readonly #world: SearchWorld;
  readonly #servers: Servers;
  readonly #leave: (reason: string) => void;
  #wanted: 'ro' | 'rw' | null = null;
  #timer: Timer | null = null;
  #connection: Connection | null = null;
  #askedCount = 0;
  #found: FoundServer | null = null;

  constructor(world: SearchWorld, servers: Servers, leave: (reason: string) => void) {
    this.#world = world;
    this.#servers = servers;
    this.#leave = leave;
  }

  /**
   * On a read-only server, the client looks for a read-write one. A tab's client has no other server, and its own
   * closes the connection when it leaves the mode.
   */
  connected(isReadOnly: boolean): void {
    this.#found = null;
    this.#search(isReadOnly && this.#servers.isBesideServer !== true ? 'rw' : null);
  }

  /**
   * Call before each attempt to connect. Returns the server to dial, or null for the next in the list. A read-only
   * server closes the connection of a client that names its session, so such a client has to ask which servers are
   * read-only.
   */
  next(hasSession: boolean): FoundServer | null {
    const found = this.#found;
    this.#found = null;
    // A pause in the search gives the other servers a turn if this one refuses the client.
    this.#search(hasSession && found === null ? 'ro' : null);
    return found;
  }

  stop(): void {
    this.#search(null);
  }

  #search(wanted: 'ro' | 'rw' | null): void {
    if (wanted === this.#wanted) return;
    this.#wanted = wanted;
    this.#cancel();
    if (wanted !== null) this.#askAfter(MIN_PAUSE_MS);
  }

  #cancel(): void {
    this.#timer?.cancel();
    this.#connection?.destroy();
    this.#timer = null;
    this.#connection = null;
  }

  #askAfter(pauseMs: number): void {
    const addresses = this.#servers.addresses();
    const address = addresses[this.#askedCount++ % addresses.length] ?? '';
    this.#timer = this.#world.clock.after(pauseMs, () =>
      this.#ask(address, (answer) => {
        this.#cancel();
        if (answer !== this.#wanted) return this.#askAfter(Math.min(2 * pauseMs, MAX_PAUSE_MS));
        this.#wanted = null;
        this.#found = { address, isReadOnly: answer === 'ro' };
        if (answer === 'rw') this.#leave(`${address} accepts writes`);
      }),
    );
  }

  /** Passes on the first letters of the answer, or fewer if the server gives none in time. */
  #ask(address: Address, answered: (answer: string) => void): void {
    let answer = '';
    this.#timer = this.#world.clock.after(ANSWER_TIMEOUT_MS, () => answered(answer));
    this.#connection = this.#world.network.connect(address, 'client', {
      opened: () => void this.#connection?.write(new TextEncoder().encode('isro')),
      received: (bytes) => {
        answer += String.fromCharCode(...bytes.subarray(0, ANSWER_LENGTH - answer.length));
        if (answer.length === ANSWER_LENGTH) answered(answer);
      },
      drained: () => {},
      closed: () => answered(answer),
    });
  }
}
