/** A public address, and whether it still reaches this server. All pages share its checks, since tunnels limit requests. */

import type { AddressCheck } from '../room/membership/signalling/sharingMessages.ts';

const CHECK_INTERVAL_MS = 20_000;

export class PublicAddress {
  readonly url: string;
  readonly #probe: (url: string) => Promise<string | null>;
  #result: AddressCheck | undefined;
  #running: Promise<string | null> | null = null;
  #dueMs: number;

  constructor(url: string, probe: (url: string) => Promise<string | null>, firstDelayMs = 0) {
    this.url = url;
    this.#probe = probe;
    this.#dueMs = performance.now() + firstDelayMs;
  }

  get result(): AddressCheck | undefined {
    return this.#result;
  }

  checkIfDue(): void {
    if (performance.now() >= this.#dueMs) void this.check();
  }

  /** Resolves with null if the address works, and otherwise with a message for the user. */
  check(): Promise<string | null> {
    this.#running ??= this.#run().finally(() => (this.#running = null));
    return this.#running;
  }

  async #run(): Promise<string | null> {
    let problem = await this.#probe(this.url);
    // One lost request must not raise an alarm in front of an audience.
    if (problem !== null && this.#result?.problem === null) problem = await this.#probe(this.url);
    this.#result = { problem, hasWorked: problem === null || this.#result?.hasWorked === true };
    this.#dueMs = performance.now() + CHECK_INTERVAL_MS;
    return problem;
  }
}
