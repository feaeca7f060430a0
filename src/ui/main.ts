/**
 * The entry point of `index.html`. Shows a room if the address is a room's link, and otherwise the front page. It is
 * small, and loads only the code for what is shown.
 */

import { describeLinkFlaw } from '../room/membership/linkProblems.ts';
import type { LinkFlaw, VoterCount } from '../room/membership/roomLink.ts';
import './app.css';
import { startPage } from './shell/startPage.ts';

/** Some programs change the `#` of a room's link to `%23` when they pass it on. */
const ENCODED_MARK = /%23(?=room(=|%3D))/i;

/** Matches the link of an audience, whose page is no server. `index.html` repeats this pattern. */
const AUDIENCE = /(&|%26|;)audience\b/;

const loadRoom = () => import('./roomEntry.ts');

const makeWorker = (): Worker =>
  new Worker(new URL('../platform/browser/worker/worker.ts', import.meta.url), { type: 'module' });

/** Starts the server's Worker early. Its code is the largest part of a room, so it loads together with the page's. */
function workerAhead(): () => Worker {
  let ahead: Worker | null = 'Worker' in globalThis ? makeWorker() : null;
  // Nobody listens for this error yet. The second Worker then fails in the same way, and its error is shown.
  if (ahead !== null) ahead.onerror = () => (ahead = null);
  return () => {
    const worker = ahead ?? makeWorker();
    ahead = null;
    return worker;
  };
}

async function showRoom(): Promise<void> {
  const takeWorker = workerAhead();
  const { enterLinkedRoom } = await loadRoom();
  const flaws = enterLinkedRoom(location.href, takeWorker);
  if (flaws.length === 0) return;
  takeWorker().terminate();
  await showFront(flaws);
}

async function showHall(): Promise<void> {
  const { showAudience } = await import('./audience/showAudience.ts');
  const flaws = await showAudience(location.href);
  if (flaws.length > 0) await showFront(flaws);
}

/** `flaws`: those of the link that led here. */
async function showFront(flaws: readonly LinkFlaw[]): Promise<void> {
  const { showFrontPage } = await import('./home/showFrontPage.ts');
  const leave = showFrontPage({
    problems: flaws.map(describeLinkFlaw),
    onwish: () => void loadRoom().catch(() => undefined),
    onopen: async (servers: VoterCount) => {
      const { enterNewRoom, newRoom } = await loadRoom();
      const link = newRoom(servers);
      leave();
      enterNewRoom(link, makeWorker);
    },
  });
}

function show(): Promise<void> {
  // A key in the path would be sent again with each reload. The fragment is never sent.
  if (ENCODED_MARK.test(location.pathname))
    history.replaceState(null, '', location.href.replace(ENCODED_MARK, '#'));
  if (location.hash === '') return showFront([]);
  return AUDIENCE.test(location.hash) ? showHall() : showRoom();
}

startPage(show);
// Pasting another room's link into the address bar changes only the fragment, so the browser does not reload.
window.addEventListener('hashchange', () => location.reload());
