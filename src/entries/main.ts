/**
 * The entry point of `index.html`. Shows a room if the address is a room's link, and otherwise the front page. It is
 * small, and loads only the code for what is shown.
 */

import type { LinkProblem } from '../room/membership/invites/linkProblems.ts';
import type { LinkFlaw, VoterCount } from '../room/membership/invites/roomLink.ts';
import '../ui/app.css';
import { startPage } from '../ui/base/shell/startPage.ts';
import { onStorageDamage } from '../platform/browser/disk/storageHealth.ts';
import { markRoomsDeleted } from '../ui/base/rooms/deletedRooms.ts';
import { isViewerAddress } from '../ui/base/rooms/viewerAddress.ts';
import { watchStorage } from '../ui/base/shell/storageRecovery.ts';
import { NEW_ROOM_HASH } from '../ui/base/util/pageUrl.ts';
import { loadPart } from '../ui/base/util/loadPart.ts';

const DEFAULT_VOTER_COUNT = 3;

/** Some programs change the `#` of a room's link to `%23` when they pass it on. */
const ENCODED_HASH = /%23(?=room(=|%3D))/i;

/** Matches an audience link, whose page runs no server. `index.html` repeats this pattern. */
const AUDIENCE = /(&|%26|;)audience\b/;

const importRoom = () => import('../ui/roomEntry.ts');
const loadRoom = () => loadPart('the room', importRoom);

const makeWorker = (): Worker =>
  new Worker(new URL('../platform/browser/worker/worker.ts', import.meta.url), {
    type: 'module',
    name: 'the ZooKeeper server',
  });

/** Starts the server's Worker early. Its code is the largest part of a room, so it loads together with the page's. */
function startWorkerEarly(): () => Worker {
  let early: Worker | null = 'Worker' in globalThis ? makeWorker() : null;
  // Nobody listens for this error yet. The second Worker then fails in the same way, and its error is shown.
  if (early !== null) early.onerror = () => (early = null);
  return () => {
    const worker = early ?? makeWorker();
    early = null;
    return worker;
  };
}

async function showRoom(target: Element): Promise<void> {
  const isViewer = isViewerAddress(location.href, Object(history.state));
  const takeWorker = isViewer ? makeWorker : startWorkerEarly();
  watchStorage();
  const { enterLinkedRoom, enterNewRoom, newRoom } = await loadRoom();
  if (location.hash === NEW_ROOM_HASH)
    return enterNewRoom(newRoom(DEFAULT_VOTER_COUNT), takeWorker);
  const flaws = await enterLinkedRoom(location.href, takeWorker);
  if (flaws.length === 0) return;
  if (!isViewer) takeWorker().terminate();
  await showHome(target, flaws);
}

async function showAudiencePage(target: Element): Promise<void> {
  const { showAudience } = await loadPart(
    'the audience’s page',
    () => import('../ui/pages/audience/showAudience.ts'),
  );
  const flaws = await showAudience(location.href);
  if (flaws.length > 0) await showHome(target, flaws);
}

/** Most visitors have a valid link or none, so they do not load these messages. */
async function describeFlaws(flaws: readonly LinkFlaw[]): Promise<readonly LinkProblem[]> {
  if (flaws.length === 0) return [];
  const { describeLinkFlaw } = await loadPart(
    'the front page',
    () => import('../room/membership/invites/linkProblems.ts'),
  );
  return flaws.map(describeLinkFlaw);
}

/** `flaws` are those of the invite link that led here. */
async function showHome(target: Element, flaws: readonly LinkFlaw[]): Promise<void> {
  const { showFrontPage } = await loadPart(
    'the front page',
    () => import('./home/showFrontPage.ts'),
  );
  const leave = showFrontPage(target, {
    problems: await describeFlaws(flaws),
    // Only a head start: `onopen` loads the code again and reports a failure.
    onintent: () => void importRoom().catch(() => undefined),
    onopen: async (servers: VoterCount, readOnlyMode: boolean) => {
      const { enterNewRoom, newRoom } = await loadRoom();
      const link = newRoom(servers, readOnlyMode);
      leave();
      watchStorage();
      enterNewRoom(link, makeWorker);
    },
  });
}

onStorageDamage('deleted', markRoomsDeleted);

startPage((target) => {
  // A key in the path would be sent to the host with each reload. The fragment is never sent.
  if (ENCODED_HASH.test(location.pathname))
    history.replaceState(null, '', location.href.replace(ENCODED_HASH, '#'));
  if (location.hash === '') return showHome(target, []);
  return AUDIENCE.test(location.hash) ? showAudiencePage(target) : showRoom(target);
});
// Pasting another room's link into the address bar changes only the fragment, so the browser does not reload.
window.addEventListener('hashchange', () => location.reload());
