/** The labels of a message's pill. Pure. */

import { counterOf } from '../../core/wire/ids.ts';
import { PacketType } from '../../core/wire/quorumPackets.ts';
import { isMessage, messageName } from '../../events/messages.ts';
import type { MessageRow } from '../../events/rows.ts';
import { zxidText } from '../../events/zxidText.ts';

/** Packets whose zxid names a transaction. In the others it is an epoch or has no meaning. */
const WITH_ZXID: ReadonlySet<number> = new Set([
  PacketType.PROPOSAL,
  PacketType.ACK,
  PacketType.COMMIT,
  PacketType.INFORM,
  PacketType.DIFF,
  PacketType.TRUNC,
  PacketType.SNAP,
]);

/** ZooKeeper's name of the message, first with its zxid and then without. */
export function pillLabels({ sent, received }: MessageRow): readonly string[] {
  const event = (sent ?? received)?.event;
  if (event === undefined || !isMessage(event)) return [];
  const name = messageName(event);
  const hasZxid =
    event.topic === 'packet' && WITH_ZXID.has(event.packetType) && counterOf(event.zxid) !== 0n;
  return hasZxid ? [`${name} ${zxidText(event.zxid)}`, name] : [name];
}
