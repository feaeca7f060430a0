/** How far the newest write has got, from the servers' events. Pure. */

import type { PacketEvent, TxnEvent } from '../../../core/ports/probe.ts';
import type { Zxid } from '../../../core/wire/ids.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';

/** The newest proposed transaction, and the servers that have saved it. It is committed once a quorum has saved it. */
export interface WritePicture {
  readonly zxid: Zxid;
  readonly leader: number;
  readonly savedBy: readonly number[];
  /** The servers whose ACK the leader has received. The leader's own flush counts as an ACK. */
  readonly ackedBy: readonly number[];
  readonly isCommitted: boolean;
}

export function writeAfter(
  write: WritePicture | null,
  sid: number,
  event: TxnEvent,
): WritePicture | null {
  const { zxid } = event;
  if (event.type === 'proposed') {
    return { zxid, leader: sid, savedBy: [], ackedBy: [], isCommitted: false };
  }
  if (write === null || zxid < write.zxid) return write;
  if (event.type === 'flushed' && !write.savedBy.includes(sid)) {
    const ackedBy = sid === write.leader ? [...write.ackedBy, sid] : write.ackedBy;
    return { ...write, savedBy: [...write.savedBy, sid], ackedBy };
  }
  return event.type === 'committed' ? { ...write, isCommitted: true } : write;
}

export function writeAfterPacket(
  write: WritePicture | null,
  sid: number,
  { type, packetType, zxid, peer }: PacketEvent,
): WritePicture | null {
  if (type !== 'received' || zxid !== write?.zxid) return write;
  // A received COMMIT is enough. The leader's `committed` event may never arrive, because its tab can close first.
  if (packetType === PacketType.COMMIT && Number(peer) === write.leader)
    return { ...write, isCommitted: true };
  if (packetType !== PacketType.ACK || sid !== write.leader) return write;
  return { ...write, ackedBy: [...write.ackedBy, Number(peer)] };
}
