/** Finds filter values that have the right type but that no event can have, such as the path `jobs`. */

import { describeInvalidPath } from '../../core/tree/paths.ts';
import { ErrorCode } from '../../core/wire/errorCodes.ts';
import { epochField, type FieldParts, sidField } from '../../core/wire/fieldCodec.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import { SaslStep } from '../../core/wire/quorumAuthPackets.ts';
import { PacketType } from '../../core/wire/quorumPackets.ts';
import { EventType } from '../../core/wire/watchTypes.ts';

const PATH_FIELDS = ['path', 'paths', 'ephemerals'];
const CODES_BY_FIELD = new Map<string, Readonly<Record<string, number>>>([
  ['op', OpCode],
  ['txnType', OpCode],
  ['errorCode', ErrorCode],
  ['eventType', EventType],
  ['packetType', { ...PacketType, ...SaslStep }],
]);
/** `Long.MIN_VALUE`, the leader and the epoch of an observer's empty vote. */
const NO_VOTE = -(2 ** 63);
/** The peer of a connection that has not identified itself. */
const UNKNOWN_PEER = -1;
const MAX_EPOCH = 2 ** 32 - 1;

/** Returns why the field `name` never has this value, or null if it can. */
export function explainImpossibleValue(
  name: string,
  value: unknown,
  codecs: readonly FieldParts[],
  highestServer: number,
): string | null {
  if (Array.isArray(value)) {
    const items = codecs.flatMap((codec) => codec.items ?? []);
    const [reason] = value.flatMap(
      (item) => explainImpossibleValue(name, item, items, highestServer) ?? [],
    );
    return reason ?? (items.includes(sidField) ? explainServerList(name, value) : null);
  }
  if (typeof value === 'string')
    return PATH_FIELDS.includes(name) ? describeInvalidPath(value) : null;
  if (typeof value !== 'number' || value === NO_VOTE) return null;
  if (codecs.includes(sidField)) {
    if (name === 'peer' && value === UNKNOWN_PEER) return null;
    if (value < 1) return 'server ids start at 1';
    return value > highestServer
      ? `this ensemble cannot have a server above ${highestServer}`
      : null;
  }
  if (codecs.includes(epochField)) {
    return value < 0 || value > MAX_EPOCH ? 'an epoch is the upper 32 bits of a zxid' : null;
  }
  const codes = CODES_BY_FIELD.get(name);
  if (codes !== undefined)
    return Object.values(codes).includes(value) ? null : 'ZooKeeper has no such code';
  // A session that is about to expire can be overdue.
  const isAmount = /(Count|Bytes|Ticks|Ms)$/.test(name) && name !== 'leftMs';
  return isAmount && value < 0 ? 'it is never negative' : null;
}

function explainServerList(name: string, servers: readonly number[]): string | null {
  if (new Set(servers).size < servers.length) return 'a server is listed only once';
  const isAscending = servers.every((server, at) => server > (servers[at - 1] ?? 0));
  return ['supporters', 'synced'].includes(name) && !isAscending
    ? 'its servers are in ascending order'
    : null;
}
