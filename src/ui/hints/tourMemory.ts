/**
 * Stores the tour's progress in this browser. The tabs of a room share it, since some steps close the current tab. Only
 * the last room's progress is stored.
 */

import { HIDDEN, isTourHidden, TOUR_KEY } from './tourHidden.ts';

const WATCHED_KEY = `${TOUR_KEY}.watched`;

export const hideTour = (): void => localStorage.setItem(TOUR_KEY, HIDDEN);

export function stepsSeen(room: string): readonly string[] {
  const [lastRoom, ...seen] = localStorage.getItem(TOUR_KEY)?.split(' ') ?? [];
  return lastRoom === room ? seen : [];
}

export function rememberSteps(room: string, seen: readonly string[]): void {
  if (!isTourHidden()) localStorage.setItem(TOUR_KEY, [room, ...seen].join(' '));
}

/** The node on which the user has set a watch in any tab of the room. Null after it has fired or the tab has closed. */
export function watchedNode(room: string): string | null {
  const stored = localStorage.getItem(WATCHED_KEY) ?? '';
  return stored.startsWith(`${room} `) ? stored.slice(room.length + 1) : null;
}

export function rememberWatched(room: string, path: string | null): void {
  if (path === null) localStorage.removeItem(WATCHED_KEY);
  else localStorage.setItem(WATCHED_KEY, `${room} ${path}`);
}

/** Calls `listener` after each change by another tab. Returns a function that stops it. */
export function onTourWritten(listener: () => void): () => void {
  const stored = ({ key }: StorageEvent): void => {
    if (key === TOUR_KEY || key === WATCHED_KEY) listener();
  };
  addEventListener('storage', stored);
  return () => removeEventListener('storage', stored);
}
