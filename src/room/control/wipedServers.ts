/**
 * Remembers a wiped server from the command until it serves again. Its own reports leave gaps: before the wipe is
 * done, while it restarts, and after its tab has closed.
 */

import type { RoomFault } from '../membership/admin.ts';

export class WipedServers {
  readonly #servers = new Set<number>();
  /** The servers of each wipe that awaits its answer. They may still serve. */
  readonly #pending = new Set<readonly number[]>();

  get all(): readonly number[] {
    return [...this.#servers];
  }

  /** Counts `servers` as wiped from now on, whatever the outcome of `wipe`. */
  track<T>(servers: readonly number[], wipe: Promise<T>): Promise<T> {
    this.#pending.add(servers);
    for (const server of servers) this.#servers.add(server);
    return wipe.finally(() => this.#pending.delete(servers));
  }

  /** Call when the faults or the serving servers may have changed. */
  update(faults: readonly RoomFault[], serving: readonly number[]): void {
    const pending = [...this.#pending].flat();
    for (const server of serving) if (!pending.includes(server)) this.#servers.delete(server);
    for (const { server, state } of faults) if (state === 'empty') this.#servers.add(server);
  }
}
