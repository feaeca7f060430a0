/** Routes a line between two cards around the others. Lengths are in rem. Pure. */

import {
  type Box,
  boxAt,
  crosses,
  distance,
  distanceToSegment,
  inflate,
  intersect,
  isInside,
  overlaps,
  type Path,
  pathBetween,
  type Point,
  type Segment,
  type Size,
} from './geometry.ts';

import type { Layout, ServerBox } from './layout.ts';
import { MAX_OBSERVER_CARD_COUNT } from './observerPlaces.ts';

interface Surroundings {
  readonly area: Size;
  /** What the line must not pass behind. */
  readonly obstacles: readonly Box[];
  /** Other lines. The route crosses them only if that saves a detour. */
  readonly lines: readonly Segment[];
}

/** A point on a card's edge. */
interface Port extends Point {
  /** The direction in which that edge faces. */
  readonly normal: Point;
  readonly cost: number;
}

/** A partial route: where it leaves its card, its bends so far, and its cost so far. */
interface Way {
  readonly port: Port;
  readonly bends: readonly Point[];
  readonly cost: number;
}

const MAX_BEND_COUNT = 3;
/**
 * How far a line stays from an obstacle. `near` applies to an obstacle next to one of the line's
 * ends.
 */
const CLEARANCE = { far: 0.3, near: 0.1 };
/** How far from an obstacle's corner a line may bend. */
const BEND_DISTANCES = [0.6, 0.125];
const CROSSING_COST = 3;
/** The sine of the flattest angle at which a line may meet an edge. */
const MIN_SLOPE = 0.2;
const CORNERS = [-1, 1].flatMap((x) => [-1, 1].map((y) => ({ x, y })));

const grow = (box: Box, by: number): Box => inflate(box, { width: 2 * by, height: 2 * by });

/** `x` and `y` run from -1 to 1 across the box. */
const pointOf = (box: Box, { x, y }: Point): Point => ({
  x: box.x + (x * box.width) / 2,
  y: box.y + (y * box.height) / 2,
});

/** Ports near the line between the centres cost least, so that the lines to one card fan out without crossing. */
const listPorts = (box: Box, centres: Segment): readonly Port[] =>
  [-1, 1]
    .flatMap((side) =>
      [0, -0.4, 0.4, -0.8, 0.8].flatMap((along) => [
        { ...pointOf(box, { x: side, y: 0.8 * along }), normal: { x: side, y: 0 } },
        { ...pointOf(box, { x: along, y: side }), normal: { x: 0, y: side } },
      ]),
    )
    .map((port) => ({ ...port, cost: distanceToSegment(port, centres) }));

const faces = (port: Port, next: Point): boolean =>
  (next.x - port.x) * port.normal.x + (next.y - port.y) * port.normal.y >
  MIN_SLOPE * distance(port, next);

/** The line from one card's edge to the other's that has the fewest bends. Null if every route is blocked. */
function routeLine(from: Box, to: Box, { area, obstacles, lines }: Surroundings): Path | null {
  const isNear = (box: Box): boolean => overlaps(box, from, 1) || overlaps(box, to, 1);
  const padded = obstacles.map((box) => grow(box, isNear(box) ? CLEARANCE.near : CLEARANCE.far));
  const direct = pathBetween(from, to);
  if (direct !== null && !padded.some((wall) => crosses(direct, wall))) return direct;

  // A line starts on the edge of each of its two cards, and must not run through them.
  const walls = [...padded, grow(from, -0.01), grow(to, -0.01)];
  /**
   * Returns the cheapest of the ways that can continue to `next`, with the cost of that
   * continuation.
   */
  function extend(
    ways: readonly Way[],
    next: Point,
    canEnter: (last: Point) => boolean,
  ): Way | null {
    let best: Way | null = null;
    for (const way of ways) {
      const last = way.bends.at(-1) ?? way.port;
      const length = way.cost + distance(last, next);
      if (best !== null && length >= best.cost) continue;
      if (!canEnter(last) || (way.bends.length === 0 && !faces(way.port, next))) continue;
      if (walls.some((wall) => crosses([last, next], wall))) continue;
      const cost =
        length + CROSSING_COST * lines.filter((line) => intersect([last, next], line)).length;
      if (best === null || cost < best.cost) best = { ...way, cost };
    }
    return best;
  }

  const ends = listPorts(to, [from, to]);
  let corners = [...obstacles, from, to]
    .flatMap((box) =>
      BEND_DISTANCES.flatMap((by) => CORNERS.map((at) => pointOf(grow(box, by), at))),
    )
    .map((point) => boxAt(point, { width: 0, height: 0 }))
    .filter((point) => isInside(point, area) && !walls.some((wall) => overlaps(point, wall)));
  let ways: readonly Way[] = listPorts(from, [from, to]).map((port) => ({
    port,
    bends: [],
    cost: port.cost,
  }));
  for (let bendCount = 0; bendCount <= MAX_BEND_COUNT; bendCount++) {
    const started = ways;
    const [best] = ends
      .flatMap((end) => {
        const way = extend(started, end, (last) => faces(end, last));
        return way === null ? [] : { ...way, end, cost: way.cost + end.cost };
      })
      .sort((a, b) => a.cost - b.cost);
    if (best !== undefined) return [best.port, ...best.bends, best.end];
    const reached = corners.flatMap((corner) => {
      const way = extend(started, corner, () => true);
      return way === null ? [] : { ...way, bends: [...way.bends, corner] };
    });
    corners = corners.filter((corner) => !reached.some(({ bends }) => bends.includes(corner)));
    ways = reached;
  }
  return null;
}

/**
 * Caches the lines for each layout. Links are chosen again after every write, but the cards rarely
 * move.
 */
const knownLines = new WeakMap<Layout, Map<string, Path | null>>();

/** The line between two servers of a room. Null if every route is blocked. */
export function findLine(from: ServerBox, to: ServerBox, layout: Layout): Path | null {
  const known = knownLines.get(layout) ?? new Map<string, Path | null>();
  knownLines.set(layout, known);
  const key = `${from.sid}-${to.sid}`;
  if (!known.has(key)) known.set(key, routeAroundCards(from, to, layout));
  return known.get(key) ?? null;
}

function routeAroundCards(from: ServerBox, to: ServerBox, layout: Layout): Path | null {
  const { area, corner, servers, viewers } = layout;
  const others = servers.filter((box) => box !== from && box !== to);
  const voters = others.filter(({ place }) => place === undefined);
  const hub = [from, to].find(({ place }) => place === undefined);
  const lines = hub === undefined ? [] : voters.map((voter) => [hub, voter] as const);
  // A line between two voters ignores observers as obstacles, so that it does not move when an
  // observer joins.
  if (from.place === undefined && to.place === undefined)
    return routeLine(from, to, { area, lines, obstacles: voters });
  const cards = [
    ...others.filter(({ shape, place }) => shape !== 'dot' || place === undefined),
    ...(viewers === undefined ? [] : [viewers]),
    ...(corner.width === 0 ? [] : [corner]),
  ];
  const isCrowded = others.length - voters.length >= MAX_OBSERVER_CARD_COUNT;
  const withDots = isCrowded
    ? null
    : routeLine(from, to, { area, lines, obstacles: [...new Set([...cards, ...others])] });
  return withDots ?? routeLine(from, to, { area, lines, obstacles: cards });
}
