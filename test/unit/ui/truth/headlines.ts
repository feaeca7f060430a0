/** Records the headlines of a page, and checks that a viewer could follow them. */

import { findLandmarks } from '../../../../src/events/narration/sentences/landmarks.ts';
import type { SimPage } from './simPage.ts';
import { WatchedRoom } from './watchedRoom.ts';

/** A page draws at most once in this time. */
const FRAME_MS = 16;

/** Server 3 is a guest's, and `/hello` is committed. */
export async function openRoom({
  isSlow = true,
  servers = 3,
  frameMs = 0,
}: { isSlow?: boolean; servers?: 3 | 5 | 7; frameMs?: number } = {}) {
  const room = new WatchedRoom(1, servers);
  // The number of changes grows with the cube of the room's size.
  room.frameMs = servers > 3 ? FRAME_MS : frameMs;
  for (let sid = 1; sid <= servers; sid++) await room.open(sid, { isGuest: sid === 3 });
  await room.write(1, 'hello');
  void room.page(1).tab.seated.control.setSlowMotion(isSlow);
  await room.room.run(1_000);
  return room;
}

export const untruthsOf = (room: WatchedRoom) => [...room.frames.untruths.values()];

/** Returns a function that lists the headlines from now on. The last one is the outcome. */
export function recordHeadlines(page: SimPage) {
  const seen = [{ text: page.screen.headline, atMs: 0 }];
  page.listeners.add(({ headline: text }) => {
    if (text !== seen.at(-1)?.text) seen.push({ text, atMs: page.tab.clock.now() });
  });
  return () => {
    const drawn = seen
      .filter(({ atMs }, at) => (seen[at + 1]?.atMs ?? Infinity) - atMs >= FRAME_MS)
      .filter(({ text }, at, all) => at > 0 && text !== all[at - 1]?.text);
    const steps = drawn
      .slice(0, -1)
      .map(({ text, atMs }, at) => ({ text, durationMs: (drawn[at + 1]?.atMs ?? NaN) - atMs }));
    const wordCount = steps.flatMap(({ text }) => text.split(' ')).length;
    const all = seen.slice(1).map(({ text }) => text);
    return {
      texts: steps.map(({ text }) => text),
      outcome: drawn.at(-1)?.text,
      shortestMs: Math.min(...steps.map(({ durationMs }) => durationMs)),
      wordsPerSecond:
        (1_000 * wordCount) / steps.reduce((sum, { durationMs }) => sum + durationMs, 0),
      /** However briefly. */
      returned: steps.filter(({ text }) => all.indexOf(text) !== all.lastIndexOf(text)),
    };
  };
}

/** Returns a function that lists what the pages have blamed on a silence from now on: advice, red, or a mark on the timeline. */
export function recordAlarms(room: WatchedRoom) {
  const alarms = new Set<string>();
  const listMarks = () =>
    [...room.pages].flatMap(([sid, { timeline }]) =>
      findLandmarks(timeline.explained, sid)
        .filter(({ label }) => label.startsWith('No contact'))
        .map(({ label, atMs }) => `tab ${sid}: ${label} at ${Math.round(atMs / 1_000)} s`),
    );
  const earlier = listMarks();
  const listener = ({ caption, headline, snapshot, cards }: SimPage['screen']) => {
    const isLost = snapshot.servers.some(({ condition }) =>
      ['unreachable', 'unknown'].includes(condition),
    );
    const isAdvice = ['noQuorum', 'offline', 'blocked'].includes(caption.topic);
    if (isLost || isAdvice || caption.tone === 'danger' || cards.some(({ timeout }) => timeout))
      alarms.add(headline);
  };
  for (const page of room.pages.values()) page.listeners.add(listener);
  return () => {
    for (const page of room.pages.values()) page.listeners.delete(listener);
    return [...alarms, ...listMarks().filter((mark) => !earlier.includes(mark))];
  };
}
