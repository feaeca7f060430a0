/**
 * Removes znodes' values and ACLs from an event, for a tab of another browser. A value may have been deleted before its
 * user was invited. Only packets contain any. Pure.
 */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import { PacketType } from '../../core/wire/quorumPackets.ts';
import { TXN_HEADER_BYTES } from '../../core/wire/txns.ts';
import { isRare } from '../thinning.ts';
import { ABOUT_ONE_PATH, REQUEST_HEADER_BYTES } from '../txns/requestFacts.ts';

/** Each of these headers ends with the type of the operation. */
const HEADER_BYTES: ReadonlyMap<number, number> = new Map([
  [PacketType.REQUEST, REQUEST_HEADER_BYTES],
  [PacketType.PROPOSAL, TXN_HEADER_BYTES],
  [PacketType.INFORM, TXN_HEADER_BYTES],
]);
const INT_BYTES = 4;

/** Cuts the payload after its path. That also removes the tree's digest, from which a short value could be guessed. */
export function withoutValues(record: ProbeRecord): ProbeRecord {
  const { event } = record;
  if (event.topic !== 'packet' || event.data === null || isRare(event)) return record;
  const data = event.data.subarray(0, findPathEnd(event.packetType, event.data));
  return { ...record, event: { ...event, data } };
}

function findPathEnd(packetType: number, data: Uint8Array): number {
  const headerBytes = HEADER_BYTES.get(packetType);
  if (headerBytes === undefined) return 0;
  if (data.length < headerBytes + INT_BYTES) return headerBytes;
  const view = new DataView(data.buffer, data.byteOffset, data.length);
  return ABOUT_ONE_PATH.has(view.getInt32(headerBytes - INT_BYTES))
    ? headerBytes + INT_BYTES + Math.max(0, view.getInt32(headerBytes))
    : headerBytes;
}
