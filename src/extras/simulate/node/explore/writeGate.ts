/** Holds back the other sessions' writes while a client reconnects, so that the change it waits for comes afterwards. */

import { readRequestHeader } from '../../../../core/wire/connectRecords.ts';
import { JuteReader } from '../../../../core/wire/jute.ts';
import { OpCode } from '../../../../core/wire/opCodes.ts';
import type { RunLog, Session } from './runLog.ts';

const MAX_HOLD_MS = 3_000;
/** Time to restore watches after the handshake. A client that forgets them sends nothing to wait for. */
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
  /** Another session is about to write. */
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

  /** Whether the request may be sent now. If not, its relay is flushed later. */
  admits(frame: Uint8Array, session: Session, from: GatedRelay): boolean {
    if (!CHANGES.has(readRequestHeader(new JuteReader(frame)).type)) return true;
    for (const relay of this.relays) if (relay !== from) relay.offerWaits();
    return this.#absent === null || this.#absent === session;
  }

  holdFor(session: Session): void {
    this.#absent = session;
    // Pings wait behind a held write, and a client gives up a third of its session timeout after a ping is due.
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
