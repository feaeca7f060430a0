/**
 * The operator's log of the room server: rooms that open and close, and refused connections. A room's label does not
 * reveal its invite link. Messages in rooms are encrypted, so they cannot be logged.
 */

import { escapeControls } from '../core/base/userText.ts';
import { createHash } from 'node:crypto';

/** Each kind of refusal is logged once per period, since refused clients retry immediately. */
const REFUSAL_PERIOD_MS = 60_000;
const LABEL_LENGTH = 8;
const MAX_TEXT_LENGTH = 400;
/** Callers choose their origin, so without a limit they could fill the terminal with different refusals. */
const MAX_REFUSALS_PER_PERIOD = 20;

/** Returns the hash that identifies a room in this log and in the TURN server's log. */
export const roomLabel = (relayName: string): string =>
  createHash('sha256').update(relayName).digest('hex').slice(0, LABEL_LENGTH);

export class RoomLog {
  readonly #write: (line: string) => void;
  readonly #writeRefusal: (line: string) => void;
  readonly #refusals = new Map<string, { readonly sinceMs: number; count: number }>();
  /** The number of refusals since startup, reported by `/health`. */
  refusedCount = 0;

  /** `write` gets one line of text at a time. */
  constructor(write: (line: string) => void = () => undefined, writeRefusal = write) {
    this.#write = write;
    this.#writeRefusal = writeRefusal;
  }

  opened(relayName: string): void {
    this.#write(`room ${roomLabel(relayName)} opened`);
  }

  closed(relayName: string, openedAtMs: number, peakConnections: number): void {
    const minutes = Math.round((performance.now() - openedAtMs) / 60_000);
    const peak = peakConnections === 1 ? '1 tab' : `${peakConnections} tabs`;
    this.#write(`room ${roomLabel(relayName)} closed after ${minutes} min, with at most ${peak}`);
  }

  /** Logs a refusal as `refused <address>: <reason>`. */
  refused(address: string, reason: string): void {
    this.refusedCount++;
    const nowMs = performance.now();
    const last = this.#refusals.get(reason);
    if (last !== undefined && nowMs - last.sinceMs < REFUSAL_PERIOD_MS) {
      last.count++;
      return;
    }
    const more = last === undefined || last.count === 0 ? '' : ` (and ${last.count} more since)`;
    this.#pruneRefusals(nowMs);
    if (this.#refusals.size >= MAX_REFUSALS_PER_PERIOD) return;
    this.#refusals.set(reason, { sinceMs: nowMs, count: 0 });
    const line = `refused ${address}: ${reason}`.slice(0, MAX_TEXT_LENGTH);
    this.#writeRefusal(escapeControls(line) + more);
  }

  #pruneRefusals(nowMs: number): void {
    for (const [reason, { sinceMs }] of this.#refusals) {
      if (nowMs - sinceMs >= REFUSAL_PERIOD_MS) this.#refusals.delete(reason);
    }
  }
}
