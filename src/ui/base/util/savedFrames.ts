/** Remembers which further servers of a room this tab runs in frames. */

export type FrameState = 'starting' | 'running' | 'closed';

/** Holds `1`, the format's version, followed by `<sid>:open` or `<sid>:closed` for each frame. */
export const framesKey = (room: string): string => `tabkeeper/${room}/frames`;

/** Sets the frames that this tab restores when it next opens the room. */
export function saveFrames(
  room: string,
  states: Readonly<Record<number, FrameState | null>>,
): void {
  const entries = Object.entries(states).flatMap(([id, current]) =>
    current === null ? [] : [`${id}:${current === 'closed' ? 'closed' : 'open'}`],
  );
  sessionStorage.setItem(framesKey(room), ['1', ...entries].join(' '));
}
