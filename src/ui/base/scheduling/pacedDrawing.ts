/** Draws changes of the room at once, except those of zxids. These change with every write and are not urgent. */

import { compareStatus, type KnownStatus } from '../../../core/ports/serverStatus.ts';
import { frameBudget } from './frameBudget.ts';

type Servers = readonly Partial<KnownStatus>[];

/**
 * Returns a function that calls `draw` if `shown` and `current` differ. It does so at the next beat if they differ in
 * paced fields alone, the machine is busy or drawing is held, and otherwise at once. The first server is this tab's own.
 * When it stops serving or starts to look for a leader, `drawLoss` is always called at once.
 */
export function pacedDrawing(
  shown: () => Servers,
  current: () => Servers,
  draw: () => void,
  drawLoss: () => void,
): () => void {
  return () => {
    const [before, now] = [shown(), current()];
    const changes =
      before.length === now.length
        ? now.map((server, index) => compareStatus(before[index] ?? {}, server))
        : ['urgent'];
    if (changes.includes('urgent') && !frameBudget.isShort && !frameBudget.isHeld) return draw();
    if (isLoss(before[0] ?? {}, now[0] ?? {})) drawLoss();
    if (changes.some((change) => change !== 'same')) frameBudget.draw(draw);
  };
}

/** A server can report that it no longer serves just before it reports that it is looking. */
const isLoss = (before: Partial<KnownStatus>, now: Partial<KnownStatus>): boolean =>
  (before.serving === true && now.serving === false) ||
  (before.state !== 'LOOKING' && now.state === 'LOOKING');
