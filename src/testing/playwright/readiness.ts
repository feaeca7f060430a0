/**
 * Decides which tab sends a test's command, and what must pass first: a tab that is loading, or an election. A state that
 * does not pass by itself is no reason to wait, so the room refuses such a command at once. Pure.
 */

import type { Fault } from '../../core/ports/command.ts';
import { sessionIdToString } from '../../core/wire/ids.ts';
import { majorityOf } from '../../events/recording/index.ts';
import { FaultError, readFault } from '../../faults/fault.ts';
import { readMembershipCommand } from '../../faults/membershipCommand.ts';
import { tryParseSessionId } from '../../faults/sessionNames.ts';
import {
  findPossibleQuorum,
  findQuorum,
  type Quorum,
  type RoomState,
  stopsServer,
  type TabState,
} from './roomState.ts';

export interface Needs {
  /** The servers that the command names. */
  readonly servers: readonly number[];
  /** Whether they must receive it now. Other faults also reach a server when it returns. */
  readonly isDirect?: boolean;
  readonly needsLeader?: boolean;
  /** The session that it releases, which needs no leader if it has a fault. */
  readonly released?: string;
  readonly isWipe?: boolean;
}

export type Readiness =
  | { readonly kind: 'waiting'; readonly what: string }
  | { readonly kind: 'noSender' }
  /** `unconfirmed` is a quorum that the command needs, and that may have gone unnoticed. */
  | { readonly kind: 'ready'; readonly sender: number; readonly unconfirmed?: Quorum };

const GONE: readonly string[] = ['absent', 'closed', 'crashed'];

export function readNeeds(line: string): Needs {
  try {
    const change = readMembershipCommand(line);
    if (change !== null) return { servers: change.members, isDirect: true, needsLeader: true };
    return findFaultNeeds(readFault(line, null));
  } catch (error) {
    // The page refuses it, with a message that knows the room's servers.
    if (error instanceof FaultError) return { servers: [] };
    throw error;
  }
}

function findFaultNeeds(fault: Fault): Needs {
  if ('servers' in fault)
    return { servers: fault.servers, isDirect: true, isWipe: fault.verb === 'wipe' };
  if ('between' in fault) return { servers: fault.between, isDirect: true };
  if ('server' in fault) return { servers: [fault.server] };
  if ('way' in fault) return { servers: [fault.way.from, fault.way.to] };
  if ('groups' in fault) return { servers: fault.groups.flat() };
  if (!('client' in fault)) return { servers: [] };
  const session = fault.verb === 'releaseClient' ? tryParseSessionId(fault.client) : null;
  return {
    servers: [],
    needsLeader: true,
    ...(session !== null && { released: sessionIdToString(session) }),
  };
}

/** Whether the room has a leader, or can get one without the test's help. */
export const expectsLeader = (room: RoomState): boolean =>
  findPossibleQuorum(room) !== null ||
  room.silent.some(({ why }) => why === 'loading') ||
  room.faults.some((fault) => fault.isTimed && (stopsServer(fault) || fault.state === 'held'));

export function assessReadiness(room: RoomState, needs: Needs): Readiness {
  const waiting = (what: string): Readiness => ({ kind: 'waiting', what });
  const isNamed = (sid: number | null): boolean => needs.servers.some((each) => each === sid);
  const loading = room.silent.find(({ sid, why }) => why === 'loading' && isNamed(sid));
  if (loading !== undefined) return waiting(`the tab of server ${loading.sid} to load`);

  const quorum = findQuorum(room);
  const serving = quorum?.tabs.filter((tab) => tab.serving && tab.leader === quorum.leader) ?? [];
  const needsLeader =
    needs.needsLeader === true &&
    !room.faults.some(({ part }) => part === `session ${needs.released}`);
  // A follower could lose its leader before it has sent the command.
  const leader = needsLeader ? serving.find(({ sid }) => sid === quorum?.leader) : undefined;
  const sender = leader ?? serving[0] ?? room.tabs[0];
  if (sender === undefined) {
    const mayAnswer = room.silent.some(({ why }) => why === 'loading' || why === 'not answering');
    return mayAnswer ? waiting('a tab to answer') : { kind: 'noSender' };
  }
  const unknown = room.tabs.find(({ sid }) => isNamed(sid) && !knows(sender, sid, needs));
  if (unknown !== undefined) return waiting(`server ${sender.sid} to see server ${unknown.sid}`);

  const ready = { kind: 'ready', sender: sender.sid } as const;
  if (!needsLeader || !expectsLeader(room)) return ready;
  if (quorum?.needsOthers === true) return { ...ready, unconfirmed: quorum };
  const voters = serving.filter(({ sid }) => sender.servers.includes(sid));
  if (voters.length < majorityOf(sender.servers.length)) return waiting('a leader');
  const joining = quorum?.tabs.find((tab) => isNamed(tab.sid) && !tab.serving);
  return joining === undefined ? ready : waiting(`server ${joining.sid} to serve`);
}

const knows = (sender: TabState, server: number, { isDirect = false }: Needs): boolean =>
  sender.members.some(
    ({ sid, presence }) => sid === server && !(isDirect && GONE.includes(presence)),
  );
