/**
 * Holds back the other sessions' writes while a disconnected client reconnects. The change that this client waits for
 * then comes after its outage, which tests whether it has restored its watch.
 */

import { readRequestHeader } from '../../../../core/wire/connectRecords.ts';
import { JuteReader } from '../../../../core/wire/jute.ts';
import { OpCode } from '../../../../core/wire/opCodes.ts';
import type { RunLog, Session } from './runLog.ts';

const MAX_HOLD_MS = 3_000;
/**
 * The time that a client gets to restore its watches after the handshake. The gate cannot wait for that request
 * instead, because a client that forgets its watches never sends it.
 */
const RESTORE_MS = 200;
const CHANGES: ReadonlySet<number> = new Set([
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTTL,
  OpCode.setData,
  OpCode.delete,
  OpCode.multi,
  OpCode.closeSession,
]);

export interface GatedRelay {
  /** Called when another session is about to write. The relay may then disconnect its waiting client. */
  offerWaits(): void;
  flush(): void;
}

export class WriteGate {
  readonly relays = new Set<GatedRelay>();
  readonly #log: RunLog;
  #absent: Session | null = null;

  constructor(log: RunLog) {
    this.#log = log;
  }

  /**
   * Whether the request may be sent now. If not, the relay keeps the request, and the gate calls its `flush` on
   * opening.
   */
  admits(frame: Uint8Array, session: Session, from: GatedRelay): boolean {
    if (!CHANGES.has(readRequestHeader(new JuteReader(frame)).type)) return true;
    for (const relay of this.relays) if (relay !== from) relay.offerWaits();
    return this.#absent === null || this.#absent === session;
  }

  holdFor(session: Session): void {
    this.#absent = session;
    // Hold writes for at most a quarter of the shortest session timeout. A client's pings queue
    // behind its held write. If a ping goes unanswered for a third of the timeout, the client
    // disconnects.
    const limitsMs = [...this.#log.sessions.values()].map(({ timeoutMs }) => timeoutMs / 4);
    this.#openAfter(Math.min(MAX_HOLD_MS, ...limitsMs));
  }

  connected(session: Session): void {
    if (session === this.#absent) this.#openAfter(RESTORE_MS);
  }

  #openAfter(delayMs: number): void {
    setTimeout(() => {
      this.#absent = null;
      for (const relay of this.relays) relay.flush();
    }, delayMs).unref();
  }
}
