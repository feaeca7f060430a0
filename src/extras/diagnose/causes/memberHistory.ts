/**
 * Works out who was a member at each moment. Tabkeeper logs every configuration. ZooKeeper logs only that the members
 * changed, so the roles are inferred from the lines that mention them, and from the newest dynamic file. Pure.
 */

import { counterOf, type Zxid, zxid } from '../../../core/wire/ids.ts';
import { Membership } from '../../../events/recording/index.ts';
import type { MemberRole } from '../logEvent.ts';
import type { OwnedSupportFile } from '../supportFiles.ts';
import type { Occurrence } from './mergedLog.ts';
import { findLastAtOrBefore } from './timeSearch.ts';

export interface MemberChange {
  readonly atMs: number;
  /**
   * If the membership was inferred and not logged, its `version` is not a real zxid. It is a
   * sequence number with epoch 0.
   */
  readonly membership: Membership;
  /** False if the logs do not show what changed. The change may then have removed any follower. */
  readonly isKnown: boolean;
}

export interface MemberHistory {
  readonly initial: Membership;
  /** In order of time. */
  readonly changes: readonly MemberChange[];
}

/** All running servers activate a configuration within this time. */
const ACTIVATION_MS = 5_000;
/** Limits the work for logs that repeat these lines endlessly. The oldest changes are left out. */
const MAX_CHANGE_COUNT = 200;

export const membershipAt = ({ initial, changes }: MemberHistory, atMs: number): Membership =>
  findLastAtOrBefore(changes, atMs)?.membership ?? initial;

/** Returns null if the logs show no reconfiguration, and no server that is waiting to be added. */
export function readMemberHistory(
  entries: readonly Occurrence[],
  supportFiles: readonly OwnedSupportFile[],
): MemberHistory | null {
  return readLogged(entries) ?? infer(entries, supportFiles);
}

function readLogged(entries: readonly Occurrence[]): MemberHistory | null {
  const changes: MemberChange[] = [];
  for (const { event, atMs } of entries) {
    if (event.type !== 'configuration' || !event.isActive) continue;
    if (event.version <= (changes.at(-1)?.membership.version ?? 0n)) continue;
    changes.push({ atMs, membership: new Membership(event.voters, event), isKnown: true });
  }
  const [first, ...later] = changes;
  return first === undefined ? null : { initial: first.membership, changes: later };
}

function infer(
  entries: readonly Occurrence[],
  supportFiles: readonly OwnedSupportFile[],
): MemberHistory | null {
  const times = findChangeTimes(entries).slice(-MAX_CHANGE_COUNT);
  const hasJoiner = entries.some(
    ({ event }) => event.type === 'learnerCame' && event.role === 'none',
  );
  if (times.length === 0 && !hasJoiner) return null;
  const servers = collectEvidence(entries, times);
  // The logs may be excerpts that do not mention every member. Add the missing members from the
  // configuration files.
  for (const { parsed, dynamicVersion } of supportFiles) {
    if (parsed.kind !== 'configuration' || counterOf(dynamicVersion ?? zxid(0n)) !== 0n) continue;
    for (const [myid, line] of parsed.members) {
      if (!servers.has(myid))
        servers.set(myid, { firstPeriod: 0, roles: new Map([[0, roleIn(line)]]) });
    }
  }
  const hasElection = entries.some(({ event }) => event.type === 'vote');
  const final = times.length === 0 ? null : readNewestDynamicFile(supportFiles);
  for (const myid of final === null ? [] : new Set([...servers.keys(), ...final.keys()])) {
    const server = servers.get(myid) ?? { firstPeriod: 0, roles: new Map<number, MemberRole>() };
    server.roles.set(times.length, final?.get(myid) ?? 'none');
    servers.set(myid, server);
  }
  const roles = [...servers].map(([myid, server]) => ({
    myid,
    byPeriod: fillRoles(server, times.length),
  }));
  const membershipIn = (period: number): Membership => {
    const having = (role: MemberRole): readonly number[] =>
      roles.filter(({ byPeriod }) => byPeriod[period] === role).map(({ myid }) => myid);
    const version = zxid(BigInt(period + 1));
    return new Membership(having('voter'), { observers: having('observer'), version });
  };
  const changes = times.map((atMs, index) => ({
    atMs,
    membership: membershipIn(index + 1),
    isKnown:
      (final !== null && index === times.length - 1) ||
      (hasElection && roles.some(({ byPeriod }) => byPeriod[index] !== byPeriod[index + 1])),
  }));
  return { initial: membershipIn(0), changes };
}

