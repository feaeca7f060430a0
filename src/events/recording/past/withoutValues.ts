/**
 * Removes znode values and ACLs from an event before it is sent to a tab in another browser. That tab's user must not
 * see a value that was deleted before they were invited. Only packet events contain values or ACLs. Pure.
 */

import type { PacketEvent, ProbeRecord } from '../../../core/ports/probe.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import { TXN_HEADER_BYTES } from '../../../core/wire/txns.ts';
import { isRare } from '../thinning.ts';
import { ABOUT_ONE_PATH, REQUEST_HEADER_BYTES } from '../codecs/requestFacts.ts';

/** Each of these headers ends with the type of the operation. */
const HEADER_BYTES: ReadonlyMap<number, number> = new Map([
  [PacketType.REQUEST, REQUEST_HEADER_BYTES],
  [PacketType.PROPOSAL, TXN_HEADER_BYTES],
  [PacketType.INFORM, TXN_HEADER_BYTES],
]);
const INT_BYTES = 4;

/** The types of events that contain no value or ACL of a room's znodes. Check a new type before you add it here. */
interface TypesWithoutValues {
  peer: 'state' | 'membership' | 'zabState' | 'serving' | 'stopped' | 'warning' | 'logged';
  election:
    | 'roundStarted'
    | 'roundAdopted'
    | 'voteChanged'
    | 'notificationSent'
    | 'notificationReceived'
    | 'quorumOfVotes'
    | 'decided'
    | 'timedOut'
    | 'ignored'
    | 'notReached';
  connection: 'opened' | 'closed';
  zab:
    | 'learnerRegistered'
    | 'epochProposed'
    | 'epochAccepted'
    | 'epochAcked'
    | 'syncChosen'
    | 'synchronizing'
    | 'newLeaderAcked'
    | 'established'
    | 'upToDate'
    | 'learnerDropped'
    | 'pingCheck';
  txn: 'proposed' | 'acked' | 'committed' | 'appended' | 'flushed' | 'applied';
  storage:
    | 'loaded'
    | 'tailCut'
    | 'snapshotStarted'
    | 'snapshotTaken'
    | 'snapshotRejected'
    | 'snapshotInstalled'
    | 'digestMismatch'
    | 'truncated'
    | 'purged'
    | 'epochWritten'
    | 'failed';
  session: 'opened' | 'reattached' | 'expired' | 'closing' | 'closed' | 'moved' | 'disconnected';
  request: 'received' | 'replied' | 'watchFired';
  room: 'link' | 'presence' | 'deed' | 'note' | 'cable' | 'seat' | 'signalling' | 'problem';
}

type EventWithoutValues = {
  [Topic in keyof TypesWithoutValues]: { topic: Topic; type: TypesWithoutValues[Topic] };
}[keyof TypesWithoutValues];

/** Cuts the payload after its path. That also removes the tree's digest, from which a short value could be guessed. */
export function withoutValues(record: ProbeRecord): ProbeRecord {
  const event = record.event satisfies PacketEvent | EventWithoutValues;
  if (event.topic !== 'packet' || event.data === null || isRare(event)) return record;
  const data = event.data.subarray(0, findPathEnd(event.packetType, event.data));
  return { ...record, event: { ...event, data } };
}

/** Cuts the path too. A page then takes the path from the leader's `proposed` event. */
export const keepHeader = (event: PacketEvent): PacketEvent =>
  event.data === null || isRare(event)
    ? event
    : { ...event, data: event.data.subarray(0, HEADER_BYTES.get(event.packetType) ?? 0) };

function findPathEnd(packetType: number, data: Uint8Array): number {
  const headerBytes = HEADER_BYTES.get(packetType);
  if (headerBytes === undefined) return 0;
  if (data.length < headerBytes + INT_BYTES) return headerBytes;
  const view = new DataView(data.buffer, data.byteOffset, data.length);
  return ABOUT_ONE_PATH.has(view.getInt32(headerBytes - INT_BYTES))
    ? headerBytes + INT_BYTES + Math.max(0, view.getInt32(headerBytes))
    : headerBytes;
}
