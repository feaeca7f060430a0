/** Draws changes of the room at once, except those of zxids. These change with every write and are not urgent. */

import { frameBudget } from './frameBudget.ts';

/**
 * Returns a function that draws at the next beat if `shown` and `current` differ in zxids alone, and otherwise at once.
 */
export function pacedDrawing(
  shown: () => unknown,
  current: () => unknown,
  draw: () => void,
): () => void {
  return () => {
    if (withoutZxids(shown()) === withoutZxids(current())) frameBudget.draw(draw);
    else draw();
  };
}

const withoutZxids = (state: unknown): string =>
  JSON.stringify(state, (key, value: unknown) =>
    key === 'zxid' || key === 'loggedZxid'
      ? undefined
      : typeof value === 'bigint'
        ? String(value)
        : value,
  );
