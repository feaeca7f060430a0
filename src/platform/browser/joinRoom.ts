/**
 * Joins a room: opens signalling, claims a seat and starts the server in its Worker. Leaves the room when the page
 * closes.
 */

import type { ClaimedSeat } from '../../room/membership/seats/claimSeat.ts';
import { getRoomRight, type RoomLink } from '../../room/membership/invites/roomLink.ts';
import { type JoinHandler, JoiningMember } from '../../room/member/joiningMember.ts';
import { linkMismatchText } from '../../room/membership/seats/refusals.ts';
import { detectOwnDevice } from './detectDevice.ts';
import { explainStorageError } from './disk/storageErrors.ts';
import { whenNetworkChanges, whenPageIsShown } from './net/networkChanges.ts';
import type { RoomSession } from '../../room/session/roomSession.ts';
import { Sealer } from '../../room/membership/signalling/sealing.ts';
import { newId } from '../../room/membership/signalling/signalling.ts';
import type { WaitReason } from '../../room/membership/seats/seating.ts';
import { browserDisks } from './disk/browserDisks.ts';
import { StoredRoomMemory } from './disk/roomMemoryStore.ts';
import { BroadcastSignalling } from './net/broadcastSignalling.ts';
import { hasLocks, lockSeat, lockTab, watchTab } from './net/browserLocks.ts';
import { createRoomTransports } from './net/peerLinks.ts';
import { ServerWorker } from './serverWorker.ts';
import { type TabParts, TabServer } from './tabServer.ts';
import { CryptoRandom } from './worker/workerWorld.ts';

/** Why a tab could not become a server, and what to do about it. The message is shown to users. */
export class JoinError extends Error {
  override readonly name = 'JoinError';
  /** The link is good, but the room has no seat for it. */
  readonly isFull: boolean;

  constructor(message: string, isFull = false) {
    super(message);
    this.isFull = isFull;
  }
}

/** Opens one item of the tab's `sessionStorage`. */
type SidStorage = (key: string) => { read(): string | null; write(text: string | null): void };

export interface JoinOptions {
  /** The page's URL without its fragment. Invite links are built from it. */
  readonly pageUrl: string;
  /** The room server's signalling URL. If it is null, only tabs of this browser can join. */
  readonly signallingUrl: string | null;
  readonly makeWorker: () => Worker;
  readonly loadCode: TabParts['loadCode'];
  /**
   * Where the tab keeps its sid across reloads. Null for a server in a frame, which shares `sessionStorage` with the
   * tab's own server.
   */
  readonly sidStorage: SidStorage | null;
  readonly deviceStore: TabParts['deviceStore'];
  /** This tab has just created the link. */
  readonly isNewRoom?: boolean;
  /** The page was reloaded, and not opened with a link. */
  readonly isReload?: boolean;
  /** Called repeatedly while the tab waits for a seat. `serverProblem` says why the room server is unusable. */
  readonly waiting?: (reason: WaitReason, serverProblem: string | null) => void;
}

/** @throws JoinError */
export async function joinRoom(link: RoomLink, options: JoinOptions): Promise<TabServer> {
  const worker = new ServerWorker(options.makeWorker());
  let server: TabServer | null = null;
  let opened: RoomSession | null = null;
  const leave = () => {
    opened?.leave();
    worker.terminate();
    // The browser may restore this page from the back-forward cache. It is not a server until it rejoins.
    server?.member.serverStopped('This page was left.');
  };
  try {
    const test =
      globalThis.tabkeeperTestProcess === undefined
        ? null
        : await (await import('./testPage.ts')).TabTest.join(link, worker);
    const joining: JoiningMember = await openMember(link, options.signallingUrl, worker, {
      event: (event) => joining.record(event),
      ownsDisk: () => server?.directory.isOurs() ?? Promise.resolve(false),
      unseated: () => startOver(link, options.sidStorage),
      waiting: (reason) => options.waiting?.(reason, session.serverProblem),
    });
    const { session } = joining;
    opened = session;
    whenPageGoes(leave);
    whenNetworkChanges(globalThis, navigator, () => session.networkChanged());
    whenPageIsShown(document, () => session.pageShown());
    // The page's timers run in the Worker, so without it the claim would never time out.
    const seat = await Promise.race([
      takeSeat(joining, link, options, test?.wantsNewObserver),
      worker.broken.then(refuse),
    ]);
    // A busy browser kills a page that does not handle "pagehide" within half a second, so warn the others early.
    globalThis.addEventListener('beforeunload', () => session.aboutToLeave());
    if (test !== null) await test.seated(seat.sid);
    const { pageUrl, loadCode, deviceStore } = options;
    server = new TabServer(link, { pageUrl, loadCode, deviceStore, seat, joining, worker });
    test?.started(server);
    session.reportEarlierProblems();
    return server;
  } catch (error) {
    leave();
    if (!(error instanceof DOMException)) throw error;
    throw new JoinError(explainStorageError(error).message);
  }
}

