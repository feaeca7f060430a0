/**
 * The positions of the servers on the ring, of their labels, and of the lines between servers. Labels are outside the
 * ring, so that no line crosses one. Pure.
 */

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** A rectangle around its middle. */
export interface Box extends Point, Size {}

/**
 * A server's position: the middle of its disc, the upper left corner of its label, and the label's side of the disc.
 */
export interface Spot extends Point {
  readonly words: Point;
  readonly side: Side;
}

export type Side = 'left' | 'right' | 'above' | 'below';

/** Distance between a disc and its label, and between a label and a line, as a part of the disc's radius. */
const GAP = 0.2;
/**
 * Preferred distance between the middles of two discs, in radii. Leaves as much space for messages as a disc is wide.
 */
const WIDE_DISTANCE = 4;
/** The smallest distance, used when the discs would otherwise become too small. */
const MIN_DISTANCE = 2.6;
/** Smallest disc for which the preferred distance is tried, as a part of the largest. */
const MIN_WIDE_SCALE = 0.55;
/** The number of widths and of heights that are tried for the ring. */
const STEP_COUNT = 12;
/** The sizes of discs that are tried, as parts of the largest. */
const DISC_SCALES = [1, 0.85, 0.7, 0.55, 0.4, 0.3];
const MIN_DISC_SCALE = 0.2;
/** The number of parts in which the ring's circumference is measured. */
const ARC_PART_COUNT = 60;
const ARC_PART_ANGLE = (2 * Math.PI) / ARC_PART_COUNT;
/** The squares of the sine and cosine in the middle of each part. A layout needs them for a thousand rings. */
const ARC_PARTS = Array.from({ length: ARC_PART_COUNT }, (_, part) => {
  const sine = Math.sin((part + 0.5) * ARC_PART_ANGLE);
  return { x: 1 - sine * sine, y: sine * sine };
});
/** Largest ratio between the ring's width and height. */
const MAX_ASPECT = 2.4;

export interface Ring {
  readonly spots: readonly Spot[];
  /** The radius of a disc. */
  readonly radius: number;
}

/**
 * The largest ring of `count` discs in the area with space for all labels; null if there is none. `words` is the size
 * of a label; `largest` and `smallest` are radii of a disc.
 */
export function ringLayout(
  count: number,
  area: Size,
  words: Size,
  largest: number,
  smallest = MIN_DISC_SCALE * largest,
): Ring | null {
  const radii = DISC_SCALES.map((scale) => scale * largest).filter((radius) => radius > smallest);
  const roomy = radii.filter((radius) => radius >= MIN_WIDE_SCALE * largest);
  for (const [distance, tried] of [
    [WIDE_DISTANCE, roomy],
    [MIN_DISTANCE, [...radii, smallest]],
  ] as const) {
    for (const radius of tried) {
      const spots = largestRing(count, area, words, radius, distance);
      if (spots !== null) return { spots, radius };
    }
  }
  return null;
}

function largestRing(
  count: number,
  area: Size,
  words: Size,
  radius: number,
  distance: number,
): readonly Spot[] | null {
  for (const size of ringSizes({ x: area.width / 2 - radius, y: area.height / 2 - radius })) {
    const points = ringPoints(count, size);
    if (!areApart(points, distance * radius)) continue;
    for (const first of ['beside', 'beyond'] as const) {
      const spots = placed(points, words, radius, first);
      const whole = spots === null ? null : centred(spots, words, radius, area);
      if (whole !== null) return whole;
    }
  }
  return null;
}

/** The radii to try, the largest rings first. */
function ringSizes(most: Point): readonly Point[] {
  const steps = Array.from({ length: STEP_COUNT + 1 }, (_, step) => step / STEP_COUNT);
  return steps
    .flatMap((across) => steps.map((down) => ({ x: across * most.x, y: down * most.y })))
    .filter(({ x, y }) => x <= MAX_ASPECT * y && y <= MAX_ASPECT * x)
    .sort((one, other) => other.x * other.y - one.x * one.y);
}

const areApart = (points: readonly Point[], distance: number): boolean =>
  points.every((one, index) =>
    points.slice(index + 1).every(({ x, y }) => Math.hypot(x - one.x, y - one.y) >= distance),
  );

/**
 * The positions of the discs around 0, 0, clockwise from the top. An even number has two at the top, so that none is
 * exactly at the side, where labels need the most space. Always uses the whole height.
 */
function ringPoints(count: number, radius: Point): readonly Point[] {
  if (count === 1) return [{ x: 0, y: 0 }];
  if (count === 2) return [-1, 1].map((x) => ({ x: x * radius.x, y: 0 }));
  const angles = evenAngles(count, radius);
  const heights = angles.map(Math.sin);
  const top = Math.min(...heights);
  const whole = Math.max(...heights) - top;
  return angles.map((angle, index) => ({
    x: radius.x * Math.cos(angle),
    y: radius.y * ((2 * ((heights[index] ?? 0) - top)) / whole - 1),
  }));
}

/** Angles at equal distances along the ellipse. With equal angles the discs would be too close at its narrow ends. */
function evenAngles(count: number, radius: Point): readonly number[] {
  const across = radius.x * radius.x;
  const down = radius.y * radius.y;
  const walked = [0];
  let whole = 0;
  for (const { x, y } of ARC_PARTS) {
    whole += Math.sqrt(across * x + down * y);
    walked.push(whole);
  }
  const first = count % 2 === 0 ? count - 0.5 : 0;
  return Array.from({ length: count }, (_, index) => {
    const wanted = (((first + index) % count) / count) * whole;
    const part = Math.max(
      1,
      walked.findIndex((length) => length >= wanted),
    );
    const before = walked[part - 1] ?? 0;
    const fraction = (wanted - before) / ((walked[part] ?? 0) - before || 1);
    return (part - 1 + fraction) * ARC_PART_ANGLE - Math.PI / 2;
  });
}

