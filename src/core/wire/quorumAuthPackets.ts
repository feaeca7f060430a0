/** The packets of the SASL handshake between servers (`QuorumAuthPacket`). */

import type { ByteQueue } from '../base/byteQueue.ts';
import { malformedRecordError, toBytes } from './jute.ts';
import { MAX_TOKEN_BYTES } from './saslTokens.ts';

/** The two halves of `QUORUM_AUTH_MAGIC_NUMBER`. No other message between servers starts with it. */
export const MAGIC_HIGH = 0x5f243501;
const MAGIC_LOW = 0x3501edcc;
const MAGIC_BYTES = 8;
const STATUS_OFFSET = 8;
const LENGTH_OFFSET = 12;
export const AUTH_HEADER_BYTES = 16;

export const AuthStatus = { IN_PROGRESS: 0, SUCCESS: 1, ERROR: -1 } as const;

/**
 * The `packetType` of each step in packet events. These numbers never appear on the wire, and lie
 * far above those of Zab.
 */
export const SaslStep = {
  START: 1001,
  CHALLENGE: 1002,
  RESPONSE: 1003,
  SUCCESS: 1004,
  ERROR: 1005,
} as const;

/** A name such as `SASL challenge`, or null if the packet type is not a {@link SaslStep}. */
export function saslStepName(packetType: number): string | null {
  const step = Object.entries(SaslStep).find(([, type]) => type === packetType);
  return step === undefined ? null : `SASL ${step[0].toLowerCase()}`;
}

export interface QuorumAuthPacket {
  readonly status: number;
  readonly token: Uint8Array;
}

export const encodeAuthPacket = ({ status, token }: QuorumAuthPacket): Uint8Array =>
  toBytes((writer) => {
    writer.int(MAGIC_HIGH);
    writer.int(MAGIC_LOW);
    writer.int(status);
    writer.buffer(token);
  });

/** Whether the next message is part of a SASL handshake; null if too few bytes have arrived. */
export function nextIsAuthPacket(queue: ByteQueue): boolean | null {
  if (queue.length < MAGIC_BYTES) return null;
  return queue.peekInt() === MAGIC_HIGH && queue.peekInt(4) === MAGIC_LOW;
}

/**
 * Removes the next packet, or returns null if it is incomplete.
 * @throws JuteError for another kind of message, or an oversized token
 */
export function takeAuthPacket(queue: ByteQueue): QuorumAuthPacket | null {
  if (nextIsAuthPacket(queue) === false) throw malformedRecordError('expected a SASL packet');
  if (queue.length < AUTH_HEADER_BYTES) return null;
  const status = queue.peekInt(STATUS_OFFSET);
  // A null token has the length -1.
  const tokenBytes = Math.max(0, queue.peekInt(LENGTH_OFFSET));
  if (tokenBytes > MAX_TOKEN_BYTES) {
    throw malformedRecordError(
      `the token has ${tokenBytes} bytes, and the limit is ${MAX_TOKEN_BYTES}`,
    );
  }
  if (queue.length < AUTH_HEADER_BYTES + tokenBytes) return null;
  return { status, token: queue.take(AUTH_HEADER_BYTES + tokenBytes).subarray(AUTH_HEADER_BYTES) };
}
