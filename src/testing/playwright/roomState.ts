/** What a room's tabs report at one moment, and what follows from it: who can reach whom, and who leads. Pure. */

import { canCommit } from '../../events/model/index.ts';
import { type ClientNames, majorityOf } from '../../events/recording/index.ts';
import type {
  AutomationFault,
  AutomationMember,
  AutomationStatus,
} from '../../platform/browser/automationContract.ts';
import { nameSessionIn } from '../shared/sessionLabels.ts';

export interface TabState extends AutomationStatus {
  readonly members: readonly AutomationMember[];
}

/** A tab that cannot report. Only `closed` and `frozen` ones are not expected to. */
export interface SilentTab {
  readonly sid: number | null;
  readonly why: 'closed' | 'frozen' | 'loading' | 'without a seat' | 'not answering';
}

export interface RoomState {
  readonly tabs: readonly TabState[];
  readonly silent: readonly SilentTab[];
  readonly faults: readonly AutomationFault[];
  /** A leader drops a learner whose acknowledgements take longer. */
  readonly syncLimitMs: number;
  readonly clientNames?: ClientNames;
  /** The servers whose tabs are in a context that the test has taken offline. */
  readonly offline?: readonly number[];
}

export interface Quorum {
  readonly leader: number;
  /** The tabs that no fault keeps from the leader, including its own. */
  readonly tabs: readonly TabState[];
  /** Whether all of them serve under it. */
  readonly isSettled: boolean;
  /** Whether it depends on members that are not tabs of the ensemble, and that may have gone unnoticed. */
  readonly needsOthers: boolean;
}

export const stopsServer = ({ part }: AutomationFault): boolean =>
  part === 'life' || part === 'sleep';

const separates = (fault: AutomationFault, one: number, other: number): boolean =>
  [
    [one, other],
    [other, one],
  ].some(
    ([to, from]) =>
      fault.server === to &&
      (stopsServer(fault) || (fault.state === 'held' && fault.part === `from ${from}`)),
  );

/** The delays between two servers, if together they keep one from following the other. */
function findFatalDelays(
  { faults, syncLimitMs }: RoomState,
  one: number,
  other: number,
): readonly AutomationFault[] {
  const delays = faults.filter(
    ({ server, part }) =>
      (server === one && part === `from ${other}`) || (server === other && part === `from ${one}`),
  );
  const roundTripMs = delays.reduce((sum, { delayMs = 0 }) => sum + delayMs, 0);
  return roundTripMs >= syncLimitMs ? delays : [];
}

function canReach({ tabs, silent, faults }: RoomState, one: number, other: number): boolean {
  const isEnd = (sid: number | null): boolean => sid === one || sid === other;
  return (
    !faults.some((fault) => separates(fault, one, other)) &&
    !tabs.some(({ sid, stopped }) => isEnd(sid) && stopped !== null) &&
    !silent.some(({ sid, why }) => isEnd(sid) && why === 'frozen')
  );
}

/** Whether every tab that can be expected to report has done so. */
export const isComplete = ({ silent }: RoomState): boolean =>
  silent.every(({ why }) => why === 'closed' || why === 'frozen');

/** The serving leader and its tabs. As in Node, a leader that has lost its quorum does not count, even before it notices. */
export function findQuorum(room: RoomState): Quorum | null {
  const own = room.tabs.map(({ sid }) => sid);
  const newestFirst = room.tabs.toSorted((one, other) => other.epoch - one.epoch);
  for (const { sid, serving, leader, epoch, servers, members } of newestFirst) {
    // If the leader is one of the tabs, only its own report counts.
    if (!serving || leader === null || (own.includes(leader) && sid !== leader)) continue;
    const here = members.filter(({ presence }) => presence === 'here').map((member) => member.sid);
    const reaches = (one: number, other: number): boolean =>
      canReach(room, one, other) && findFatalDelays(room, one, other).length === 0;
    const isQuorum = (sids: readonly number[]): boolean =>
      sids.includes(leader) &&
      servers.filter((voter) => sids.includes(voter)).length >= majorityOf(servers.length);
    // The tabs are read one after another, so their roles may be of different moments. `isSettled` compares them.
    const running = [...own, ...here].map((other) => ({ sid: other }));
    const isRunning = running.some((other) => other.sid === leader) && reaches(leader, sid);
    const claimed = { sid: leader, state: 'LEADING', serving } as const;
    if (!isRunning || !canCommit(claimed, running, { reaches, isQuorum })) continue;
    const tabs = room.tabs.filter((tab) => reaches(leader, tab.sid));
    const agrees = (tab: TabState): boolean =>
      tab.serving &&
      tab.leader === leader &&
      tab.epoch === epoch &&
      (tab.sid === leader) === (tab.state === 'LEADING');
    const needsOthers = !isQuorum(tabs.map((tab) => tab.sid));
    return { leader, tabs, isSettled: isComplete(room) && tabs.every(agrees), needsOthers };
  }
  return null;
}

/**
 * Returns a majority of voters that run and that one of them can reach, or null if there is none. Roles do not count,
 * so an election changes nothing. A member that any tab has not yet seen leave counts as running.
 */
