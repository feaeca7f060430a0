/** Draws changes of the room at once, except those of zxids. These change with every write and are not urgent. */

import { compareStatus, type KnownStatus } from '../../core/ports/serverStatus.ts';
import { frameBudget } from './frameBudget.ts';

type Servers = readonly Partial<KnownStatus>[];

/**
 * Returns a function that calls `draw` if `shown` and `current` differ. It does so at the next beat if they differ in
 * paced fields alone, the machine is busy or drawing is held, and otherwise at once. The first server is this tab's own, and
 * the end of its serving is always drawn at once.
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
    const hasLostLeader = before[0]?.serving === true && now[0]?.serving === false;
    const mayDraw = !frameBudget.isShort && !frameBudget.isHeld;
    if (hasLostLeader || (changes.includes('urgent') && mayDraw)) draw();
    else if (changes.some((change) => change !== 'same')) frameBudget.draw(draw);
  };
}
