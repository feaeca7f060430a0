/**
 * A room's configuration: which seats vote, and how that is written in ZooKeeper's format. Pure.
 */

import { allSids, formatSeatHost, voterSids } from './seats.ts';

type SeatType = 'participant' | 'observer';

/** ZooKeeper's own port numbers. In a room they only distinguish a server's three ports. */
const QUORUM_PORT = 2888;
const ELECTION_PORT = 3888;
const CLIENT_PORT = 2181;

/** A configuration of the room. Seats that neither vote nor are removed are observers. */
export interface RoomMembership {
  /** The zxid of the reconfiguration in lower-case hex, or `0` for the initial voters. */
  readonly version: string;
  /** In ascending order. */
  readonly voters: readonly number[];
  /** Seats that `reconfig -remove` has taken out of the configuration. Their servers follow without a vote. */
  readonly removed: readonly number[];
}

export const initialMembership = (servers: number): RoomMembership => ({
  version: '0',
  voters: voterSids(servers),
  removed: [],
});

export const membershipVersion = ({ version }: RoomMembership): bigint => BigInt(`0x${version}`);

export const isNewerMembership = (
  one: RoomMembership,
  other: RoomMembership | undefined,
): boolean => other === undefined || membershipVersion(one) > membershipVersion(other);

/** Converts a server's view of a configuration. Ids that are not seats of the room are dropped. */
export function toRoomMembership(
  servers: number,
  config: {
    readonly version: bigint;
    readonly voters: readonly bigint[];
    readonly observers: readonly bigint[];
  },
): RoomMembership {
  const members = [...config.voters, ...config.observers];
  return {
    version: config.version.toString(16),
    voters: allSids(servers).filter((sid) => config.voters.includes(BigInt(sid))),
    removed: allSids(servers).filter((sid) => !members.includes(BigInt(sid))),
  };
}

export const formatSeatLine = (sid: number, type: SeatType): string =>
  `server.${sid}=${formatSeatHost(sid)}:${QUORUM_PORT}:${ELECTION_PORT}:${type};${CLIENT_PORT}`;

export const formatMemberLines = (
  servers: number,
  { voters, removed }: RoomMembership,
): readonly string[] =>
  allSids(servers)
    .filter((sid) => !removed.includes(sid))
    .map((sid) => formatSeatLine(sid, voters.includes(sid) ? 'participant' : 'observer'));

/**
 * Formats the room's members as a ZooKeeper configuration. The server `self` is always listed,
 * because it would not start otherwise. If `self` was in fact removed, the result gets a version
 * that is one too low. The real configuration is then newer, and replaces it.
 */
export function formatRoomMembers(
  servers: number,
  membership: RoomMembership = initialMembership(servers),
  self: number | null = null,
): string {
  const removed = membership.removed.filter((sid) => sid !== self);
  const lines = formatMemberLines(servers, { ...membership, removed });
  const version =
    membershipVersion(membership) - (removed.length < membership.removed.length ? 1n : 0n);
  return [...lines, `version=${version.toString(16)}`].join('\n');
}