export function findPossibleQuorum(room: RoomState): readonly number[] | null {
  const running = room.tabs.flatMap(({ sid, members }) => [
    sid,
    ...members
      .filter(({ presence }) => presence === 'here' || presence === 'silent')
      .map((member) => member.sid),
  ]);
  for (const { servers } of room.tabs) {
    const voters = servers.filter((sid) => running.includes(sid));
    for (const candidate of voters) {
      const reached = voters.filter((other) => canReach(room, candidate, other));
      if (reached.length >= majorityOf(servers.length)) return reached;
    }
  }
  return null;
}

/** Whether a fault with a duration of its own keeps a tab from the leader. */
export const hasTimedOutage = (room: RoomState, { leader }: Quorum): boolean =>
  room.tabs.some(({ sid }) =>
    [
      ...room.faults.filter((fault) => separates(fault, leader, sid)),
      ...findFatalDelays(room, leader, sid),
    ].some(({ isTimed }) => isTimed),
  );

/** Whether the tabs agree on the voters, and know each other's roles. */
export const agreesOnVoters = ({ tabs }: Quorum): boolean =>
  tabs.every(
    ({ sid, servers, state }) =>
      servers.join() === tabs[0]?.servers.join() &&
      (servers.includes(sid) ? state !== 'OBSERVING' : state !== 'LEADING') &&
      tabs.every(({ members }) => members.some((one) => one.sid === sid && one.state === state)),
  );

/** Describes the links between the tabs that do not use this transport, such as `1 to 2: broadcast`. */
export const findOtherLinks = (tabs: readonly TabState[], transport: string): readonly string[] =>
  tabs.flatMap(({ sid, servers, leader, members }) =>
    tabs.flatMap(({ sid: other }) => {
      const link = members.find((member) => member.sid === other)?.link;
      const ends = [sid, other];
      const isNeeded =
        ends.every((end) => servers.includes(end)) || ends.some((end) => end === leader);
      if (other === sid || (link?.state !== 'up' && !isNeeded)) return [];
      const via = link?.relayed === true ? 'relay' : (link?.via ?? 'not connected');
      return via === transport ? [] : [`${sid} to ${other}: ${via}`];
    }),
  );

export const ROLES = ['leader', 'follower', 'observer', 'looking', 'frozen', 'down'] as const;
/** `looking` is a running server that does not serve. */
export type ServerRole = (typeof ROLES)[number];

const ROLE_BY_STATE = {
  LEADING: 'leader',
  FOLLOWING: 'follower',
  OBSERVING: 'observer',
  LOOKING: 'looking',
} as const;

/** Returns null if the role is not known. */
export function roleOf({ tabs, silent, faults }: RoomState, server: number): ServerRole | null {
  const tab = tabs.find(({ sid }) => sid === server);
  if (tab === undefined) {
    const why = silent.find(({ sid }) => sid === server)?.why;
    return why === 'closed' ? 'down' : why === 'frozen' ? why : null;
  }
  const stop = faults.find((fault) => fault.server === server && stopsServer(fault));
  if (stop?.part === 'sleep') return 'frozen';
  if (stop !== undefined || tab.stopped !== null) return 'down';
  return tab.serving && tab.state !== 'VIEWER' ? ROLE_BY_STATE[tab.state] : 'looking';
}

/** Every server has a copy of a client's fault, but it gets one line. */
export function describeFaults(
  faults: readonly AutomationFault[],
  names: ClientNames = new Map(),
): readonly string[] {
  const lines = faults.map(({ server, part, state, text: unnamed }) => {
    const [kind, client = ''] = part.split(' ');
    if (kind !== 'session') return `server ${server} ${unnamed}`;
    const text = nameSessionIn(unnamed, client, names);
    const copies = faults.filter((other) => other.part === part && other.state === state);
    if (copies.length === 1) return `server ${server} ${text}`;
    return `each of servers ${copies
      .map((copy) => copy.server)
      .sort((one, other) => one - other)
      .join(', ')} ${text}`;
  });
  return [...new Set(lines)];
}

export const describeOffline = (servers: readonly number[]): string =>
  `the tabs have lost the room server (server ${servers.join(', ')}), because of setOffline(true). A test's clients reach the tabs through it`;

export function describeRoom(room: RoomState): string {
  const servers = [
    ...room.tabs.map(({ sid, epoch, zxid, stopped }) => {
      const reason = stopped === null ? '' : ` (${stopped})`;
      return `server ${sid}: ${roleOf(room, sid)}, epoch ${epoch}, zxid ${zxid}${reason}`;
    }),
    ...room.silent.map(({ sid, why }) => `server ${sid ?? '?'}: its tab is ${why}`),
  ].sort((one, other) => one.localeCompare(other, 'en', { numeric: true }));
  const list = (lines: readonly string[]): string =>
    lines.map((line) => `\n  ${line}`).join('') || ' none';
  const lacksQuorum = room.tabs.length > 0 && isComplete(room) && findQuorum(room) === null;
  const verdict = lacksQuorum ? 'No leader has a quorum, so writes cannot succeed.\n' : '';
  const { offline = [] } = room;
  const outage = offline.length === 0 ? '' : `Offline: ${describeOffline(offline)}.\n`;
  return `Servers:${list(servers)}\n${outage}${verdict}Faults in force:${list(describeFaults(room.faults, room.clientNames))}`;
}
