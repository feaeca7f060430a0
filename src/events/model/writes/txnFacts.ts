/** Remembers the session and the paths of each transaction, as far as the events reveal them. Pure. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Zxid } from '../../../core/wire/ids.ts';
import { JuteError } from '../../../core/wire/jute.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import { decodeTxn, txnPaths, peekTxnType } from '../../../core/wire/txns.ts';
import type { UndoLog } from '../timeline/undoLog.ts';
import type { TxnFacts } from '../../recording/codecs/requestFacts.ts';

const KEPT_OLD_COUNT = 1_000;
const MAX_TXN_COUNT = 50_000;
/** Transaction types that can affect many znodes. Only the proposal lists all of them. */
const MULTI_NODE_TYPES: ReadonlySet<number> = new Set([OpCode.multi, OpCode.closeSession]);
const CARRIES_TXN: ReadonlySet<number> = new Set([PacketType.PROPOSAL, PacketType.INFORM]);

export class KnownTxns {
  readonly #txns = new Map<Zxid, TxnFacts>();
  readonly #undoLog: UndoLog | null;

  constructor(undoLog: UndoLog | null = null) {
    this.#undoLog = undoLog;
  }

  of(zxid: Zxid): TxnFacts | null {
    return this.#txns.get(zxid) ?? null;
  }

  clear(): void {
    this.#txns.clear();
  }

  forgetBefore(oldest: Zxid): void {
    forgetOldTxns(this.#txns, oldest);
  }

  read(record: ProbeRecord): void {
    const { event } = record;
    if (event.topic === 'txn' && event.type === 'applied') {
      if (this.#txns.has(event.zxid)) return;
      const paths = event.path === null ? [] : [event.path];
      this.#note(record, event.zxid, { sessionId: event.sessionId, paths });
    } else if (event.topic === 'packet' && event.data !== null) {
      if (!CARRIES_TXN.has(event.packetType)) return;
      if (!MULTI_NODE_TYPES.has(peekTxnType(event.data) ?? OpCode.error)) return;
      const facts = decodeProposalFacts(event.data);
      if (facts !== null) this.#note(record, event.zxid, facts);
    }
  }

  #note(record: ProbeRecord, zxid: Zxid, facts: TxnFacts): void {
    this.#undoLog?.saveEntry(record, this.#txns, zxid);
    this.#txns.set(zxid, facts);
    if (this.#txns.size <= MAX_TXN_COUNT) return;
    for (const oldest of this.#txns.keys()) {
      this.#txns.delete(oldest);
      break;
    }
  }
}

/** Drops what is known of transactions whose events are gone. The latest of them stay, since the log view may show them. */
export function forgetOldTxns(known: Map<Zxid, unknown>, oldest: Zxid): void {
  const old = [...known.keys()].filter((zxid) => zxid < oldest);
  for (const zxid of old.slice(0, -KEPT_OLD_COUNT)) known.delete(zxid);
}

/** Decodes the session and paths from a PROPOSAL or INFORM payload. Returns null if it is truncated or malformed. */
export function decodeProposalFacts(payload: Uint8Array): TxnFacts | null {
  try {
    const { header, txn } = decodeTxn(payload);
    return { sessionId: header.clientId, paths: txnPaths(txn) };
  } catch (error) {
    if (error instanceof JuteError) return null;
    throw error;
  }
}
