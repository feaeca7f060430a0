/** Remembers why each session expired. Pure. */

import type { ProbeEvent } from '../../../core/ports/probe.ts';
import { type SessionId, sessionIdToString } from '../../../core/wire/ids.ts';

/** Why a session expired. Only the leader knows the cause, because the transaction is the same for both kinds. */
export type ExpiryCause =
  | { readonly kind: 'forced' }
  | { readonly kind: 'timeout'; readonly timeoutMs: number };

/** Enough for all sessions whose end a view lists. */
const MAX_SESSION_COUNT = 1_000;

export class ExpiryCauses {
  /** By the session's id as text. */
  readonly #causes = new Map<string, ExpiryCause>();

  of(sessionId: SessionId): ExpiryCause | undefined {
    return this.#causes.get(sessionIdToString(sessionId));
  }

  /** Returns whether the event gave a cause. */
  read(event: ProbeEvent): boolean {
    // Older films do not say that an expiry was forced, but a room records the command.
    if (event.type === 'deed' && event.parsed?.verb === 'expire')
      this.#set(event.parsed.client, { kind: 'forced' });
    else if (event.type !== 'expired') return false;
    else if (this.of(event.sessionId)?.kind !== 'forced')
      this.#set(sessionIdToString(event.sessionId), readExpiryCause(event));
    return true;
  }

  #set(session: string, cause: ExpiryCause): void {
    this.#causes.set(session, cause);
    if (this.#causes.size <= MAX_SESSION_COUNT) return;
    const [oldest] = this.#causes.keys();
    if (oldest !== undefined) this.#causes.delete(oldest);
  }
}

const readExpiryCause = ({
  isForced,
  timeoutMs,
}: Extract<ProbeEvent, { type: 'expired' }>): ExpiryCause =>
  isForced === true ? { kind: 'forced' } : { kind: 'timeout', timeoutMs };
