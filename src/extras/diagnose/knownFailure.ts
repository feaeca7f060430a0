/** A row of the failure table in `failures.ts`. */

import type { Basis, CauseKind, Certainty } from './incident.ts';

export interface KnownFailure {
  readonly kind: CauseKind;
  /** `certain` only if this is the only possible cause of the message. */
  readonly certainty: Certainty;
  /**
   * Every pattern must match the message or its stack trace. A row without patterns is selected by
   * id in the code.
   */
  readonly patterns?: readonly RegExp[];
  /**
   * May contain the placeholders `{servers}` (the servers that logged it), `{peers}` (the servers
   * they could not reach) and `{reason}` (from the stack trace).
   */
  readonly title: string;
  readonly cause: string;
  readonly remedy: string;
  /**
   * When to ignore the failure on a server that served clients: if it occurs only `once`, if it
   * lasts only `briefly`, or (`ifRecovered`) if it is brief and the log shows a recovery. With
   * `rarely`, it is ignored if it occurs only a few times, and there is no outage or only a short one.
   * With `whileJoining`, it is ignored if some server votes or joins its leader at about that time.
   */
  readonly tolerated?: 'once' | 'briefly' | 'ifRecovered' | 'rarely' | 'whileJoining';
  /**
   * Set if a port scanner or health check can also cause this refusal. If the value is a pattern,
   * that applies only to the matching messages. Such a refusal is attributed to a peer only if it
   * names a member or repeats.
   */
  readonly scannerCanCause?: true | RegExp;
  /**
   * The message does not name the cause. The cause is therefore only `possible`, unless the message
   * repeats or a server has an outage at that time.
   */
  readonly needsCorroboration?: true;
  /** Dropped if the server logs a more specific failure at the same time. */
  readonly isFallback?: true;
  /**
   * Default: `loggedReason`. A `guess` shows only that two servers failed to connect, so a logged
   * refusal is a better explanation.
   */
  readonly basis?: Basis;
}
