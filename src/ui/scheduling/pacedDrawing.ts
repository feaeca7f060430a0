/** Draws changes of the room at once, except those of zxids. These change with every write and are not urgent. */

import { compareStatus, type KnownStatus } from '../../core/ports/serverStatus.ts';
import { frameBudget } from './frameBudget.ts';

type Servers = readonly Partial<KnownStatus>[];

/**
 * Returns a function that calls `draw` if `shown` and `current` differ. It does so at the next beat if they differ in
 * paced fields alone or the machine is busy, and otherwise at once.
 */
export function pacedDrawing(
  shown: () => Servers,
  current: () => Servers,
  draw: () => void,
): () => void {
  return () => {
    const [before, now] = [shown(), current()];
    const changes =
      before.length === now.length
        ? now.map((server, index) => compareStatus(before[index] ?? {}, server))
        : ['urgent'];
    if (changes.includes('urgent') && !frameBudget.isShort) draw();
    else if (changes.some((change) => change !== 'same')) frameBudget.draw(draw);
  };
}
