/** Parses a message into its fields, each with its bytes. Pure. */

import type { ByteField } from '../../../inspect/data/byteFields.ts';
import { requestFields } from '../../../inspect/data/requestFields.ts';
import { txnFields } from '../../../inspect/data/txnFields.ts';
import type { MessageEvent } from '../../../events/model/index.ts';
import type { PacketEvent } from '../../../core/ports/probe.ts';
import { zxidToString } from '../../../core/wire/ids.ts';
import { encodeNotification } from '../../../core/wire/electionMessages.ts';
import {
  AUTH_HEADER_BYTES,
  AuthStatus,
  encodeAuthPacket,
  SaslStep,
  saslStepName,
} from '../../../core/wire/quorumAuthPackets.ts';
import { MAX_TOKEN_BYTES } from '../../../core/wire/saslTokens.ts';
import {
  encodeQuorumPacket,
  PacketType,
  packetTypeName,
} from '../../../core/wire/quorumPackets.ts';

export interface MessageContent {
  readonly fields: readonly ByteField[];
  readonly bytes: Uint8Array;
  /** A sentence about the missing part of the message, or null. */
  readonly missingText: string | null;
}

/** A packet's type, its zxid and the length of its payload. */
const PACKET_HEAD_BYTES = 16;
const NULL_IDS_BYTES = 4;
/** A notification up to the length of its configuration. */
const NOTIFICATION_BYTES = 40;

export function parseMessage(event: MessageEvent): MessageContent {
  if (event.topic !== 'packet') return notificationContent(event);
  return saslStepName(event.packetType) === null ? packetContent(event) : saslContent(event);
}

class Fields {
  readonly list: ByteField[] = [];
  #at = 0;

  add(name: string, text: string, length: number): void {
    this.list.push({ name, text, start: this.#at, end: this.#at + length, depth: 0 });
    this.#at += length;
  }
}

function notificationContent(event: Extract<MessageEvent, { topic: 'election' }>): MessageContent {
  const { state, vote, round } = event;
  const bytes = encodeNotification({
    version: 2,
    state,
    leader: vote.leader,
    zxid: vote.zxid,
    electionEpoch: round,
    peerEpoch: vote.peerEpoch,
    config: null,
  }).subarray(0, NOTIFICATION_BYTES);
  const fields = new Fields();
  fields.add('sender’s state', state, 4);
  fields.add('candidate', String(vote.leader), 8);
  fields.add('candidate’s zxid', zxidToString(vote.zxid), 8);
  fields.add('round (electionEpoch)', String(round), 8);
  fields.add('epoch (peerEpoch)', String(vote.peerEpoch), 8);
  fields.add('version', '2', 4);
  return {
    fields: fields.list,
    bytes: bytes,
    missingText: 'The sender’s configuration follows these bytes. It is not recorded.',
  };
}

function packetContent(event: Extract<MessageEvent, { topic: 'packet' }>): MessageContent {
  const { packetType, zxid, data, dataBytes } = event;
  const whole = encodeQuorumPacket({ type: packetType, zxid, data, authinfo: null });
  const bytes = whole.subarray(0, whole.length - NULL_IDS_BYTES);
  // The recorded payload may be truncated, but the length field must contain the original length.
  if (data !== null) new DataView(bytes.buffer, bytes.byteOffset).setInt32(12, dataBytes);
  const fields = new Fields();
  fields.add('type', packetTypeName(packetType), 4);
  fields.add('zxid', zxidToString(zxid), 8);
  fields.add('payload length', data === null ? 'none' : String(dataBytes), 4);
  const cut = data !== null && dataBytes > data.length;
  // The decoder mistakes the end of a truncated payload for damage, so relabel that field.
  const payload = (data === null ? [] : payloadFields(packetType, data)).map((field) =>
    cut && field.name === 'unreadable'
      ? { ...field, name: 'left out', text: 'not recorded' }
      : field,
  );
  return {
    fields: [...fields.list, ...payload],
    bytes,
    missingText: cut
      ? `Only the first ${data.length} of ${dataBytes} payload bytes were recorded.`
      : null,
  };
}

function saslContent({ packetType, dataBytes }: PacketEvent): MessageContent {
  let status: keyof typeof AuthStatus = 'IN_PROGRESS';
  if (packetType === SaslStep.SUCCESS) status = 'SUCCESS';
  if (packetType === SaslStep.ERROR) status = 'ERROR';
  const blank = encodeAuthPacket({
    status: AuthStatus[status],
    token: new Uint8Array(Math.min(dataBytes, MAX_TOKEN_BYTES)),
  });
  const fields = new Fields();
  fields.add('magic number', 'SASL', 8);
  fields.add('status', status, 4);
  fields.add('token length', String(dataBytes), 4);
  return {
    fields: fields.list,
    bytes: blank.subarray(0, AUTH_HEADER_BYTES),
    missingText:
      dataBytes === 0
        ? null
        : 'The token is not recorded, because it could be used to guess the password.',
  };
}

function payloadFields(type: number, data: Uint8Array): readonly ByteField[] {
  const later = (field: ByteField): ByteField => ({
    ...field,
    start: field.start + PACKET_HEAD_BYTES,
    end: field.end + PACKET_HEAD_BYTES,
  });
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
  const one = (name: string, text: string, start: number, length: number): ByteField =>
    later({ name, text, start, end: start + length, depth: 0 });
  switch (type) {
    case PacketType.PROPOSAL:
    case PacketType.INFORM:
      return txnFields(data).map(later);
    case PacketType.FOLLOWERINFO:
    case PacketType.OBSERVERINFO:
      if (data.length < 20) return [];
      return [
        one('server', String(view.getBigInt64(0)), 0, 8),
        one('protocol version', `0x${view.getInt32(8).toString(16)}`, 8, 4),
        one('config version', String(view.getBigInt64(12)), 12, 8),
      ];
    case PacketType.COMMITANDACTIVATE:
      return data.length < 8 ? [] : [one('designated leader', String(view.getBigInt64(0)), 0, 8)];
    case PacketType.LEADERINFO:
      return data.length < 4
        ? []
        : [one('protocol version', `0x${view.getInt32(0).toString(16)}`, 0, 4)];
    case PacketType.ACKEPOCH:
      return data.length < 4 ? [] : [one('currentEpoch', String(view.getInt32(0)), 0, 4)];
    case PacketType.REQUEST:
      return requestFields(data).map(later);
    default:
      return data.length === 0 ? [] : [one('payload', `${data.length} bytes`, 0, data.length)];
  }
}
