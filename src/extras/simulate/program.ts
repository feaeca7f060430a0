/** What a simulated program and its clients receive. Types only. */

import type * as api from '../../client/api.ts';
import type { ClientState, ZooKeeper } from '../../client/zooKeeper.ts';

/** Called once for each run. Keep all state inside it, so that every run starts afresh. */
export type Program = (context: ProgramContext) => unknown;

/** The helpers that both the program and its clients have. */
export interface Helpers {
  /** Waits in virtual time. */
  readonly sleep: (durationMs: number) => Promise<void>;
  /** A seeded whole number from `low` to `high`, both included. Without arguments, a fraction like `Math.random()`. */
  readonly random: (low?: number, high?: number) => number;
  /** Adds a line to the output. Only the output of the reported run is kept. */
  readonly log: (...values: readonly unknown[]) => void;
  /** Fails the run if `condition` is falsy or a promise, even if the program catches the error. */
  readonly assert: (condition: unknown, message?: string) => void;
  /**
   * Treats an object as a service outside ZooKeeper, such as a database. Its methods become asynchronous, and a client
   * can be paused between making a call and its arrival. Each call is applied exactly once.
   */
  readonly remote: <Service extends object>(service: Service) => Remote<Service>;
}

/** The methods of a service, each returning a promise. */
export type Remote<Service> = {
  readonly [Name in keyof Service]: Service[Name] extends (...args: infer Args) => infer Result
    ? (...args: Args) => Promise<Awaited<Result>>
    : never;
};

/** The constants and classes of `tabkeeper/client`. */
export type ClientApi = typeof api;

/** The argument of a program. */
export interface ProgramContext extends Helpers, ClientApi {
  /**
   * Runs `task` with a new session that no fault affects and that sees every committed write. Use it for set-up and
   * checks. It waits for crashes and partitions to end, and none starts while it runs.
   */
  readonly admin: <Result>(task: (zk: ZooKeeper) => Result) => Promise<Awaited<Result>>;
  /**
   * Runs `client` in several processes at once, and resolves with their results. Pass a count (they are named Alice, Bob,
   * Carol and so on) or a list of names. A client's session is closed when its function returns. If the function
   * rejects with `SessionExpired`, or an error with that `cause`, or if the fault `kill` strikes, it is called again
   * with a new session.
   */
  readonly clients: <Result>(
    countOrNames: number | readonly string[],
    client: (context: ClientContext) => Result,
  ) => Promise<Awaited<Result>[]>;
  /** Whether the ensemble has expired or closed this session. Its client may not know yet. Use it in checks. */
  readonly isExpired: (zk: ZooKeeper) => boolean;
  /** Calls `listener` with everything that clients do from now on. Returns a function that removes it. */
  readonly observe: (listener: (event: ClientEvent) => void) => () => void;
  /**
   * Injects no further faults in this run. Resolves once the current ones are over and the clients have had time to
   * reconnect. Call it before checking a condition that must hold eventually.
   */
  readonly stopFaults: () => Promise<void>;
}

/** The argument of a client function. */
export interface ClientContext extends Helpers {
  /** A connected client. */
  readonly zk: ZooKeeper;
  readonly name: string;
  /** The client's position in its `clients()` call, from 0. */
  readonly index: number;
  /** Opens another session in the same process, for code that recovers from an expired session by itself. */
  readonly connect: () => Promise<ZooKeeper>;
}

/** Something that a client did or received. `timeMs` is virtual time, as `performance.now()` returns it. */
export type ClientEvent = { readonly client: string; readonly timeMs: number } & (
  | { readonly type: 'started' | 'finished' | 'killed' }
  /** The client called a method of `zk`, such as `getData`. */
  | {
      readonly type: 'request';
      readonly method: string;
      readonly path: string | null;
      readonly watch: boolean;
    }
  /** That call settled. `error` is a name such as `ConnectionLoss`, or null on success. */
  | {
      readonly type: 'reply';
      readonly method: string;
      readonly path: string | null;
      readonly error: string | null;
    }
  /** A watch event arrived. `name` is its type, such as `NodeDeleted`. */
  | { readonly type: 'watch'; readonly name: string; readonly path: string }
  | { readonly type: 'state'; readonly state: ClientState }
);