/** `serverUrl` is null if there is no room server. */
async function openMember(
  link: RoomLink,
  serverUrl: string | null,
  worker: ServerWorker,
  handler: JoinHandler,
): Promise<JoiningMember> {
  const { room } = link;
  const { clock } = worker;
  const random = new CryptoRandom();
  const sealer = new Sealer(room, link.key, random);
  const { relayName } = sealer;
  const tab = newId(random);
  const [memory] = await Promise.all([
    StoredRoomMemory.open(room, link.servers, relayName),
    // Must precede the first announcement: a tab that watches this lock and finds it free assumes a crash.
    lockTab(room, tab),
  ]);
  const world = {
    clock,
    random,
    memory,
    device: detectOwnDevice(),
    ...createRoomTransports(serverUrl, relayName, link.key, clock, random),
    locks: {
      areReal: hasLocks(),
      seat: (sid: number, shouldWait: boolean) => lockSeat(room, sid, shouldWait),
      watch: (other: string, gone: () => void) => watchTab(room, other, gone),
    },
    disks: browserDisks(room),
    nearby: (received: (sealed: Uint8Array) => void) =>
      new BroadcastSignalling(relayName, tab, received),
  };
  return new JoiningMember(tab, link, sealer, world, worker, handler);
}

/** @throws JoinError */
async function takeSeat(
  joining: JoiningMember,
  link: RoomLink,
  { sidStorage, isNewRoom, isReload }: JoinOptions,
  wantsNewObserver = false,
): Promise<ClaimedSeat> {
  const { knownServers, knowsAnotherKey } = joining.session;
  if (knownServers !== link.servers || knowsAnotherKey) {
    return refuse(linkMismatchText(knownServers, link.servers));
  }
  // A reload gains a vote if another tab has stored one meanwhile, but keeps its seat.
  const ownSid = readLastSid(link, sidStorage);
  const watchingSid = isReload === true ? readLastSid({ ...link, secret: null }, sidStorage) : null;
  const lastSid = ownSid ?? watchingSid;
  const result = await joining.claimSeat(lastSid, isNewRoom, wantsNewObserver);
  if (result.kind === 'refused') throw new JoinError(result.reason, result.isFull);
  if (ownSid !== null || result.seat.sid !== watchingSid)
    preferSeat(link, result.seat.sid, sidStorage);
  return result.seat;
}

/** Makes this tab try that seat first whenever it joins the room. */
export function preferSeat(link: RoomLink, sid: number, sidStorage: SidStorage | null): void {
  sidStorage?.(lastSidKey(link)).write(String(sid));
}

/** Call when a tab opens a link, so that a reload before it is seated does not return to the seat from which it watched. */
export function forgetWatchingSeat(link: RoomLink, sidStorage: SidStorage): void {
  if (getRoomRight(link) !== 'watch') sidStorage(lastSidKey({ ...link, secret: null })).write(null);
}

function refuse(reason: string): never {
  throw new JoinError(reason);
}

function readLastSid(link: RoomLink, sidStorage: SidStorage | null): number | null {
  const last = Number(sidStorage?.(lastSidKey(link)).read());
  return Number.isSafeInteger(last) && last > 0 ? last : null;
}

/**
 * The `sessionStorage` key that keeps the tab's sid across reloads. A duplicated tab inherits the value, but finds the
 * sid taken. Watching has its own key, so that a link that can vote does not return to an observer's seat.
 */
function lastSidKey(link: RoomLink): string {
  const { room } = link;
  return getRoomRight(link) === 'watch' ? `tabkeeper/${room}/watchingSid` : `tabkeeper/${room}/sid`;
}

function startOver(link: RoomLink, sidStorage: SidStorage | null): void {
  for (const secret of [link.secret, null])
    sidStorage?.(lastSidKey({ ...link, secret })).write(null);
  location.reload();
}

function whenPageGoes(leave: () => void): void {
  globalThis.addEventListener('pagehide', leave, { once: true });
  globalThis.addEventListener('pageshow', (event) => {
    // Restored from the back-forward cache. It already left the room, so it joins again.
    if (event.persisted) location.reload();
  });
}
