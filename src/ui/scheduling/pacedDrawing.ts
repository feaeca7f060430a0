/** Draws changes of the room at once, except those of zxids. These change with every write and are not urgent. */

import { frameBudget } from './frameBudget.ts';

/**
 * Returns a function that calls `draw` if `shown` and `current` differ. It does so at the next beat if they differ in
 * zxids alone or the machine is busy, and otherwise at once.
 */
export function pacedDrawing(
  shown: () => unknown,
  current: () => unknown,
  draw: () => void,
): () => void {
  return () => {
    const [before, now] = [serialize(shown()), serialize(current())];
    if (before === now) return;
    if (frameBudget.isShort || withoutZxids(before) === withoutZxids(now)) frameBudget.draw(draw);
    else draw();
  };
}

const serialize = (state: unknown): string =>
  JSON.stringify(state, (_key, value: unknown) =>
    typeof value === 'bigint' ? String(value) : value,
  );

const withoutZxids = (json: string): string => json.replaceAll(/"(zxid|loggedZxid)":[^,}]*/g, '');
