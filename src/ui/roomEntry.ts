/** Joins a room and shows it. Also provides `window.tabkeeper` and lets other pages connect. */

import { mount } from 'svelte';
import { createAutomation } from '../platform/browser/automation.ts';
import { JoinError, joinRoom } from '../platform/browser/joinRoom.ts';
import { findRoomServer } from '../platform/browser/roomServerElsewhere.ts';
import { CryptoRandom } from '../platform/browser/worker/workerWorld.ts';
import { newRoomLink } from '../room/membership/control.ts';
import {
  formatRoomLink,
  type LinkFlaw,
  parseRoomLink,
  type RoomLink,
  type VoterCount,
} from '../room/membership/roomLink.ts';
import App from './App.svelte';
import { openDoor } from './guests/openDoor.ts';
import { mayKeepData } from './util/siteData.ts';
import { pageState } from './pageState.svelte.ts';
import { missingFeatures } from './support.ts';

/** Enters the room of a link. If the link is wrong, returns its flaws instead. */
export function enterLinkedRoom(href: string, makeWorker: () => Worker): readonly LinkFlaw[] {
  const parsed = parseRoomLink(href);
  if (parsed.kind !== 'room') return parsed.kind === 'bad' ? parsed.flaws : [];
  show(parsed.link, false, makeWorker);
  return [];
}

/** The link of a new room. */
export function newRoom(servers: VoterCount): RoomLink {
  return newRoomLink(servers, new CryptoRandom());
}

export function enterNewRoom(link: RoomLink, makeWorker: () => Worker): void {
  // With the link in the address bar, a reload or a copied address leads to this room.
  history.replaceState(null, '', formatRoomLink(link));
  show(link, true, makeWorker);
}

function show(link: RoomLink, isNewRoom: boolean, makeWorker: () => Worker): void {
  const target = document.querySelector('#app');
  if (target === null) throw new Error('the page has lost its #app');
  pageState.page = { kind: 'joining', voterCount: link.servers };
  const missing = missingFeatures();
  if (missing.length > 0) pageState.page = { kind: 'unsupported', missing };
  else if (!mayKeepData()) pageState.page = { kind: 'keepsNoData' };
  else void enter(link, isNewRoom, makeWorker);
  mount(App, { target, props: { state: pageState } });
}

async function enter(link: RoomLink, isNewRoom: boolean, makeWorker: () => Worker): Promise<void> {
  const signallingUrl = await findRoomServer();
  try {
    const server = await joinRoom(link, {
      pageUrl: location.origin + location.pathname,
      signallingUrl,
      makeWorker,
    });
    globalThis.tabkeeper = createAutomation(server, server.clients, globalThis.tabkeeperFilmData);
    openDoor(server);
    pageState.page = {
      kind: 'room',
      server,
      signallingUrl,
      isFirstVisit: !isNewRoom && !server.knewRoom,
    };
  } catch (error) {
    // Our own bugs also go to the browser's console.
    if (!(error instanceof JoinError)) reportError(error);
    pageState.page = { kind: 'refused', reason: reasonOf(error) };
  }
}

const reasonOf = (error: unknown): string =>
  error instanceof JoinError ? error.message : `This is a fault of Tabkeeper: ${String(error)}`;
