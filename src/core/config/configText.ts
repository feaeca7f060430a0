/**
 * Parses the membership part of a configuration: `server.N`, `group.N`, `weight.N` and `version`
 * lines to a quorum verifier (`QuorumPeerConfig.parseDynamicConfig`). These lines are in `zoo.cfg`,
 * in notifications and in NEWLEADER.
 */

import { sid, type Sid } from '../wire/ids.ts';
import { ConfigError } from './configError.ts';
import { parseProperties, type PropertyEntry } from './javaProperties.ts';
import { QuorumHierarchical } from './quorumHierarchical.ts';
import { QuorumMaj } from './quorumMaj.ts';
import { parseQuorumServer, type QuorumServer } from './quorumServer.ts';
import { versionLine, type QuorumVerifier } from './quorumVerifier.ts';

/**
 * Exclusive upper bound on server ids: ZooKeeper uses `Long.MAX_VALUE` for observers without one.
 */
const SID_LIMIT = 2n ** 63n - 1n;
const INT_MAX = 2 ** 31 - 1;

/**
 * Parses the output of `QuorumVerifier.toString`.
 * @throws ConfigError on an unknown key, a malformed line, inconsistent groups, or no voters
 */
export function parseQuorumVerifier(text: string): QuorumVerifier {
  const entries = parseProperties(text);
  const unexpected = entries.find(({ key }) => key !== 'version' && !isMemberKey(key));
  if (unexpected !== undefined) {
    throw new ConfigError(
      unexpected.line,
      `"${unexpected.key}" is not allowed in a membership list; expected server.N, group.N, weight.N or version`,
    );
  }
  const version = entries.findLast(({ key }) => key === 'version');
  const verifier = buildQuorumVerifier(entries, version === undefined ? 0n : parseVersion(version));
  if (verifier.votingMembers.size === 0) {
    throw new ConfigError(null, 'no voting members; at least one server.N must be a participant');
  }
  return verifier;
}

/** The same members, groups and weights under another version. */
export const withVersion = (config: QuorumVerifier, version: bigint): QuorumVerifier =>
  parseQuorumVerifier(withoutVersion(config) + versionLine(version));

/** Whether two configurations differ at most in their version. */
export const hasSameMembers = (a: QuorumVerifier, b: QuorumVerifier): boolean =>
  withoutVersion(a) === withoutVersion(b);

/** The config text up to its last line, which is the version. */
export function withoutVersion(config: QuorumVerifier): string {
  const text = config.toString();
  return text.slice(0, text.lastIndexOf('\n') + 1);
}

/** Whether the key describes a member of the ensemble. */
export const isMemberKey = (key: string): boolean =>
  key.startsWith('server.') || key.startsWith('group') || key.startsWith('weight');

/**
 * Builds a verifier from the membership keys in `entries`, hierarchical if there are groups or
 * weights. For a repeated key the last value wins, as in Java.
 * @throws ConfigError
 */
export function buildQuorumVerifier(
  entries: readonly PropertyEntry[],
  version: bigint,
): QuorumVerifier {
  const servers = new Map<Sid, QuorumServer>();
  const groups = new Map<bigint, readonly Sid[]>();
  const weights = new Map<Sid, number>();
  for (const entry of entries.filter(({ key }) => isMemberKey(key))) {
    const { kind, id } = parseMemberKey(entry);
    const value = entry.value.trim();
    if (kind === 'server') servers.set(sid(id), parseQuorumServer(sid(id), value, entry.line));
    else if (kind === 'group') groups.set(id, parseGroup(entry));
    else weights.set(sid(id), parseWeight(entry));
  }
  return groups.size > 0 || weights.size > 0
    ? new QuorumHierarchical(servers.values(), { groups, weights }, version)
    : new QuorumMaj(servers.values(), version);
}

type MemberKind = 'server' | 'group' | 'weight';

function parseMemberKey(entry: PropertyEntry): { readonly kind: MemberKind; readonly id: bigint } {
  const [, kind, digits] = /^(server|group|weight)\.(\d{1,19})$/.exec(entry.key) ?? [];
  const id = digits === undefined ? SID_LIMIT : BigInt(digits);
  if (id >= SID_LIMIT || (kind !== 'server' && kind !== 'group' && kind !== 'weight')) {
    throw new ConfigError(
      entry.line,
      `"${entry.key}" is not a valid key; expected server.N, group.N or weight.N, where N is a non-negative integer`,
    );
  }
  return { kind, id };
}

function parseGroup(entry: PropertyEntry): readonly Sid[] {
  return entry.value.split(':').map((part) => {
    const digits = part.trim();
    if (/^\d{1,19}$/.test(digits) && BigInt(digits) < SID_LIMIT) return sid(BigInt(digits));
    throw new ConfigError(
      entry.line,
      `${entry.key}=${entry.value}: "${digits}" is not a server id; separate ids with colons, as in 1:2:3`,
    );
  });
}

function parseWeight(entry: PropertyEntry): number {
  const weight = entry.value.trim();
  if (/^\d{1,10}$/.test(weight) && Number(weight) <= INT_MAX) return Number(weight);
  throw new ConfigError(
    entry.line,
    `${entry.key}=${entry.value}: expected an integer from 0 to ${INT_MAX}`,
  );
}

function parseVersion(entry: PropertyEntry): bigint {
  const hex = entry.value.trim();
  if (/^[0-9a-fA-F]{1,16}$/.test(hex)) return BigInt.asIntN(64, BigInt(`0x${hex}`));
  throw new ConfigError(entry.line, `version=${entry.value}: expected up to 16 hex digits`);
}
