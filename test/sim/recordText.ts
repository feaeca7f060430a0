/** Formats probe records as lines of a transcript or trace. */

import { narrate } from '../../src/events/narration/sentences/narrator.ts';
import { votesForNobody } from '../../src/events/model/elections/ballotBox.ts';
import type { ElectionEvent, PacketEvent, ProbeRecord } from '../../src/core/ports/probe.ts';
import { type Sid, zxidToString } from '../../src/core/wire/ids.ts';
import {
  decodeForwardedRequest,
  decodeInt,
  decodeLearnerInfo,
  decodeRevalidate,
  decodeRevalidateAnswer,
} from '../../src/core/wire/learnerPayloads.ts';
import { opName } from '../../src/core/wire/opCodes.ts';
import { PacketType, packetTypeName } from '../../src/core/wire/quorumPackets.ts';
import { type Txn, decodeTxn } from '../../src/core/wire/txns.ts';
import { weigh } from '../../src/events/model/timeline/weights.ts';

/** Optional kinds of lines. Role changes and their reasons are always shown. */
export type Shown = 'packets' | 'votes' | 'details';

/** Returns the record's line, or null if it is hidden. Pings are always hidden. */
export function recordText(record: ProbeRecord, shown: ReadonlySet<Shown>): string | null {
  const { event, sid } = record;
  if (event.topic === 'packet') {
    return shown.has('packets') && event.type === 'sent' ? packetText(sid, event) : null;
  }
  if (event.topic === 'election' && event.type === 'notificationSent') {
    return shown.has('votes') ? voteText(sid, event) : null;
  }
  if (event.topic === 'election' && event.type === 'notificationReceived') return null;
  const sentence = narrate(record);
  if (sentence === null || (weigh(record) === 'detail' && !shown.has('details'))) return null;
  return `${sid}: ${sentence.text}`;
}

function voteText(
  from: Sid,
  event: ElectionEvent & { type: 'notificationSent' | 'notificationReceived' },
): string {
  const { vote, peer, state, round } = event;
  const choice = votesForNobody(vote)
    ? 'nobody'
    : `${vote.leader} (epoch ${vote.peerEpoch}, zxid ${zxidToString(vote.zxid)})`;
  return `${from} -> ${peer}  ${state}, round ${round}, votes for ${choice}`;
}

function packetText(from: Sid, event: PacketEvent): string | null {
  if (event.packetType === PacketType.PING) return null;
  const payload = event.data === null ? '' : payloadText(event.packetType, from, event.data);
  const zxid = event.zxid === -1n ? '' : ` ${zxidToString(event.zxid)}`;
  return `${from} -> ${event.peer}  ${packetTypeName(event.packetType)}${zxid}${payload}`;
}

function payloadText(type: number, from: Sid, data: Uint8Array): string {
  switch (type) {
    case PacketType.PROPOSAL:
    case PacketType.INFORM: {
      const { header, txn } = decodeTxn(data);
      return ` ${opName(header.type)}${txnPath(txn)}`;
    }
    case PacketType.FOLLOWERINFO:
    case PacketType.OBSERVERINFO:
      return ` sid ${decodeLearnerInfo(data).serverid}`;
    case PacketType.ACKEPOCH:
      return ` currentEpoch ${decodeInt(data)}`;
    case PacketType.REQUEST:
      return ` ${opName(decodeForwardedRequest(data).type)}`;
    case PacketType.REVALIDATE:
      return data.length === REVALIDATE_ANSWER_BYTES
        ? ` ${decodeRevalidateAnswer(data).valid ? 'valid' : 'gone'}`
        : ` asked by ${from}, timeout ${decodeRevalidate(data).timeoutMs} ms`;
    default:
      return '';
  }
}

/** A session id and a boolean. The request is longer: a session id and a timeout. */
const REVALIDATE_ANSWER_BYTES = 9;

function txnPath(txn: Txn): string {
  return 'path' in txn ? ` ${txn.path}` : '';
}
