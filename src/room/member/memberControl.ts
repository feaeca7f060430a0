/** Connects the room's signed commands to a member's server. `RoomControl` decides who may give them. */

import { askFourLetterWord } from '../../client/fourLetterWord.ts';
import { errorMessage } from '../../core/base/errors.ts';
import { type SessionId, sessionId, sessionIdToString } from '../../core/wire/ids.ts';
import { FaultError } from '../../faults/fault.ts';
import { RoomControl } from '../control/roomControl.ts';
import { type FaultyServer, SeatFaults } from '../control/seatFaults.ts';
import { formatSeatHost } from '../membership/seats/seats.ts';
import { recordLinkTimeouts } from './faultRecording.ts';
import type { SeatPlatform } from './memberPlatform.ts';
import type { SeatedMember } from './seatedMember.ts';

/**
 * Delay before a woken server reconnects. The server must first notice what it has missed, or the
 * other members would see its outdated role on the new peer link.
 */
const RELINK_MS = 250;

/** Call `start` once the member has its control, and before its server starts. */
export function connectControl(
  member: SeatedMember,
  platform: SeatPlatform,
): { control: RoomControl; faults: SeatFaults; start: () => void } {
  const { sid, superCredentials, clientWorld, faultEvents } = member;
  const { link, session, clock, random } = member.parts;
  const { roster, links, tab, memory, sharedFaults } = session;
  recordLinkTimeouts(member);
  const faults: SeatFaults = new SeatFaults(toFaultyServer(member), sharedFaults, clock, () => {
    const hasWoken = links.isMuted && !faults.isSilent;
    links.isMuted = faults.isSilent;
    // Connection attempts failed while the tab was muted, so the backoff may have reached 30 s.
    if (hasWoken) clock.after(RELINK_MS, () => links.networkChanged());
    faultEvents.update();
    control.ownFaultsChanged();
    platform.faultsChanged?.(faults.list);
  });
  const control: RoomControl = new RoomControl(link, {
    clock,
    random,
    memory,
    tab,
    sid,
    roster,
    links,
    sharedFaults,
    leader: () => {
      // Other members' reports lag behind when a leader hands over.
      const own = member.status();
      if (own.serving && own.leader !== null) return Number(own.leader);
      const leader = member.members().find(({ state, serving }) => state === 'LEADING' && serving);
      return leader === undefined ? null : Number(leader.sid);
    },
    carryOut: (...order) => faults.carryOut(...order),
    reconfigure: (request) =>
      platform.loadReconfigurer().then(
        ({ reconfigureRoom }) => {
          const { servers } = link;
          return reconfigureRoom(
            {
              ...clientWorld,
              roster,
              wipeGuard: member.control.wipeGuard,
              servers,
              sid,
              superCredentials,
            },
            request,
          );
        },
        () => ({
          text: `Server ${sid} could not load a part of the app. Start Tabkeeper again if it has stopped, and only then reload that tab.`,
        }),
      ),
    sessionsAt: async (at) => {
      const found = await listSessions(member, at, 'cons').catch(() => []);
      return found.map(sessionIdToString);
    },
    ownFaults: () => faults.list,
    endOwnFaults: () => faults.end(),
    changed: (reportedAtMs) => {
      faultEvents.update(reportedAtMs);
      member.membersChanged();
    },
  });
  member.onChange(() => control.membersChanged());
  const start = (): void => {
    faultEvents.start();
    faults.start();
  };
  return { control, faults, start };
}

function toFaultyServer(member: SeatedMember): FaultyServer {
  const { sid, run } = member;
  const { server } = member.parts;
  return {
    sid,
    get running() {
      return run.running;
    },
    get isStopping() {
      return run.isStopping;
    },
    get keepsNewerData() {
      return member.newerData === 'kept';
    },
    get leads() {
      const { state, serving } = member.status();
      return state === 'LEADING' && serving;
    },
    start: () => run.start(),
    stop: () => run.stop(),
    crash: () => member.crash(),
    restart: () => member.restart(),
    wipe: () => wipeIfSafe(member),
    setCondition: (condition) => member.setCondition(condition),
    break: (other) => server.fault({ type: 'break', server: other }),
    expire: (session) => server.fault({ type: 'expire', session }),
    sessions: () =>
      listSessions(member, sid, 'dump').catch((error: unknown) => {
        throw new FaultError(`Server ${sid} did not list its sessions: ${errorMessage(error)}`);
      }),
  };
}

function wipeIfSafe(member: SeatedMember): Promise<void> {
  const wipe = (): Promise<void> => {
    member.crash();
    return member.wipe(false).catch((error: unknown) => {
      throw new FaultError(
        `The disk of server ${member.sid} was not wiped: ${errorMessage(error)}`,
      );
    });
  };
  return member.control.wipeGuard.wipeIfSafe(wipe, {
    reachesRoomServer: () => member.parts.session.reachesServer,
    hasDisk: (voter) => voter in member.parts.session.roster.ledger.bindings,
    mayRunElsewhere: (voter) =>
      member
        .members()
        .some(
          ({ sid, disk, presence }) =>
            Number(sid) === voter && disk === 'elsewhere' && presence !== 'closed',
        ),
  });
}

/** `dump` on the leader returns all open sessions; `cons` returns those connected to the given server. */
async function listSessions(
  { clientWorld }: SeatedMember,
  sid: number,
  word: 'dump' | 'cons',
): Promise<readonly SessionId[]> {
  const text = await askFourLetterWord(clientWorld, formatSeatHost(sid), word);
  const names = text.matchAll(word === 'dump' ? /^\t(0x[\da-f]+)$/gm : /,sid=(0x[\da-f]+),/g);
  return [...names].map(([, id = '0']) => sessionId(BigInt.asIntN(64, BigInt(id))));
}
