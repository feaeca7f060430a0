/** On which side of a line through the ring each server is. Pure. */

import type { Point } from './ringLayout.ts';

export interface Sides {
  readonly left: readonly number[];
  readonly right: readonly number[];
}

/** The line has no ends: a short stroke parts the whole ring. */
export function cutSides(
  from: Point,
  to: Point,
  servers: readonly (Point & { readonly sid: number })[],
): Sides {
  const isLeft = ({ x, y }: Point): boolean =>
    (to.x - from.x) * (y - from.y) < (to.y - from.y) * (x - from.x);
  return {
    left: servers.filter(isLeft).map(({ sid }) => sid),
    right: servers.filter((server) => !isLeft(server)).map(({ sid }) => sid),
  };
}
