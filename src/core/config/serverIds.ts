/** The limits of server ids. They follow from session ids, whose top byte is the low byte of the server's id. */

import type { Sid } from '../wire/ids.ts';
import type { PeerConfig } from './peerConfig.ts';

const SID_MAX = 2n ** 63n - 1n;
/** The owner of a TTL znode starts with 0xff, which would collide with server 255's session ids. */
const SID_MAX_WITH_EXTENDED_TYPES = 254n;
/** In ZooKeeper 3.5.3 every negative owner is a TTL, and session ids are negative from server 128 on. */
const SID_MAX_WITH_353_TTLS = 127n;

export function maxSid({ extendedTypesEnabled, emulate353TTLNodes }: PeerConfig): bigint {
  if (!extendedTypesEnabled) return SID_MAX;
  return emulate353TTLNodes ? SID_MAX_WITH_353_TTLS : SID_MAX_WITH_EXTENDED_TYPES;
}

/** Returns two servers whose session ids could be the same, or null. */
export function findSessionIdClash(sids: Iterable<Sid>): readonly [Sid, Sid] | null {
  const byLowByte = new Map<bigint, Sid>();
  for (const sid of sids) {
    const lowByte = BigInt.asUintN(8, sid);
    const other = byLowByte.get(lowByte) ?? sid;
    if (other !== sid) return [other, sid];
    byLowByte.set(lowByte, sid);
  }
  return null;
}
