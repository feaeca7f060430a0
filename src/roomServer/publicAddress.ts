/** A public address that the user has entered, and whether it still reaches this server. All pages share its checks, since tunnels limit requests. */

import type { AddressCheck } from '../room/membership/signalling/sharingMessages.ts';
import {
  type CheckAddress,
  type CheckFailure,
  TOO_MANY_REQUESTS,
  UPGRADE_REQUIRED,
} from './publicUrlCheck.ts';

export const CHECK_INTERVAL_MS = 20_000;

export class PublicAddress {
  readonly url: string;
  readonly #probe: CheckAddress;
  #result: AddressCheck | undefined;
  #running: Promise<string | null> | null = null;
  #dueMs = 0;

  constructor(url: string, probe: CheckAddress) {
    this.url = url;
    this.#probe = probe;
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
    let failure = await this.#probe(this.url);
    // One lost request must not raise an alarm in front of an audience.
    if (failure !== null && this.#result?.problem === null) failure = await this.#probe(this.url);
    const problem = failure && explainFailure(failure);
    this.#result = { problem, hasWorked: problem === null || this.#result?.hasWorked === true };
    this.#dueMs = performance.now() + CHECK_INTERVAL_MS;
    return problem;
  }
}

function explainFailure(failure: CheckFailure): string {
  switch (failure.kind) {
    case 'timeout':
      return 'The address does not answer. Check that your tunnel is running.';
    case 'otherServer':
      return 'Another server answers there. Check the port that your tunnel forwards to.';
    case 'status':
      return explainStatus(failure.status);
    case 'error':
      return /CERT|SIGNATURE/.test(failure.code ?? '')
        ? `The address’s certificate is not trusted (${failure.message}), so guests may see a warning.`
        : `The address cannot be reached (${failure.code ?? failure.message}). Check its spelling, and that your tunnel is running.`;
  }
}

function explainStatus(status: number): string {
  if (status === UPGRADE_REQUIRED) {
    return 'The proxy does not forward WebSockets. It must pass on the Upgrade and Connection headers.';
  }
  if (status === TOO_MANY_REQUESTS) {
    return 'The tunnel or proxy has reached its limit of requests (HTTP 429). Raise the limit, or invite fewer guests.';
  }
  if (status === 401 || status === 403 || (status >= 300 && status < 400)) {
    return `The address redirects or asks for a login (HTTP ${status}). Use the final address, and make the tunnel public.`;
  }
  return `The address answers with HTTP ${status}. Check the port that your tunnel forwards to, and that it strips any path prefix.`;
}