/** Each running server logs a change once, so a second line from the same server belongs to the next change. */
function findChangeTimes(entries: readonly Occurrence[]): readonly number[] {
  const times: number[] = [];
  const lanes = new Set<Occurrence['lane']>();
  for (const { event, atMs, lane } of entries) {
    if (event.type !== 'reconfigured') continue;
    if (lanes.has(lane) || atMs > (times.at(-1) ?? -Infinity) + ACTIVATION_MS) {
      times.push(atMs);
      lanes.clear();
    }
    lanes.add(lane);
  }
  return times;
}

/** What the logs say about one server. Period 0 is before the first change, period 1 after it, and so on. */
interface Evidence {
  readonly firstPeriod: number;
  readonly roles: Map<number, MemberRole>;
}

function collectEvidence(
  entries: readonly Occurrence[],
  times: readonly number[],
): Map<number, Evidence> {
  const servers = new Map<number, Evidence>();
  let period = 0;
  const note = (server: number | bigint | null, role?: MemberRole): void => {
    if (server === null) return;
    const known = servers.get(Number(server)) ?? { firstPeriod: period, roles: new Map() };
    if (role !== undefined) known.roles.set(period, role);
    servers.set(Number(server), known);
  };
  for (const { event, atMs, lane } of entries) {
    while (atMs >= (times[period] ?? Infinity)) period++;
    const isObserving = event.type === 'state' && event.state === 'OBSERVING';
    note(
      lane.myid,
      event.type === 'roleChanged' ? event.role : isObserving ? 'observer' : undefined,
    );
    if (event.type === 'learnerCame') note(event.learner, event.role);
    if (event.type === 'notReached' || event.type === 'linkBroken') note(event.peer);
    if (event.type === 'vote') note(event.peer, event.vote.leader < 0n ? 'observer' : undefined);
  }
  return servers;
}

/**
 * Returns the server's role in each period. A server keeps its role until a line says otherwise,
 * and a joining server is assumed to be added by the next change.
 */
function fillRoles({ firstPeriod, roles }: Evidence, lastPeriod: number): readonly MemberRole[] {
  const isJoiner = roles.get(firstPeriod) === 'none';
  const byPeriod: MemberRole[] = [];
  let role: MemberRole = isJoiner ? 'none' : (roles.get(firstPeriod) ?? 'voter');
  let isWaiting = isJoiner;
  for (let period = 0; period <= lastPeriod; period++) {
    const logged = roles.get(period);
    if (logged !== undefined) role = logged;
    // ZooKeeper logs nothing when it gives a follower a vote. So assume that a waiting server
    // became a voter at the next change.
    else if (isWaiting && period > firstPeriod) role = 'voter';
    isWaiting &&= role === 'none';
    byPeriod.push(role);
  }
  return byPeriod;
}

export const roleIn = (serverLine: string): MemberRole =>
  /:observer\b/.test(serverLine) ? 'observer' : 'voter';

/** The roles in the newest `zoo.cfg.dynamic.<version>` that a reconfiguration wrote, or null if there is none. */
function readNewestDynamicFile(
  supportFiles: readonly OwnedSupportFile[],
): ReadonlyMap<number, MemberRole> | null {
  let newest: { version: Zxid; members: ReadonlyMap<number, string> } | null = null;
  for (const { parsed, dynamicVersion: version } of supportFiles) {
    if (parsed.kind !== 'configuration' || version === undefined) continue;
    if (counterOf(version) !== 0n && version > (newest?.version ?? 0n)) {
      newest = { version, members: parsed.members };
    }
  }
  if (newest === null) return null;
  return new Map([...newest.members].map(([myid, line]) => [myid, roleIn(line)]));
}
