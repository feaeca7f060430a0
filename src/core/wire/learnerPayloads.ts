/** Codecs for the `data` field of quorum packets. Decoders throw `JuteError` on invalid input. */

import { type SessionId, type Sid, sessionId, sid } from './ids.ts';
import { JuteReader, malformedRecordError, toBytes } from './jute.ts';
import { PacketType } from './quorumPackets.ts';

/** The learner protocol version used since ZooKeeper 3.4. */
export const LEARNER_PROTOCOL_VERSION = 0x10000;
/** Assumed for a learner that sends no version, which predates Zab 1.0. */
const OLDEST_PROTOCOL_VERSION = 1;

/** FOLLOWERINFO and OBSERVERINFO. */
export interface LearnerInfo {
  readonly serverid: Sid;
  readonly protocolVersion: number;
  /** Version of the learner's configuration. */
  readonly configVersion: bigint;
}

/** A session that was active on a learner since the last ping. The learner's PING lists them. */
export interface SessionTouch {
  readonly sessionId: SessionId;
  readonly timeoutMs: number;
}

/** REQUEST: a client's write, forwarded to the leader. */
export interface ForwardedRequest {
  readonly sessionId: SessionId;
  readonly cxid: number;
  /** An `OpCode`. */
  readonly type: number;
  /** The body of the request as the client sent it. */
  readonly payload: Uint8Array;
}

/** REVALIDATE: the leader's response. */
export interface RevalidateAnswer {
  readonly sessionId: SessionId;
  readonly valid: boolean;
}

/** INFORMANDACTIVATE. COMMITANDACTIVATE has only the first field. */
export interface InformAndActivatePayload {
  readonly designatedLeader: Sid;
  /** The transaction's bytes. */
  readonly txn: Uint8Array;
}

const SESSION_TOUCH_BYTES = 12;
const SID_BYTES = 8;
const EMPTY = new Uint8Array(0);

export function encodeLearnerInfo(info: LearnerInfo): Uint8Array {
  return toBytes((writer) => {
    writer.long(info.serverid);
    writer.int(info.protocolVersion);
    writer.long(info.configVersion);
  });
}

/** Older learners send less: only their id, or no configuration version. */
export function decodeLearnerInfo(data: Uint8Array): LearnerInfo {
  const reader = new JuteReader(data);
  return {
    serverid: sid(reader.long()),
    protocolVersion: reader.remaining >= 4 ? reader.int() : OLDEST_PROTOCOL_VERSION,
    configVersion: reader.remaining >= 8 ? reader.long() : 0n,
  };
}

/** The server that a FOLLOWERINFO or OBSERVERINFO names, or null for any other packet. */
export function findIntroducedSid(type: number, data: Uint8Array | null): Sid | null {
  const introduces = type === PacketType.FOLLOWERINFO || type === PacketType.OBSERVERINFO;
  return introduces && data !== null && data.length >= SID_BYTES
    ? decodeLearnerInfo(data).serverid
    : null;
}

/** LEADERINFO: the protocol version. ACKEPOCH: the learner's current epoch, or -1. */
export const encodeInt = (value: number): Uint8Array => toBytes((writer) => writer.int(value));
export const decodeInt = (data: Uint8Array): number => new JuteReader(data).int();

export function encodeSessionTouches(touches: readonly SessionTouch[]): Uint8Array {
  if (touches.length === 0) return EMPTY;
  return toBytes((writer) => {
    for (const touch of touches) {
      writer.long(touch.sessionId);
      writer.int(touch.timeoutMs);
    }
  });
}

export function decodeSessionTouches(data: Uint8Array): SessionTouch[] {
  if (data.length % SESSION_TOUCH_BYTES !== 0) {
    throw malformedRecordError(`a ping of ${data.length} bytes ends in a partial session entry`);
  }
  const reader = new JuteReader(data);
  const touches: SessionTouch[] = [];
  while (reader.remaining > 0) touches.push(readSessionTouch(reader));
  return touches;
}

/** REVALIDATE to the leader: the session id and timeout of a reconnecting client. */
export const encodeRevalidate = (touch: SessionTouch): Uint8Array => encodeSessionTouches([touch]);
export const decodeRevalidate = (data: Uint8Array): SessionTouch =>
  readSessionTouch(new JuteReader(data));

function readSessionTouch(reader: JuteReader): SessionTouch {
  return { sessionId: sessionId(reader.long()), timeoutMs: reader.int() };
}

export function encodeRevalidateAnswer(answer: RevalidateAnswer): Uint8Array {
  return toBytes((writer) => {
    writer.long(answer.sessionId);
    writer.bool(answer.valid);
  });
}

export function decodeRevalidateAnswer(data: Uint8Array): RevalidateAnswer {
  const reader = new JuteReader(data);
  return { sessionId: sessionId(reader.long()), valid: reader.bool() };
}

export function encodeForwardedRequest(request: ForwardedRequest): Uint8Array {
  return toBytes((writer) => {
    writer.long(request.sessionId);
    writer.int(request.cxid);
    writer.int(request.type);
    writer.raw(request.payload);
  });
}

export function decodeForwardedRequest(data: Uint8Array): ForwardedRequest {
  const reader = new JuteReader(data);
  return {
    sessionId: sessionId(reader.long()),
    cxid: reader.int(),
    type: reader.int(),
    payload: reader.raw(reader.remaining),
  };
}

export const encodeDesignatedLeader = (leader: Sid): Uint8Array =>
  toBytes((writer) => writer.long(leader));
export const decodeDesignatedLeader = (data: Uint8Array): Sid => sid(new JuteReader(data).long());

export function encodeActivatedInform(inform: InformAndActivatePayload): Uint8Array {
  return toBytes((writer) => {
    writer.long(inform.designatedLeader);
    writer.raw(inform.txn);
  });
}

export function decodeActivatedInform(data: Uint8Array): InformAndActivatePayload {
  const reader = new JuteReader(data);
  return { designatedLeader: sid(reader.long()), txn: reader.raw(reader.remaining) };
}
