/**
 * Codecs for the election port. The connecting server sends a preamble, then both sides exchange
 * framed notifications (`QuorumCnxManager.InitialMessage`, `FastLeaderElection.Notification`).
 */

import type { ByteQueue } from '../base/byteQueue.ts';
import { type Epoch, type Sid, type Zxid, epoch, epochOf, sid, zxid } from './ids.ts';
import { JuteReader, malformedRecordError, toBytes } from './jute.ts';
import { MAGIC_HIGH } from './quorumAuthPackets.ts';
import { SERVER_STATES, type ServerState } from './serverStates.ts';
import { decodeUtf8, encodeUtf8 } from './utf8.ts';

export interface Notification {
  /**
   * Version 2 (ZooKeeper 3.5 and later) includes the configuration. A message from 3.4 is treated
   * as version 0 regardless of its version field.
   */
  readonly version: 0 | 1 | 2;
  readonly state: ServerState;
  /** The proposed leader. */
  readonly leader: Sid;
  readonly zxid: Zxid;
  readonly electionEpoch: bigint;
  readonly peerEpoch: Epoch;
  /** The sender's configuration as text; null before version 2. */
  readonly config: string | null;
}

/** Longest message on the election port (ZooKeeper's `PACKETMAXSIZE`). */
export const MAX_ELECTION_MESSAGE_BYTES = 512 * 1024;

/**
 * Sizes of the legacy formats: without peerEpoch, and without a configuration (ZooKeeper 3.4, whose
 * version field is ignored).
 */
const MESSAGE_BYTES_WITHOUT_PEER_EPOCH = 28;
const MESSAGE_BYTES_WITHOUT_CONFIG = 40;

/** Encodes the message without its length prefix. */
export function encodeNotification(notification: Notification): Uint8Array {
  return toBytes((writer) => {
    writer.int(SERVER_STATES.indexOf(notification.state));
    writer.long(notification.leader);
    writer.long(notification.zxid);
    writer.long(notification.electionEpoch);
    writer.long(notification.peerEpoch);
    writer.int(notification.version);
    if (notification.version === 2) writer.string(notification.config ?? '');
  });
}

/**
 * Throws `JuteError` if the message is too short or has an invalid state or configuration length.
 */
export function decodeNotification(message: Uint8Array): Notification {
  const reader = new JuteReader(message);
  const state = SERVER_STATES[reader.int()];
  if (state === undefined) throw malformedRecordError('unknown server state in a notification');
  const leader = sid(reader.long());
  const last = zxid(reader.long());
  const electionEpoch = reader.long();
  const hasPeerEpoch = message.length !== MESSAGE_BYTES_WITHOUT_PEER_EPOCH;
  const peerEpoch = hasPeerEpoch ? epoch(reader.long()) : epochOf(last);
  const hasVersion = hasPeerEpoch && message.length !== MESSAGE_BYTES_WITHOUT_CONFIG;
  const version = versionOf(hasVersion ? reader.int() : 0);
  const config = version === 2 ? readConfig(reader) : null;
  return { version, state, leader, zxid: last, electionEpoch, peerEpoch, config };
}

const versionOf = (version: number): Notification['version'] =>
  version >= 2 ? 2 : version === 1 ? 1 : 0;

function readConfig(reader: JuteReader): string {
  const bytes = reader.buffer();
  if (bytes === null) throw malformedRecordError('negative configuration length in a notification');
  return decodeUtf8(bytes);
}

/** Protocol version of a preamble with one address. */
export const PREAMBLE_VERSION_ONE_ADDRESS = -65536n;
/** Protocol version of a preamble with a list of addresses, sent only if `multiAddress.enabled`. */
export const PREAMBLE_VERSION_ADDRESS_LIST = -65535n;
/** Longest address field in a preamble (`InitialMessage.maxBuffer`). */
const MAX_PREAMBLE_ADDRESS_BYTES = 2048;
/** The low 32 bits of the protocol versions. The high 32 bits of both are -1. */
const PREAMBLE_VERSION_LOW_WORDS = [-65536, -65535];
const PREAMBLE_HEAD_BYTES = 20;

/** The first message sent by the connecting server. */
export interface Preamble {
  readonly sid: Sid;
  /** The sender's election addresses, each `host:port`. Empty for ZooKeeper 3.4. */
  readonly addresses: readonly string[];
}

export function encodePreamble(preamble: Preamble, protocolVersion: PreambleVersion): Uint8Array {
  return toBytes((writer) => {
    writer.long(protocolVersion);
    writer.long(preamble.sid);
    writer.buffer(encodeUtf8(preamble.addresses.join('|')));
  });
}

export type PreambleVersion =
  | typeof PREAMBLE_VERSION_ONE_ADDRESS
  | typeof PREAMBLE_VERSION_ADDRESS_LIST;

/**
 * Consumes the preamble at the front of `queue`, or returns null if it is incomplete. Throws
 * `JuteError` if it is malformed.
 */
export function takePreamble(queue: ByteQueue): Preamble | null {
  if (queue.length < 8) return null;
  if (queue.peekInt() >= 0) return takeBareSid(queue);
  if (queue.peekInt() !== -1 || !PREAMBLE_VERSION_LOW_WORDS.includes(queue.peekInt(4))) {
    throw malformedRecordError('unknown protocol version in a preamble');
  }
  if (queue.length < PREAMBLE_HEAD_BYTES) return null;
  const addressBytes = queue.peekInt(PREAMBLE_HEAD_BYTES - 4);
  if (addressBytes <= 0 || addressBytes > MAX_PREAMBLE_ADDRESS_BYTES) {
    throw malformedRecordError(`a preamble with ${addressBytes} bytes of addresses`);
  }
  if (queue.length < PREAMBLE_HEAD_BYTES + addressBytes) return null;
  return readPreamble(new JuteReader(queue.take(PREAMBLE_HEAD_BYTES + addressBytes)));
}

/** ZooKeeper 3.4 sends only its server id, with no version or address. */
function takeBareSid(queue: ByteQueue): Preamble {
  return { sid: sid(new JuteReader(queue.take(8)).long()), addresses: [] };
}

function readPreamble(reader: JuteReader): Preamble {
  reader.long();
  return { sid: sid(reader.long()), addresses: reader.requiredString().split('|') };
}

/**
 * Consumes the next frame and returns its payload, or null if it is incomplete. Throws `JuteError`
 * if the length is out of range.
 */
export function takeElectionMessage(queue: ByteQueue): Uint8Array | null {
  if (queue.length < 4) return null;
  const length = queue.peekInt();
  if (length === MAGIC_HIGH) {
    throw malformedRecordError(
      'the peer uses SASL; set quorum.auth.enableSasl=true on this server',
    );
  }
  if (length <= 0 || length > MAX_ELECTION_MESSAGE_BYTES) {
    throw malformedRecordError(`invalid election message length ${length}`);
  }
  if (queue.length < 4 + length) return null;
  queue.take(4);
  return queue.take(length);
}

/** Adds the length prefix. */
export function frameElectionMessage(message: Uint8Array): Uint8Array {
  return toBytes((writer) => writer.buffer(message));
}