/** Places a label for each server. Null if one does not fit. */
function placed(
  points: readonly Point[],
  words: Size,
  radius: number,
  first: 'beside' | 'beyond',
): readonly Spot[] | null {
  // Hundreds of rings are tried, and copies made with `...` take ten times as long.
  const taken = points.map(({ x, y }): Box => ({ x, y, width: 2 * radius, height: 2 * radius }));
  const spots: Spot[] = [];
  for (const point of points) {
    const place = placesAround(point, words, radius, first).find(
      ({ box }) => !taken.some((other) => overlap(box, other)) && !crossed(box, points, radius),
    );
    if (place === undefined) return null;
    taken.push(place.box);
    spots.push({
      x: point.x,
      y: point.y,
      side: place.side,
      words: { x: place.box.x - words.width / 2, y: place.box.y - words.height / 2 },
    });
  }
  return spots;
}

interface Place {
  readonly side: Side;
  readonly box: Box;
}

/**
 * The places to try for a label: beside the disc, and above or below it, each also moved away from the ring's middle.
 */
function placesAround(
  point: Point,
  words: Size,
  radius: number,
  first: 'beside' | 'beyond',
): readonly Place[] {
  const away = radius * (1 + GAP);
  const outward = { x: point.x < -1 ? -1 : 1, y: point.y > 1 ? 1 : -1 };
  const { width, height } = words;
  const beside = [0, 0.35, 0.7, 1].map((slide): Place => {
    const x = point.x + outward.x * (away + width / 2);
    const y = point.y + slide * outward.y * (radius + height / 2);
    return { side: outward.x < 0 ? 'left' : 'right', box: { x, y, width, height } };
  });
  const beyond = [0, 0.35, 0.7, 1].map((slide): Place => {
    const x = point.x + slide * outward.x * (radius + width / 2);
    const y = point.y + outward.y * (away + height / 2);
    return { side: outward.y < 0 ? 'above' : 'below', box: { x, y, width, height } };
  });
  return first === 'beside' ? [...beside, ...beyond] : [...beyond, ...beside];
}

export const overlap = (one: Box, other: Box): boolean =>
  Math.abs(one.x - other.x) < (one.width + other.width) / 2 &&
  Math.abs(one.y - other.y) < (one.height + other.height) / 2;

/** Whether the line between two neighbours comes close to the box. All other lines are inside these. */
function crossed(box: Box, points: readonly Point[], radius: number): boolean {
  const margin = 2 * GAP * radius;
  const wide = { x: box.x, y: box.y, width: box.width + margin, height: box.height + margin };
  return points.some((from, index) =>
    meets(from, points[(index + 1) % points.length] ?? from, wide),
  );
}

/** Whether the line between two points crosses the box. */
export function meets(from: Point, to: Point, box: Box): boolean {
  const x = passes(from.x, to.x, box.x, box.width);
  const y = passes(from.y, to.y, box.y, box.height);
  return Math.max(0, x.enters, y.enters) < Math.min(1, x.leaves, y.leaves);
}

/** The part of a line, from 0 to 1, that is inside a range of one coordinate. */
function passes(
  from: number,
  to: number,
  middle: number,
  size: number,
): { readonly enters: number; readonly leaves: number } {
  if (from === to) {
    const inside = Math.abs(from - middle) < size / 2;
    return inside ? { enters: 0, leaves: 1 } : { enters: 1, leaves: 0 };
  }
  const one = (middle - size / 2 - from) / (to - from);
  const other = (middle + size / 2 - from) / (to - from);
  return { enters: Math.min(one, other), leaves: Math.max(one, other) };
}

/** Moves the ring to the middle of the area. Null if it is too large. */
function centred(
  spots: readonly Spot[],
  words: Size,
  radius: number,
  area: Size,
): readonly Spot[] | null {
  const left = Math.min(...spots.map((spot) => Math.min(spot.x - radius, spot.words.x)));
  const right = Math.max(
    ...spots.map((spot) => Math.max(spot.x + radius, spot.words.x + words.width)),
  );
  const top = Math.min(...spots.map((spot) => Math.min(spot.y - radius, spot.words.y)));
  const bottom = Math.max(
    ...spots.map((spot) => Math.max(spot.y + radius, spot.words.y + words.height)),
  );
  if (right - left > area.width || bottom - top > area.height) return null;
  const by = { x: (area.width - left - right) / 2, y: (area.height - top - bottom) / 2 };
  const move = ({ x, y }: Point): Point => ({ x: x + by.x, y: y + by.y });
  return spots.map((spot) => ({ ...spot, ...move(spot), words: move(spot.words) }));
}

/** A point on the line between two points, which is shortened by `margin` at both ends. */
export function along(from: Point, to: Point, fraction: number, margin: number): Point {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const at = margin + fraction * Math.max(0, length - 2 * margin);
  return {
    x: from.x + ((to.x - from.x) * at) / length,
    y: from.y + ((to.y - from.y) * at) / length,
  };
}

/** An SVG path for a part of a circle, clockwise from the top. */
export function arc(center: Point, radius: number, fraction: number): string {
  if (fraction <= 0) return '';
  const angle = 2 * Math.PI * Math.min(fraction, 0.9999);
  const x = center.x + radius * Math.sin(angle);
  const y = center.y - radius * Math.cos(angle);
  const large = angle > Math.PI ? 1 : 0;
  return `M${center.x} ${center.y - radius}A${radius} ${radius} 0 ${large} 1 ${x} ${y}`;
}
