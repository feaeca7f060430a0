/**
 * Classifies messages between servers for the diagrams: kind, sender, receiver, and which end an event describes. Pure.
 */

import type {
  ElectionEvent,
  PacketEvent,
  ProbeEvent,
  ProbeRecord,
} from '../../../core/ports/probe.ts';
import { findIntroducedSid } from '../../../core/wire/learnerPayloads.ts';
import { saslStepName } from '../../../core/wire/quorumAuthPackets.ts';
import { PacketType, packetTypeName } from '../../../core/wire/quorumPackets.ts';

export const MESSAGE_KINDS = [
  'vote',
  'sync',
  'request',
  'proposal',
  'ack',
  'commit',
  'ping',
] as const;
export type MessageKind = (typeof MESSAGE_KINDS)[number];

type Notification = Extract<ElectionEvent, { vote: unknown; peer: unknown }>;
export type MessageEvent = Notification | PacketEvent;

/** One end of a message: its sending or its receipt. */
export interface MessageEnd {
  readonly kind: MessageKind;
  readonly from: number;
  readonly to: number;
  readonly end: 'sent' | 'received';
  /** Identical at both ends of a message. Not unique for votes, which are repeated. */
  readonly key: string;
}

const KINDS: ReadonlyMap<number, MessageKind> = new Map([
  [PacketType.REQUEST, 'request'],
  [PacketType.SYNC, 'request'],
  [PacketType.REVALIDATE, 'request'],
  [PacketType.PROPOSAL, 'proposal'],
  [PacketType.ACK, 'ack'],
  [PacketType.COMMIT, 'commit'],
  [PacketType.INFORM, 'commit'],
  [PacketType.COMMITANDACTIVATE, 'commit'],
  [PacketType.INFORMANDACTIVATE, 'commit'],
  [PacketType.PING, 'ping'],
]);

export function isMessage(event: ProbeEvent): event is MessageEvent {
  return (
    event.topic === 'packet' ||
    (event.topic === 'election' &&
      (event.type === 'notificationSent' || event.type === 'notificationReceived'))
  );
}

/**
 * Describes which end of which message the record is. Returns null unless it is a message between two different
 * servers; a server also sends its vote to itself.
 */
export function classifyMessageEvent(record: ProbeRecord): MessageEnd | null {
  const { event } = record;
  if (!isMessage(event)) return null;
  const self = Number(record.sid);
  const peer = peerOf(event);
  if (peer === self || peer < 0) return null;
  const end = event.type === 'sent' || event.type === 'notificationSent' ? 'sent' : 'received';
  const [from, to] = end === 'sent' ? [self, peer] : [peer, self];
  if (event.topic === 'election') {
    const { vote, round, state } = event;
    const key = `${from}>${to} ${state} ${round} ${vote.leader} ${vote.zxid} ${vote.peerEpoch}`;
    return { kind: 'vote', from, to, end, key };
  }
  const kind = KINDS.get(event.packetType) ?? 'sync';
  const position = event.onElectionPort ? 'election' : event.offsetBytes;
  const key = `${from}>${to} ${position} ${event.packetType} ${event.zxid}`;
  return { kind, from, to, end, key };
}

/**
 * Returns the other server's sid. Older films omit the sid from the event of a learner's first packet, so it is read
 * from the payload.
 */
function peerOf(event: MessageEvent): number {
  if (event.peer >= 0n || event.topic !== 'packet') return Number(event.peer);
  return Number(findIntroducedSid(event.packetType, event.data) ?? event.peer);
}

export const packetName = ({ packetType }: PacketEvent): string =>
  saslStepName(packetType) ?? packetTypeName(packetType);
