/**
 * Joins a room: opens signalling, claims a seat and starts the server in its Worker. Leaves the room when the page
 * closes.
 */

import type { ClaimedSeat } from '../../room/membership/seats/claimSeat.ts';
import { type RoomLink } from '../../room/membership/invites/roomLink.ts';
import { type JoinHandler, JoiningMember } from '../../room/member/joiningMember.ts';
import { linkMismatchText } from '../../room/membership/seats/refusals.ts';
import { explainStorageError } from './disk/storageErrors.ts';
import type { RoomSession } from '../../room/session/roomSession.ts';
import { browserDisks } from './disk/browserDisks.ts';
import { StoredRoomMemory } from './disk/roomMemoryStore.ts';
import { ServerWorker } from './serverWorker.ts';
import { type TabParts, TabServer } from './tabServer.ts';
import { JoinError, type SessionOptions, createTabWorld, followPage } from './tabSession.ts';

/** Opens one item of the tab's `sessionStorage`. */
type SidStorage = (key: string) => { read(): string | null; write(text: string | null): void };

export interface JoinOptions extends SessionOptions {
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
    followPage(session, leave);
    // The page's timers run in the Worker, so without it the claim would never time out.
    const seat = await Promise.race([
      takeSeat(joining, link, options, test?.wantsNewObserver),
      worker.broken.then(refuse),
    ]);

    if (test !== null) await test.seated(seat.sid);
    const { pageUrl, loadCode, deviceStore } = options;
    server = new TabServer({ pageUrl, loadCode, deviceStore, seat, joining, worker });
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
  const { tab, sealer, world, locked } = createTabWorld(link, serverUrl, worker.clock);
  const [memory] = await Promise.all([
    StoredRoomMemory.open(room, link.servers, sealer.relayName),
    locked,
  ]);
  return new JoiningMember(
    tab,
    link,
    sealer,
    { ...world, memory, disks: browserDisks(room) },
    worker,
    handler,
  );
}

/** @throws JoinError */
async function takeSeat(
  joining: JoiningMember,
  link: RoomLink,
  { sidStorage, isNewRoom }: JoinOptions,
  wantsNewObserver = false,
): Promise<ClaimedSeat> {
  const { knownServers, knowsAnotherKey } = joining.session;
  if (knownServers !== link.servers || knowsAnotherKey) {
    return refuse(linkMismatchText(knownServers, link.servers));
  }
  const lastSid = readLastSid(link, sidStorage);
  const result = await joining.claimSeat(lastSid, isNewRoom, wantsNewObserver);
  if (result.kind === 'refused') throw new JoinError(result.reason, result.isFull);

  preferSeat(link, result.seat.sid, sidStorage);
  return result.seat;
}

/** Makes this tab try that seat first whenever it joins the room. */
export function preferSeat(link: RoomLink, sid: number, sidStorage: SidStorage | null): void {
  sidStorage?.(lastSidKey(link)).write(String(sid));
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
 * sid taken.
 */
const lastSidKey = ({ room }: RoomLink): string => `tabkeeper/${room}/sid`;

function startOver(link: RoomLink, sidStorage: SidStorage | null): void {
  sidStorage?.(lastSidKey(link)).write(null);
  location.reload();
}
