/**
 * Codec for the packets between learners and their leader. The quorum port has no framing: packets
 * are sent back to back, and SNAP is followed by the serialized data tree as raw bytes.
 */

import { ByteQueue } from '../base/byteQueue.ts';
import { type Id, readIds, writeIds } from './dataRecords.ts';
import { type Zxid, zxid } from './ids.ts';
import { JuteReader, type JuteWriter, malformedRecordError, toBytes } from './jute.ts';

export const PacketType = {
  REQUEST: 1,
  PROPOSAL: 2,
  ACK: 3,
  COMMIT: 4,
  PING: 5,
  REVALIDATE: 6,
  SYNC: 7,
  INFORM: 8,
  COMMITANDACTIVATE: 9,
  NEWLEADER: 10,
  FOLLOWERINFO: 11,
  UPTODATE: 12,
  DIFF: 13,
  TRUNC: 14,
  SNAP: 15,
  OBSERVERINFO: 16,
  LEADERINFO: 17,
  ACKEPOCH: 18,
  INFORMANDACTIVATE: 19,
} as const;

export type PacketType = (typeof PacketType)[keyof typeof PacketType];

const names = new Map<number, string>(
  Object.entries(PacketType).map(([name, type]) => [type, name]),
);

/** Display name: `PROPOSAL`, or `packet 77` for an unknown type. */
export const packetTypeName = (type: number): string => names.get(type) ?? `packet ${type}`;

export interface QuorumPacket {
  /** A {@link PacketType}, unless the peer sent an invalid value. */
  readonly type: number;
  readonly zxid: Zxid;
  /** A view of the received bytes. Null and an empty buffer mean different things. */
  readonly data: Uint8Array | null;
  /** For a REQUEST, the client's identities; otherwise null. */
  readonly authinfo: readonly Id[] | null;
}

/** Maximum number of identities in one packet. A packet with more is refused. */
const MAX_ID_COUNT = 1024;
/** Type and zxid, which come before the length of the data. */
const HEAD_BYTES = 12;

export function encodeQuorumPacket(packet: QuorumPacket): Uint8Array {
  return toBytes((writer) => writeQuorumPacket(writer, packet));
}

export function writeQuorumPacket(writer: JuteWriter, packet: QuorumPacket): void {
  writer.int(packet.type);
  writer.long(packet.zxid);
  writer.buffer(packet.data);
  writeIds(writer, packet.authinfo);
}

/**
 * Incremental packet parser. Throws `JuteError` on a malformed packet, after which the stream is
 * unusable.
 */
export class QuorumPacketReader {
  readonly #queue = new ByteQueue();
  readonly #maxFieldBytes: number;
  #raw = false;
  #consumed = 0;

  /** A field longer than `maxFieldBytes` is rejected as soon as its length is read. */
  constructor(maxFieldBytes: number) {
    this.#maxFieldBytes = maxFieldBytes;
  }

  /** Stream offset of the next packet or raw chunk. */
  get offsetBytes(): number {
    return this.#consumed;
  }

  /** Bytes received but not returned yet. */
  get bufferedBytes(): number {
    return this.#queue.length;
  }

  push(bytes: Uint8Array): void {
    this.#queue.push(bytes);
  }

  /** Returns the next packet, or null if it is incomplete or the reader is in raw mode. */
  next(): QuorumPacket | null {
    const length = this.#raw ? null : measurePacket(this.#queue, this.#maxFieldBytes);
    if (length === null) return null;
    this.#consumed += length;
    return this.#queue.read(length, readQuorumPacket);
  }

  /** Switches to raw mode for a snapshot, which is then read with {@link takeRaw}. */
  beginRaw(): void {
    this.#raw = true;
  }

  /** Returns the next raw chunk, or null. It may extend into the packets after the snapshot. */
  takeRaw(): Uint8Array | null {
    if (!this.#raw || this.#queue.length === 0) return null;
    const bytes = this.#queue.takeChunk();
    this.#consumed += bytes.length;
    return bytes;
  }

  /** Leaves raw mode. `unused` holds the bytes read past the snapshot, to be parsed as packets. */
  endRaw(unused: Uint8Array): void {
    this.#raw = false;
    this.#queue.unshift(unused);
    this.#consumed -= unused.length;
  }
}

function readQuorumPacket(bytes: Uint8Array, start: number, end: number): QuorumPacket {
  const reader = new JuteReader(bytes, start, end);
  return {
    type: reader.int(),
    zxid: zxid(reader.long()),
    data: reader.buffer(),
    authinfo: readIds(reader),
  };
}

/** Returns the length of the first packet, or null if it is incomplete. */
function measurePacket(queue: ByteQueue, maxFieldBytes: number): number | null {
  let at = HEAD_BYTES;
  const data = fieldLength(queue, at, maxFieldBytes);
  if (data === null) return null;
  at += 4 + data;
  if (queue.length < at + 4) return null;
  const idCount = queue.peekInt(at);
  if (idCount < -1 || idCount > MAX_ID_COUNT)
    throw malformedRecordError(`${idCount} identities in a packet`);
  at += 4;
  for (let i = 0; i < idCount * 2; i++) {
    const text = fieldLength(queue, at, maxFieldBytes);
    if (text === null) return null;
    at += 4 + text;
  }
  return queue.length < at ? null : at;
}

/**
 * The length of the string or buffer at `at`; 0 if it is null, and null if the length has not
 * arrived yet.
 */
function fieldLength(queue: ByteQueue, at: number, maxBytes: number): number | null {
  if (queue.length < at + 4) return null;
  const length = queue.peekInt(at);
  if (length < -1)
    throw malformedRecordError(
      `a field of ${length} bytes in a ${packetTypeName(queue.peekInt())}`,
    );
  if (length > maxBytes) {
    throw malformedRecordError(
      `a ${packetTypeName(queue.peekInt())} has a field of ${length} bytes, and jute.maxbuffer allows ${maxBytes} here; use the same value on all servers`,
    );
  }
  return Math.max(length, 0);
}
