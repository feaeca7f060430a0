/**
 * The sids and addresses of a room's seats. Pure.
 *
 * Sids 1 to `servers` vote at first. The next {@link OBSERVER_SEAT_COUNT} are observer seats. All of them are in the
 * configuration from the start, although most stay empty. ZooKeeper's servers must agree on the member list, so a list
 * that grew with each visitor would need a reconfiguration, and a quorum, whenever a tab opens or closes. An empty
 * observer seat costs nothing: it has no vote, and no server waits for it or sends to it. A reconfiguration changes
 * which seats vote, but never adds a seat.
 */

export const OBSERVER_SEAT_COUNT = 32;

/** The number of viewers that a room lets in. They have no seats. */
export const MAX_VIEWER_COUNT = 100;

export const highestSid = (servers: number): number => servers + OBSERVER_SEAT_COUNT;
export const allSids = (servers: number): number[] => voterSids(highestSid(servers));

export function voterSids(servers: number): number[] {
  return Array.from({ length: servers }, (_, index) => index + 1);
}

export function observerSids(servers: number): number[] {
  return Array.from({ length: OBSERVER_SEAT_COUNT }, (_, index) => servers + index + 1);
}

/** The address at which a member without a seat reaches any server of the room that serves. */
export const ANY_SERVER = 'room';

/** The host of a server's address in the room's configuration: `tab-3`. */
export const formatSeatHost = (sid: number): string => `tab-${sid}`;

/** Parses the sid from an address such as `tab-3` or `tab-3:2888`. Returns null for any other text. */
export function parseSeatAddress(address: string): number | null {
  const match = /^tab-([1-9][0-9]{0,2})(?::[0-9]{1,5})?$/.exec(address);
  return match?.[1] === undefined ? null : Number(match[1]);
}
