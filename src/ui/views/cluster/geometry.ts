/** Points, boxes and line segments of the cluster view. Lengths are in rem. Pure. */

import { assert } from '../../../core/base/assert.ts';

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** `x` and `y` are the centre. */
export interface Box extends Point, Size {}

export type Segment = readonly [from: Point, to: Point];

/** A line that may have bends. */
export type Path = readonly [Point, ...Point[], Point];

/** Keeps rounding errors from turning boxes that touch into boxes that overlap. */
const EPSILON = 1e-6;

const NO_SIZE: Size = { width: 0, height: 0 };

export const distance = (a: Point, b: Point): number => Math.hypot(b.x - a.x, b.y - a.y);

export const angleOf = ([from, to]: Segment): number => Math.atan2(to.y - from.y, to.x - from.x);

export const splitPath = ([first, ...rest]: Path): readonly Segment[] =>
  rest.map((to, index) => [rest[index - 1] ?? first, to]);

export const measurePath = (path: Path): number =>
  splitPath(path).reduce((sum, part) => sum + distance(...part), 0);

export function reversePath([first, ...rest]: Path): Path {
  const [last = first, ...bends] = rest.toReversed();
  return [last, ...bends, first];
}

/** Each point of the path, with the fraction of its length at which it lies. */
export function listWaypoints(path: Path): readonly (Point & { readonly fraction: number })[] {
  const length = measurePath(path);
  let covered = 0;
  return path.map((point, index) => {
    covered += distance(path[index - 1] ?? point, point);
    const isLast = index === path.length - 1;
    return { x: point.x, y: point.y, fraction: isLast ? 1 : covered / (length || 1) };
  });
}

/** The straight part of the path that contains `fraction` of its length, and the fraction of that part. */
export function findPart(path: Path, fraction: number): readonly [Segment, number] {
  if (path.length === 2) return [[path[0], path[1]], fraction];
  const points = listWaypoints(path);
  const index = points
    .slice(0, -1)
    .findLastIndex((point, at) => at === 0 || point.fraction <= fraction);
  const [from, to] = points.slice(index);
  assert(from !== undefined && to !== undefined, 'a path has two ends');
  return [[from, to], (fraction - from.fraction) / (to.fraction - from.fraction)];
}

export function pointAt(path: Path, fraction: number): Point {
  const [[from, to], within] = findPart(path, fraction);
  return { x: from.x + (to.x - from.x) * within, y: from.y + (to.y - from.y) * within };
}

/** The part of the path between two fractions of its length. */
export const slicePath = (path: Path, start: number, end: number): Path => [
  pointAt(path, start),
  ...listWaypoints(path).filter(({ fraction }) => fraction > start && fraction < end),
  pointAt(path, end),
];

export function distanceToSegment(point: Point, segment: Segment): number {
  const [from, to] = segment;
  const along = (point.x - from.x) * (to.x - from.x) + (point.y - from.y) * (to.y - from.y);
  const fraction = Math.min(1, Math.max(0, along / distance(from, to) ** 2));
  return distance(point, pointAt(segment, fraction));
}

export const boxAt = ({ x, y }: Point, { width, height }: Size): Box => ({ x, y, width, height });

/**
 * Enlarges `box` by a size. A box of that size touches `box` exactly when its centre is inside the
 * result.
 */
export const inflate = (box: Box, { width, height }: Size): Box =>
  boxAt(box, { width: box.width + width, height: box.height + height });

export const overlaps = (a: Box, b: Box, gap = 0): boolean =>
  Math.abs(a.x - b.x) < (a.width + b.width) / 2 + gap - EPSILON &&
  Math.abs(a.y - b.y) < (a.height + b.height) / 2 + gap - EPSILON;

export const isInside = ({ x, y, width, height }: Box, area: Size, margin = 0): boolean =>
  Math.min(x, area.width - x) >= width / 2 + margin - EPSILON &&
  Math.min(y, area.height - y) >= height / 2 + margin - EPSILON;

/** Whether the segment passes through the box. */
export function crosses([from, to]: Segment, box: Box): boolean {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const bounds = {
    x: from.x + dx / 2,
    y: from.y + dy / 2,
    width: Math.abs(dx),
    height: Math.abs(dy),
  };
  const offset = Math.abs(dx * (box.y - from.y) - dy * (box.x - from.x));
  const reach = (Math.abs(dx) * box.height + Math.abs(dy) * box.width) / 2;
  return overlaps(bounds, box) && offset <= reach;
}

/**
 * The path along which something of this size can travel from one box to the other without touching either. Null if
 * they are too close. It runs `aside` to the right of the line between their centres.
 */
export function pathBetween(from: Box, to: Box, size: Size = NO_SIZE, aside = 0): Segment | null {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const angle = angleOf([from, to]);
  const shift = stepAside({ x: 0, y: 0 }, angle, aside);
  const exitOf = (box: Box, way: number): number =>
    Math.min(
      ((box.width + size.width) / 2 - way * Math.sign(dx) * shift.x) / Math.abs(dx),
      ((box.height + size.height) / 2 - way * Math.sign(dy) * shift.y) / Math.abs(dy),
    );
  const [start, end] = [exitOf(from, 1), 1 - exitOf(to, -1)];
  const line: Segment = [stepAside(from, angle, aside), stepAside(to, angle, aside)];
  return start < end ? [pointAt(line, start), pointAt(line, end)] : null;
}

/** Moves a point to the right of the direction `angle`. */
export const stepAside = ({ x, y }: Point, angle: number, aside: number): Point => ({
  x: x - Math.sin(angle) * aside,
  y: y + Math.cos(angle) * aside,
});

export const pairsOf = <Item>(items: readonly Item[]): readonly (readonly [Item, Item])[] =>
  items.flatMap((first, index) => items.slice(index + 1).map((second) => [first, second] as const));

const isLeftOf = ([from, to]: Segment, { x, y }: Point): boolean =>
  (to.x - from.x) * (y - from.y) < (to.y - from.y) * (x - from.x);

export const intersect = (a: Segment, b: Segment): boolean =>
  isLeftOf(a, b[0]) !== isLeftOf(a, b[1]) && isLeftOf(b, a[0]) !== isLeftOf(b, a[1]);

/** Splits the points by the infinite line through the segment, so that a short stroke is enough. */
export function splitByLine<Item extends Point>(
  line: Segment,
  points: readonly Item[],
): readonly [readonly Item[], readonly Item[]] {
  const isLeft = (point: Point): boolean => isLeftOf(line, point);
  return [points.filter(isLeft), points.filter((point) => !isLeft(point))];
}

/** Inline CSS that gives an absolutely positioned element this box. */
export const boxStyle = ({ x, y, width, height }: Box): string =>
  `left:${x - width / 2}rem;top:${y - height / 2}rem;width:${width}rem;height:${height}rem`;
