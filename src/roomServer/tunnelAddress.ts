/**
 * The address of the room server's own tunnel, and whether it works. Nobody can have mistyped or misconfigured it, so a
 * failure is reported only once it has lasted: until then, the address is new or the tunnel is reconnecting.
 */

import type { AddressCheck } from '../room/membership/signalling/sharingMessages.ts';
import { CHECK_INTERVAL_MS } from './publicAddress.ts';
import { type CheckAddress, type CheckFailure, TOO_MANY_REQUESTS } from './publicUrlCheck.ts';

/**
 * A new name can take over 10 s to reach the DNS, and resolvers cache a failed look-up. An earlier check would therefore
 * break the link for every guest who shares our resolver.
 */
const NEW_NAME_DELAY_MS = 30_000;
const FAILURE_GRACE_MS = 60_000;

const FULL =
  'The tunnel has reached Cloudflare’s limit of 200 requests in flight, so ask some guests to close their tabs.';
const OFFLINE =
  'cloudflared has lost its connection to Cloudflare and keeps trying, so check this computer’s internet connection.';
const UNKNOWN_NAME =
  'This computer cannot look up the tunnel’s address, so try the link on a phone, and start a new tunnel if it fails there too.';
const NO_ANSWER =
  'The tunnel does not answer, so check this computer’s internet connection, and start a new tunnel if that works.';

export class TunnelAddress {
  readonly url: string;
  readonly #probe: CheckAddress;
  readonly #hasGuest: () => boolean;
  #dueMs = performance.now() + NEW_NAME_DELAY_MS;
  #running: Promise<string | null> | null = null;
  #hasPassedCheck = false;
  #hasHadGuest = false;
  /** The latest of the checks that have failed in a row, and how long they have been failing. */
  #failing: { failure: CheckFailure; sinceMs: number; durationMs: number } | null = null;
  #disconnectedAtMs: number | null = null;

  /** `hasGuest`: whether a page is connected through this address right now. */
  constructor(url: string, probe: CheckAddress, hasGuest: () => boolean) {
    this.url = url;
    this.#probe = probe;
    this.#hasGuest = hasGuest;
  }

  /** Undefined while the address is new, or the tunnel is reconnecting. */
  get result(): AddressCheck | undefined {
    const hasWorked = this.#hasWorked;
    if (this.#disconnectedAtMs !== null) {
      const hasLasted = performance.now() - this.#disconnectedAtMs >= FAILURE_GRACE_MS;
      return hasLasted ? { problem: OFFLINE, hasWorked } : undefined;
    }
    if (this.#failing === null) return hasWorked ? { problem: null, hasWorked } : undefined;
    const { failure, durationMs } = this.#failing;
    if (isFull(failure)) return { problem: FULL, hasWorked };
    if (durationMs < FAILURE_GRACE_MS) return undefined;
    return isUnknownName(failure) && !hasWorked
      ? { problem: UNKNOWN_NAME, hasWorked, isUncertain: true }
      : { problem: NO_ANSWER, hasWorked };
  }

  /** A check may notice a Wi-Fi drop before the program does. */
  get isReconnecting(): boolean {
    return this.#disconnectedAtMs !== null || (this.#hasWorked && this.result === undefined);
  }

  /** Takes what the program's log says. */
  setConnected(isConnected: boolean): void {
    this.#disconnectedAtMs = isConnected ? null : (this.#disconnectedAtMs ?? performance.now());
    this.#failing = null;
  }

  checkIfDue(): void {
    this.#overrule();
    if (performance.now() >= this.#dueMs && this.#disconnectedAtMs === null) void this.check();
  }

  /** Resolves with null unless there is a problem to report. */
  check(): Promise<string | null> {
    this.#running ??= this.#run().finally(() => (this.#running = null));
    return this.#running;
  }

  get #hasWorked(): boolean {
    return this.#hasPassedCheck || this.#hasHadGuest;
  }

  async #run(): Promise<string | null> {
    const failure = await this.#probe(this.url);
    const nowMs = performance.now();
    const sinceMs = this.#failing?.sinceMs ?? nowMs;
    this.#failing = failure && { failure, sinceMs, durationMs: nowMs - sinceMs };
    this.#hasPassedCheck ||= failure === null;
    this.#dueMs = nowMs + CHECK_INTERVAL_MS;
    this.#overrule();
    return this.result?.problem ?? null;
  }

  /** A guest proves that the address works, but not that there is room for another. */
  #overrule(): void {
    const hasGuest = this.#hasGuest();
    this.#hasHadGuest ||= hasGuest;
    if (this.#failing === null || isFull(this.#failing.failure)) return;
    // Our resolver may go on denying a name that a guest has already used.
    const isCachedFailure =
      this.#hasHadGuest && !this.#hasPassedCheck && isUnknownName(this.#failing.failure);
    if (hasGuest || isCachedFailure) this.#failing = null;
  }
}

const isFull = (failure: CheckFailure): boolean =>
  failure.kind === 'status' && failure.status === TOO_MANY_REQUESTS;

const isUnknownName = (failure: CheckFailure): boolean =>
  failure.kind === 'error' && failure.code === 'ENOTFOUND';
