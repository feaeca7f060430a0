/** Tracks a client's pending requests, both unsent and awaiting a reply. Replies arrive in request order. */

import { Queue } from '../core/base/queue.ts';
import type { ReplyHeader } from '../core/wire/connectRecords.ts';
import { ErrorCode, KeeperError } from '../core/wire/errorCodes.ts';
import type { JuteReader, JuteWriter } from '../core/wire/jute.ts';
import { LENGTH_BYTES } from './frameReader.ts';
import { requestFrame } from './requestFrame.ts';

const MAX_OUTSTANDING_COUNT = 100_000;
/** The first xid, also used after wraparound. Smaller values are reserved. */
const FIRST_XID = 1;
const LAST_XID = 0x7fffffff;

export type Reply = { readonly ok: true; readonly body: JuteReader } | RequestFailure;

export interface RequestFailure {
  readonly ok: false;
  readonly code: number;
  /** An explanation, if the code alone is not enough. */
  readonly reason?: string;
  /** True if the connection was closed because the client could not read a reply. */
  readonly isUnreadable?: boolean;
}

export interface ClientRequest {
  readonly type: number;
  /** The path to include in the error if the request fails. */
  readonly path: string | null;
  readonly write: (writer: JuteWriter) => void;
  /** Called once. If it throws a `JuteError`, the reply was unreadable and the connection is closed. */
  readonly done: (reply: Reply) => void;
}

interface Packet {
  readonly xid: number;
  readonly frame: Uint8Array;
  readonly done: (reply: Reply) => void;
}

/** Thrown for an oversized request. The client checks the size itself, because a server would just disconnect. */
export class RequestTooLarge extends KeeperError {
  constructor(path: string | null, sizeBytes: number, maxBytes: number, advice: string) {
    const meaning = `the request takes ${sizeBytes} bytes, and servers accept ${maxBytes}${advice}`;
    super(ErrorCode.BadArguments, path, meaning);
  }
}

/** A reply was too large or malformed, so the client closed the connection. */
export class UnreadableReply extends KeeperError {
  /** Tells `retry()` that repeating the request would fail in the same way. */
  readonly isUnreadable = true;

  constructor(path: string | null, reason: string) {
    super(ErrorCode.ConnectionLoss, path, reason);
  }
}

export class Outstanding {
  readonly #maxRequestBytes: number;
  readonly #advice: string;
  readonly #sent = new Queue<Packet>();
  readonly #unsent = new Queue<Packet>();
  #nextXid = FIRST_XID;

  /** `advice` is appended to the error for an oversized request, and says how to raise the limit. */
  constructor(maxRequestBytes: number, advice: string) {
    this.#maxRequestBytes = maxRequestBytes;
    this.#advice = advice;
  }

  /** Throws if the request is larger than a server accepts, or if too many are waiting. */
  push({ type, path, write, done }: ClientRequest): void {
    if (this.#sent.length + this.#unsent.length >= MAX_OUTSTANDING_COUNT) {
      throw new RangeError(
        `${MAX_OUTSTANDING_COUNT} requests are already pending; await some before sending more`,
      );
    }
    const xid = this.#nextXid;
    const frame = requestFrame(xid, type, write);
    const sizeBytes = frame.length - LENGTH_BYTES;
    if (sizeBytes > this.#maxRequestBytes) {
      throw new RequestTooLarge(path, sizeBytes, this.#maxRequestBytes, this.#advice);
    }
    this.#nextXid = xid === LAST_XID ? FIRST_XID : xid + 1;
    this.#unsent.push({ xid, frame, done });
  }

  /** Returns the next frame to send and marks its request as sent. Returns null if none is queued. */
  nextToSend(): Uint8Array | null {
    const packet = this.#unsent.shift();
    if (packet === undefined) return null;
    this.#sent.push(packet);
    return packet.frame;
  }

  /** Delivers the reply. Returns false if its xid is not that of the oldest pending request. */
  answered({ xid, err }: ReplyHeader, body: JuteReader): boolean {
    const packet = this.#sent.peek();
    if (packet?.xid !== xid) return false;
    this.#sent.shift();
    packet.done(err === ErrorCode.Ok ? { ok: true, body } : { ok: false, code: err });
    return true;
  }

  /** Fails the requests already sent, since the server may or may not have applied them. The others stay queued. */
  failSent(failure: RequestFailure): void {
    const failed = [...this.#sent];
    this.#sent.clear();
    for (const packet of failed) packet.done(failure);
  }

  /** Fails all requests, including those not yet sent. */
  failAll(failure: RequestFailure): void {
    const failed = [...this.#sent, ...this.#unsent];
    this.#sent.clear();
    this.#unsent.clear();
    for (const packet of failed) packet.done(failure);
  }
}
