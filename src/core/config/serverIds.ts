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

const haveSameLowByte = (one: Sid, other: Sid): boolean =>
  one !== other && BigInt.asUintN(8, one) === BigInt.asUintN(8, other);

/** Returns the pairs of servers whose session ids could be the same. */
export const findSessionIdClashes = (sids: readonly Sid[]): readonly (readonly [Sid, Sid])[] =>
  sids.flatMap((sid, at) => {
    const earlier = sids.slice(0, at).find((other) => haveSameLowByte(sid, other));
    return earlier === undefined ? [] : [[earlier, sid] as const];
  });

/** Whether a reconfiguration makes servers share a low byte. Existing clashes may stay or go. */
export function addsSessionIdClash(current: readonly Sid[], next: readonly Sid[]): boolean {
  const countClashes = (joiner: Sid, sids: readonly Sid[]): number =>
    sids.filter((other) => haveSameLowByte(joiner, other)).length;
  // A member that leaves keeps serving until the change is committed. If several leave, they clash already.
  return next.some(
    (sid) =>
      !current.includes(sid) && (countClashes(sid, next) > 0 || countClashes(sid, current) === 1),
  );
}
