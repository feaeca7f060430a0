/** What a server's tab and a viewer's tab both need to be in a room: transports and locks, and the page's life cycle. */

import type { Clock } from '../../core/ports/clock.ts';
import type { RoomLink } from '../../room/membership/invites/roomLink.ts';
import type { RoomSession } from '../../room/session/roomSession.ts';
import { Sealer } from '../../room/membership/signalling/sealing.ts';
import type { SessionWorld } from '../../room/session/sessionWorld.ts';
import type { TabId } from '../../room/membership/signalling/messages.ts';
import type { WaitReason } from '../../room/membership/seats/seatChoice.ts';
import { newId } from '../../room/membership/signalling/signalling.ts';
import { BroadcastSignalling } from './net/broadcastSignalling.ts';
import { CryptoRandom } from './worker/workerWorld.ts';
import { createRoomTransports } from './net/peerLinks.ts';
import { detectOwnDevice } from './detectDevice.ts';
import { hasLocks, lockSeat, lockTab, watchTab } from './net/browserLocks.ts';
import { whenNetworkChanges, whenPageIsShown } from './net/networkChanges.ts';

/** Why a tab could not join its room, and what to do about it. The message is shown to users. */
export class JoinError extends Error {
  override readonly name = 'JoinError';
  /** The link is good, but the room has no place for it. */
  readonly isFull: boolean;

  constructor(message: string, isFull = false) {
    super(message);
    this.isFull = isFull;
  }
}

export interface SessionOptions {
  /** The page's URL without its fragment. Invite links are built from it. */
  readonly pageUrl: string;
  /** The room server's signalling URL. If it is null, only tabs of this browser can join. */
  readonly signallingUrl: string | null;
  /** Called repeatedly while the tab waits for its room. `serverProblem` says why the room server is unusable. */
  readonly waiting?: (reason: WaitReason, serverProblem: string | null) => void;
}

interface TabWorld {
  readonly tab: TabId;
  readonly sealer: Sealer;
  readonly world: Omit<SessionWorld, 'memory' | 'disks'>;
  /** Await this before the first announcement: a tab that watches this tab's lock and finds it free assumes a crash. */
  readonly locked: Promise<unknown>;
}

/** `serverUrl` is null if there is no room server. */
export function createTabWorld(
  { room, key }: RoomLink,
  serverUrl: string | null,
  clock: Clock,
): TabWorld {
  const random = new CryptoRandom();
  const sealer = new Sealer(room, key, random);
  const { relayName } = sealer;
  const tab = newId(random);
  const world: TabWorld['world'] = {
    clock,
    random,
    device: detectOwnDevice(),
    ...createRoomTransports(serverUrl, relayName, key, clock, random),
    locks: {
      areReal: hasLocks(),
      seat: (sid, shouldWait) => lockSeat(room, sid, shouldWait),
      watch: (other, gone) => watchTab(room, other, gone),
    },
    nearby: (received) => new BroadcastSignalling(relayName, tab, received),
  };
  return { tab, sealer, world, locked: lockTab(room, tab) };
}

/** Tells the session about the page's network and visibility, and calls `leave` when the page closes. */
export function followPage(session: RoomSession, leave: () => void): void {
  globalThis.addEventListener('pagehide', leave, { once: true });
  globalThis.addEventListener('pageshow', (event) => {
    // Restored from the back-forward cache. It already left the room, so it joins again.
    if (event.persisted) location.reload();
  });
  // A busy browser kills a page that does not handle "pagehide" within half a second, so warn the others early.
  globalThis.addEventListener('beforeunload', () => session.aboutToLeave());
  whenNetworkChanges(globalThis, navigator, () => session.networkChanged());
  whenPageIsShown(document, () => session.pageShown());
}
