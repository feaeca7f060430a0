/** Follows the frames of one connection after its handshake: pairs replies with calls, and tracks the watches. */

import {
  type ConnectResponse,
  readReplyHeader,
  readRequestHeader,
  writeConnectRequest,
  writeRequestHeader,
} from '../../../../core/wire/connectRecords.ts';
import { ErrorCode, KeeperError } from '../../../../core/wire/errorCodes.ts';
import { zxid } from '../../../../core/wire/ids.ts';
import { JuteReader, toBytes } from '../../../../core/wire/jute.ts';
import { OpCode, Xid } from '../../../../core/wire/opCodes.ts';
import {
  readSetWatches,
  readSetWatches2,
  readWatcherEvent,
  writeSetWatches2,
} from '../../../../core/wire/watchRecords.ts';
import type { Call } from '../../trace.ts';
import type { RunLog, Session } from './runLog.ts';
import { Watches, type WatchKind } from './watches.ts';
import { decodeReply, decodeRequest } from './wireCalls.ts';

export class Conversation {
  readonly session: Session;
  readonly #log: RunLog;
  readonly #handshake: ConnectResponse;
  readonly #watches = new Watches();
  readonly #pending = new Map<number, { call: Call; watch: WatchKind | null }>();
  readonly #authFrames: Uint8Array[] = [];
  readonly #newWatchCalls = new Set<Call>();
  #usesSasl = false;
  #lastZxid = zxid(0n);

  constructor(log: RunLog, handshake: ConnectResponse, isAdmin: boolean) {
    this.#log = log;
    this.#handshake = handshake;
    this.session = log.findOrAddSession(handshake.sessionId, handshake.timeOut, isAdmin);
    this.session.watches = this.#watches;
    this.session.connections.push(this.#watches);
  }

  /**
   * Returns the calls that have set a watch and have not been returned before. Returns nothing
   * while a request is unanswered, because the client is then not yet waiting for a watch.
   */
  takeNewWaits(): readonly Call[] {
    if (this.#pending.size > 0 || this.#newWatchCalls.size === 0) return [];
    const calls = this.#watches.all.flatMap(({ call }) =>
      call !== null && this.#newWatchCalls.has(call) ? [call] : [],
    );
    this.#newWatchCalls.clear();
    return calls;
  }

  /** The calls whose watches this notification triggers. */
  waitsEndedBy(frame: Uint8Array): readonly Call[] {
    const body = new JuteReader(frame);
    readReplyHeader(body);
    return this.#watches.triggeredBy(readWatcherEvent(body)).flatMap(({ call }) => call ?? []);
  }

  /** Returns the call that the frame makes, if any. */
  request(frame: Uint8Array): Call | null {
    const body = new JuteReader(frame);
    const { xid, type } = readRequestHeader(body);
    if (type === OpCode.auth) this.#authFrames.push(frame);
    else if (type === OpCode.sasl) this.#usesSasl = true;
    else if (type === OpCode.setWatches) this.#watches.restore(readSetWatches(body));
    else if (type === OpCode.setWatches2) this.#watches.restore(readSetWatches2(body));
    const request = decodeRequest(type, body);
    if (request === null) return null;
    const call = this.#log.addCall(this.session, request);
    this.#pending.set(xid, { call, watch: request.watch ?? null });
    return call;
  }

  /** Returns the call that the frame answers, if any. */
  reply(frame: Uint8Array): Call | null {
    const body = new JuteReader(frame);
    const header = readReplyHeader(body);
    if (header.zxid > this.#lastZxid) this.#lastZxid = header.zxid;
    if (header.xid === Xid.NOTIFICATION) this.#watches.fired(readWatcherEvent(body));
    const pending = this.#pending.get(header.xid);
    if (pending === undefined) return null;
    this.#pending.delete(header.xid);
    const { call, watch } = pending;
    call.end = { ...this.#log.moment(), ...decodeReply(call.method, header.err, body) };
    if (!call.end.ok || call.subject === null) return call;
    if (call.method === 'removeWatches') this.#watches.remove(call.subject);
    if (watch === null) return call;
    if (call.method !== 'getConfig') this.#newWatchCalls.add(call);
    this.#watches.add(header.err === ErrorCode.NoNode ? 'exist' : watch, call.subject, call);
    return call;
  }

  /** Records that the client never gets the reply to this call. */
  lose(call: Call): void {
    const { end } = call;
    if (end !== null) call.lostReply = { ok: end.ok, path: end.ok ? end.result : null };
    call.end = {
      ...this.#log.moment(),
      ok: false,
      error: new KeeperError(ErrorCode.ConnectionLoss),
    };
  }

  /** Records that the session has lost this connection. */
  detach(): void {
    if (this.session.watches === this.#watches) this.session.watches = null;
  }

  end(): void {
    this.detach();
    for (const { call } of this.#pending.values()) this.lose(call);
    this.#pending.clear();
  }

  /**
   * Returns the requests that resume this session on another server: the handshake, the credentials and the watches.
   * Null if the session uses SASL, because only the client can repeat that exchange.
   */
  reconnectFrames(): Uint8Array[] | null {
    if (this.#usesSasl) return null;
    return [
      toBytes((writer) =>
        writeConnectRequest(writer, { ...this.#handshake, lastZxidSeen: this.#lastZxid }),
      ),
      ...this.#authFrames,
      toBytes((writer) => {
        writeRequestHeader(writer, { xid: Xid.SET_WATCHES, type: OpCode.setWatches2 });
        writeSetWatches2(writer, this.#watches.toRequest(this.#lastZxid));
      }),
    ];
  }
}
