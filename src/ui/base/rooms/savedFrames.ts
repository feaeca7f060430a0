/** Remembers which further servers of a room this tab runs in frames. */

import { storedText, type StoredValue } from '../util/siteData.ts';

export type FrameState = 'starting' | 'running' | 'closed';

/** Holds `1`, the format's version, followed by `<sid>:open` or `<sid>:closed` for each frame. */
export const storedFrames = (room: string): StoredValue<string> =>
  storedText(`tabkeeper/${room}/frames`, 'sessionStorage');

/** Sets the frames that this tab restores when it next opens the room. */
export function saveFrames(
  room: string,
  states: Readonly<Record<number, FrameState | null>>,
): void {
  const entries = Object.entries(states).flatMap(([id, current]) =>
    current === null ? [] : [`${id}:${current === 'closed' ? 'closed' : 'open'}`],
  );
  storedFrames(room).write(['1', ...entries].join(' '));
}
