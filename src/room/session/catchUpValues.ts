/**
 * Removes values and ACLs from the packets of a catch-up, for the pages of other browsers. A DIFF repeats old writes, whose
 * values may have been deleted before a guest was invited. Pure.
 */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import type { Sid } from '../../core/wire/ids.ts';
import { PacketType } from '../../core/wire/quorumPackets.ts';
import { withoutValues } from '../../events/recording/index.ts';

const CATCH_UP_STARTS: ReadonlySet<number> = new Set([
  PacketType.DIFF,
  PacketType.TRUNC,
  PacketType.SNAP,
]);

export class CatchUpValues {
  /**
   * For each peer, the connection whose catch-up has finished. A packet on any other connection is
   * treated as part of a catch-up.
   */
  readonly #synchronized = new Map<Sid, number>();

  /** Call with all events of one server, in order. */
  remove(records: readonly ProbeRecord[]): readonly ProbeRecord[] {
    return records.map((record) => {
      const { event } = record;
      if (event.topic !== 'packet') return record;
      const { peer, connection, packetType } = event;
      // Forget the old connection, because a restarted server reuses connection ids.
      if (CATCH_UP_STARTS.has(packetType)) this.#synchronized.delete(peer);
      if (packetType === PacketType.NEWLEADER) this.#synchronized.set(peer, connection);
      return this.#synchronized.get(peer) === connection ? record : withoutValues(record);
    });
  }
}
