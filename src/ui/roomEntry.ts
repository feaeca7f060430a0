/** Joins a room and mounts its page. Also installs `window.tabkeeper` and accepts other pages as clients. */

import { mount } from 'svelte';
import { createAutomation } from '../platform/browser/automation.ts';
import { JoinError, joinRoom, preferSeat } from '../platform/browser/joinRoom.ts';
import { findRoomServer } from '../platform/browser/roomServerElsewhere.ts';
import { CryptoRandom } from '../platform/browser/worker/workerWorld.ts';
import { newRoomLink } from '../room/membership/invites/control.ts';
import {
  formatRoomLink,
  formatRoomQuery,
  hasReadOnlyQuery,
  type LinkFlaw,
  parseRoomLink,
  type RoomLink,
  type VoterCount,
} from '../room/membership/invites/roomLink.ts';
import { markStartOnce } from '../room/membership/invites/startOnce.ts';
import App from './App.svelte';
import { demoLauncher } from './panels/demo/demoLauncher.svelte.ts';
import { acceptGuests } from './panels/guests/acceptGuests.ts';
import { type Page, PageState, type RoomWait } from './pageState.svelte.ts';
import { parseSeatLink } from './pages/room/seatLink.ts';
import { isServerFrame, reportToParent } from './pages/room/serverFrames.svelte.ts';
import { markRoomOpen } from './base/util/openRooms.ts';
import { viewsLoader } from './pages/room/viewsLoader.ts';
import { rememberRoom } from './base/util/recentRooms.ts';
import { mayKeepData, tryToKeep } from './base/util/siteData.ts';
import { loadForAction, loadPart } from './base/util/loadPart.ts';

const REQUIRED_FEATURES: readonly (readonly [name: string, isAvailable: () => boolean])[] = [
  ['Web Workers', () => 'Worker' in globalThis],
  ['IndexedDB', () => typeof indexedDB === 'object'],
  ['BroadcastChannel', () => 'BroadcastChannel' in globalThis],
];

/** The history entry's state until a new room is stored. Without it, a reload would wait for a room that never started. */
const CREATING_ROOM = 'creating room';

const STORAGE_BLOCKED =
  'This browser does not let this page store data, which a server needs. Open the page in a tab of its own, and allow site data (cookies) for this address.';

/** Joins the link's room. If the link is invalid, returns its flaws instead. */
export function enterLinkedRoom(href: string, makeWorker: () => Worker): readonly LinkFlaw[] {
  const { url, preferredSid } = parseSeatLink(href);
  if (url !== href) history.replaceState(null, '', url);
  const parsed = parseRoomLink(url);
  if (parsed.kind !== 'room') return parsed.kind === 'bad' ? parsed.flaws : [];
  if (preferredSid !== null && mayKeepData()) preferSeat(parsed.link, preferredSid, sessionStorage);
  if (isServerFrame()) void runInFrame(parsed.link, makeWorker);
  else void runInTab(parsed.link, history.state === CREATING_ROOM, makeWorker);
  return [];
}

/** Generates the link of a new room. Unless a form has chosen its mode, the page's address does. */
export function newRoom(
  servers: VoterCount,
  readOnlyMode = hasReadOnlyQuery(location.href),
): RoomLink {
  return { ...markStartOnce(newRoomLink(servers, new CryptoRandom())), readOnlyMode };
}

export function enterNewRoom(link: RoomLink, makeWorker: () => Worker): void {
  // With the link in the address bar, a reload or a copied address leads to this room.
  history.replaceState(
    CREATING_ROOM,
    '',
    location.pathname + formatRoomQuery(link) + formatRoomLink(link),
  );
  void runInTab(link, true, makeWorker);
}

async function runInTab(
  link: RoomLink,
  isNewRoom: boolean,
  makeWorker: () => Worker,
): Promise<void> {
  const target = document.querySelector('#app');
  if (target === null) throw new Error('The page has no #app element.');
  const state = new PageState(link.servers);
  const joining = join(
    link,
    isNewRoom,
    makeWorker,
    (wait) => (state.page = { kind: 'waiting', ...wait }),
  );
  if (globalThis.tabkeeperTestProcess !== undefined) {
    state.hasViews = (await globalThis.tabkeeperTestProcess(link.room))?.ui !== false;
    globalThis.tabkeeperShowViews = () => (state.hasViews = true);
  }
  mount(App, { target, props: { state } });
  if (state.hasViews) viewsLoader.load();
  const page = await joining;
  state.page = page;
  if (page.kind !== 'room') return;
  if (isNewRoom) history.replaceState(null, '');
  acceptGuests(page.server);
  rememberRoom(page.server.shareUrl, Date.now());
  markRoomOpen(page.server.shareUrl);
}

/** A frame renders nothing. Its parent page shows the server like any other. */
async function runInFrame(link: RoomLink, makeWorker: () => Worker): Promise<void> {
  const page = await join(link, false, makeWorker, () =>
    reportToParent('A majority of the room’s servers must be running first.'),
  );
  reportToParent(page.kind === 'refused' ? page.reason : null);
}

async function join(
  link: RoomLink,
  isNewRoom: boolean,
  makeWorker: () => Worker,
  waiting: (wait: RoomWait) => void,
): Promise<Page> {
  const missingFeatures = REQUIRED_FEATURES.flatMap(([name, has]) => (has() ? [] : [name]));
  if (missingFeatures.length > 0) return { kind: 'unsupported', missingFeatures, isNewRoom };
  if (!mayKeepData()) return { kind: 'refused', reason: STORAGE_BLOCKED };
  const { room } = link;
  // The number is the format's version.
  const devicesKey = `tabkeeper/${room}/devices.1`;
  const signallingUrl = await loadPart('the site’s settings', findRoomServer);
  try {
    const server = await joinRoom(link, {
      pageUrl: location.origin + location.pathname,
      signallingUrl,
      makeWorker,
      loadCode: loadForAction,
      isNewRoom,
      waiting: (reason, serverProblem) => waiting({ reason, signallingUrl, serverProblem }),
      sidStorage: isServerFrame() ? null : sessionStorage,
      deviceStore: {
        read: () => localStorage.getItem(devicesKey),
        write: (text) => void tryToKeep(devicesKey, text),
      },
    });
    globalThis.tabkeeper = createAutomation(server, server.clients, globalThis.tabkeeperFilmData);
    demoLauncher.watch(server);
    return {
      kind: 'room',
      server,
      signallingUrl,
      isNewRoom,
      isFirstVisit: !isNewRoom && !server.knewRoom,
    };
  } catch (error) {
    if (error instanceof JoinError)
      return { kind: 'refused', reason: error.message, isFull: error.isFull };
    reportError(error);
    return { kind: 'refused', reason: `This is a bug in Tabkeeper: ${String(error)}` };
  }
}
