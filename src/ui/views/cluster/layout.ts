/**
 * Places the servers on a polygon, in the largest shape that fits. Observers move to rows below it when there are too
 * many. Lengths are in rem. Pure.
 */

import { type ClientLayout, type ClientSlot, placeClients } from './clientLayout.ts';
import {
  type Box,
  boxAt,
  crosses,
  inflate,
  isInside,
  overlaps,
  pairsOf,
  type Point,
  type Size,
} from './geometry.ts';

/** A `card` shows everything, a `tile` the same in less space, a `chip` a name and one line, and a `dot` only an icon and the id. */
export type Shape = 'card' | 'tile' | 'chip' | 'dot';

export interface ServerBox extends Box {
  readonly sid: number;
  readonly shape: Shape;
  /** False for the observers in the rows below the polygon, and for those of a room. */
  readonly isOnPolygon: boolean;
  /** Set for a room's observer, which is in the free space around the voters. */
  readonly place?: PlaceId;
}

/**
 * Identifies an observer's place by corner and rank instead of coordinates, so that it survives a
 * change of the voters or of the window's size.
 */
export interface PlaceId {
  readonly shape: Shape;
  /** One of the area's four corners. */
  readonly corner: number;
  /** The place's index within its corner, counted from the outside. */
  readonly rank: number;
}

export interface LayoutInput {
  readonly area: Size;
  readonly voters: readonly number[];
  readonly observers: readonly number[];
  /** The number of state lines on a card. */
  readonly lineCount: number;
  /** Leaves room for a ballot box on each card, if that fits. */
  readonly wantsBallots?: boolean;
  readonly clients: readonly ClientSlot[];
  /** The size of what the page shows in the top left corner. */
  readonly corner: Size;
  /** Turns a polygon of four or six so that one vertex is on top, which leaves the area's corners free. */
  readonly hasFreeCorners?: boolean;
}

interface ServerLayout {
  /** The factor by which the drawing is enlarged. All other values are unscaled. */
  readonly scale: number;
  readonly area: Size;
  readonly corner: Box;
  readonly servers: readonly ServerBox[];
  /** Whether there is room for ballot boxes. `layOut` then includes `BALLOTS_HEIGHT` in every card. */
  readonly hasBallots: boolean;
}

export interface Layout extends ServerLayout {
  readonly clients: ClientLayout;
  /** The count of a room's viewers, if there are any. */
  readonly viewers?: Box | undefined;
}

interface Plan {
  readonly shape: Shape;
  /** The shape of the observers in their rows, or null to put them on the polygon. */
  readonly rowShape: Shape | null;
  readonly scales: readonly number[];
  readonly hasBallots?: boolean;
}

export const MAX_CARD_COUNT = 5;
const MAX_POLYGON_COUNT = 9;
const MAX_ROW_CHIP_COUNT = 8;
/** The minimum distance between two servers on the polygon. */
const GAPS: Readonly<Record<Shape, number>> = { card: 1, tile: 0.5, chip: 0.5, dot: 0.25 };
/**
 * When there are few cards, they are at least this far apart in one direction, which leaves room
 * for a message.
 */
const LINK_GAP: Size = { width: 6, height: 3 };
/** In a narrower area, cards would leave no room for messages. */
const MIN_CARD_AREA_WIDTH = 32;
export const BALLOTS_HEIGHT = 2.25;
const ROW_GAP = 0.25;
const MIN_MARGIN = 0.5;
/** Larger areas than this enlarge the drawing, up to `MAX_SCALE`. */
const NATURAL_AREA: Size = { width: 56, height: 30 };
const MAX_SCALE = 1.3;
/**
 * A room's three cards grow sooner and further, because an audience reads them from the back. They
 * need little height, so a projector's wide and low area has space for that.
 */
const ROOM_GROWTH = { voterCount: 3, area: { width: 52, height: 14.5 }, maxScale: 1.6 } as const;
const SCALE_STEP = 0.1;
/** For areas in which not even dots fit at their natural size. */
const EMERGENCY_SCALES = [0.9, 0.8, 0.7, 0.6, 0.5, 0.4];

export const isCardShaped = ({ shape }: ServerBox): boolean => shape === 'card' || shape === 'tile';

/** Whether the box is narrower than usual for its shape, to fit a phone. A slim box has no icon. */
export const isSlim = ({ shape, width }: ServerBox): boolean => width < sizeOf(shape, 1).width;

/**
 * Whether both ends of a message are drawn. Spectators are not drawn, and their messages must not
 * crowd out the others.
 */
export const isBetween = (
  { from, to }: { readonly from: number; readonly to: number },
  servers: readonly ServerBox[],
): boolean => [from, to].every((end) => servers.some(({ sid }) => sid === end));

export function sizeOf(shape: Shape, lineCount: number): Size {
  if (shape === 'card') return { width: 11.5, height: 5.125 + 1.125 * lineCount };
  if (shape === 'tile') return { width: 9.75, height: 3.25 + lineCount };
  return shape === 'chip' ? { width: 8.25, height: 2.875 } : { width: 2.625, height: 1.5 };
}

/** The least space that a polygon leaves above and below itself. */
const findVerticalMargin = (height: number): number => MIN_MARGIN + 0.1 * Math.max(0, height - 17);

/** The height at the bottom of an area that no polygon uses, whatever its scale. */
export const findSpareHeight = (height: number): number =>
  findVerticalMargin(Math.min(height, NATURAL_AREA.height)) - 0.3;

export function layOut(input: LayoutInput): Layout {
  let fallback: Layout | null = null;
  for (const plan of plansFor(input)) {
    // Cards may shrink to make space for clients, but not down to dots. They shrink to chips, which
    // lose a state line, only if that lets more clients fit.
    if (fallback !== null && plan.shape === 'dot') break;
    const servers = firstFit(input, plan);
    if (servers === null) continue;
    const layout = { ...servers, clients: placeClients(input.clients, servers) };
    const placedCount = layout.clients.boxes.size;
    const hasMore: boolean = fallback === null || placedCount > fallback.clients.boxes.size;
    const isEqual = plan.shape !== 'chip' && placedCount === fallback?.clients.boxes.size;
    if (layout.clients.isComplete && (hasMore || isEqual)) return layout;
    if (hasMore) fallback = layout;
  }
  if (fallback !== null) return fallback;
  // The area is collapsed or not measured yet. Screen readers and tests still need the servers.
  const { width, height } = input.area;
  return layOut({ ...input, area: { width: 2 * width + 20, height: 2 * height + 15 } });
}

/** The scales to try for a room's cards before the usual ones, largest first. */
function listRoomScales({ area, voters, hasFreeCorners }: LayoutInput): readonly number[] {
  const { voterCount, area: natural, maxScale } = ROOM_GROWTH;
  if (hasFreeCorners !== true || voters.length > voterCount) return [];
  const growth = Math.min(area.width / natural.width, area.height / natural.height, maxScale);
  const length = Math.ceil((growth - 1) / SCALE_STEP);
  return Array.from({ length }, (_, index) => growth - index * SCALE_STEP);
}

function plansFor(input: LayoutInput): readonly Plan[] {
  const { area, voters, observers, corner, wantsBallots } = input;
  // Do not use full cards below a banner. They would only just fit, and so would switch form
  // whenever the banner gains or loses a line.
  const hasBanner = corner.height > 0 && corner.width > area.width - MIN_MARGIN;
  const count = voters.length + observers.length;
  const growth = Math.min(area.width / NATURAL_AREA.width, area.height / NATURAL_AREA.height);
  const scales = growth > 1 ? [Math.min(growth, MAX_SCALE), 1] : [1];
  const cardScales = [...scales, 0.95, 0.9];
  const roomScales = listRoomScales(input);
  const mayUseCards = count <= MAX_CARD_COUNT && !hasBanner && area.width >= MIN_CARD_AREA_WIDTH;
  const mayUseTiles = voters.length <= MAX_CARD_COUNT;
  const mayUseBallots = mayUseCards && wantsBallots === true;
  const plans: readonly (Plan | false)[] = [
    mayUseBallots && {
      shape: 'card',
      rowShape: null,
      scales: [...roomScales, ...cardScales],
      hasBallots: true,
    },
    mayUseBallots && {
      shape: 'tile',
      rowShape: null,
      scales: [...roomScales, ...scales],
      hasBallots: true,
    },
    mayUseCards && { shape: 'card', rowShape: null, scales: roomScales },
    mayUseCards && { shape: 'card', rowShape: null, scales: cardScales },
    mayUseTiles &&
      count <= MAX_POLYGON_COUNT && { shape: 'tile', rowShape: null, scales: cardScales },
    mayUseTiles &&
      observers.length > 0 &&
      observers.length <= MAX_ROW_CHIP_COUNT && { shape: 'tile', rowShape: 'chip', scales },
    mayUseTiles && observers.length > 0 && { shape: 'tile', rowShape: 'dot', scales: cardScales },
    count <= MAX_POLYGON_COUNT && { shape: 'chip', rowShape: null, scales },
    observers.length <= MAX_ROW_CHIP_COUNT && { shape: 'chip', rowShape: 'chip', scales },
    { shape: 'chip', rowShape: 'dot', scales },
    { shape: 'dot', rowShape: 'dot', scales: [1, ...EMERGENCY_SCALES] },
  ];
  return plans.filter((plan) => plan !== false);
}

function firstFit(input: LayoutInput, plan: Plan): ServerLayout | null {
  for (const scale of plan.scales) {
    const area = { width: input.area.width / scale, height: input.area.height / scale };
    const [width, height] = [input.corner.width / scale, input.corner.height / scale];
    const corner = { x: width / 2, y: height / 2, width, height };
    // The whole area, then the parts beside and below the corner.
    const origins = [
      { x: 0, y: 0 },
      { x: width, y: 0 },
      { x: 0, y: height },
    ];
    for (const origin of origins) {
      for (const hasEvenRows of [false, true]) {
        const servers = arrange(input, plan, area, origin, hasEvenRows);
        const layout = { scale, area, corner, servers, hasBallots: plan.hasBallots === true };
        if (fits(layout, plan.shape)) return layout;
      }
    }
  }
  return null;
}

function arrange(
  { voters, observers, lineCount, hasFreeCorners }: LayoutInput,
  { shape, rowShape, hasBallots }: Plan,
  area: Size,
  origin: Point,
  hasEvenRows: boolean,
): readonly ServerBox[] {
  const [width, height] = [area.width - origin.x, area.height - origin.y];
  const centreX = origin.x + width / 2;
  const rows = rowShape === null ? [] : arrangeRows(observers, rowShape, centreX, width, area);
  const first = rows[0];
  const free = first === undefined ? height : first.y - first.height / 2 - origin.y;
  // In order of id, so that a server keeps its place when it gains or loses its vote.
  const sids = rowShape === null ? [...voters, ...observers].sort((a, b) => a - b) : voters;
  const plain = sizeOf(shape, lineCount);
  const size = { ...plain, height: plain.height + (hasBallots === true ? BALLOTS_HEIGHT : 0) };
  // The polygon takes the whole width, so that messages have room. Margins grow with the area.
  const isSmall = sids.length <= 3;
  const spanX = width - size.width - 2 * (MIN_MARGIN + 0.03 * Math.max(0, width - 26));
  const spanY = Math.min(free - size.height - 2 * findVerticalMargin(free), isSmall ? 16 : 22);
  const minOffset = (size.width + GAPS[shape]) / 2;
  const polygon = sids.map((sid, index): ServerBox => {
    const { x, y } = vertex(index, sids.length, hasEvenRows, hasFreeCorners);
    // In a flat pentagon, the two bottom servers are moved inwards, between the two side servers.
    const isLowBase = sids.length === 5 && y > 0.25 && spanY < 2.5 * size.height;
    // Move them far enough to give their links to the side servers the full length, unless the link
    // between the two bottom servers would then be the shorter one.
    const maxOffset = isLowBase
      ? Math.max(spanX / 2 - size.width - LINK_GAP.width, spanX / 6)
      : Infinity;
    const side = Math.abs(x) < 1e-9 ? 0 : Math.sign(x);
    const offset = side * Math.max(Math.min(Math.abs(x) * spanX, maxOffset), minOffset);
    const centre = { x: centreX + offset, y: origin.y + free / 2 + y * Math.max(0, spanY) };
    return { ...boxAt(centre, size), sid, shape, isOnPolygon: true };
  });
  return [...polygon, ...rows];
}

/**
 * Returns a polygon's vertex, with both coordinates between -0.5 and 0.5. Vertices are counted
 * clockwise from the top. A polygon with an even count has an edge on top, or a vertex if `hasTip`
 * is set. `hasEvenRows` spaces the rows equally, which needs less height than a regular polygon.
 */
export function vertex(index: number, count: number, hasEvenRows: boolean, hasTip = false): Point {
  if (count <= 2) return { x: count === 1 ? 0 : index - 0.5, y: 0 };
  const angles = Array.from(
    { length: count },
    (_, each) => (2 * Math.PI * (each - (count % 2 === 0 && !hasTip ? 0.5 : 0))) / count,
  );
  const heightOf = (angle: number): number =>
    hasEvenRows ? Math.acos(Math.cos(angle)) : -Math.cos(angle);
  const [top, bottom] = [Math.min(...angles.map(heightOf)), Math.max(...angles.map(heightOf))];
  const angle = angles[index] ?? 0;
  return {
    x: Math.sin(angle) / (2 * Math.max(...angles.map(Math.sin))),
    y: (heightOf(angle) - top) / (bottom - top) - 0.5,
  };
}

/** Centred rows of equal length at the bottom of the area. */
function arrangeRows(
  sids: readonly number[],
  shape: Shape,
  centreX: number,
  width: number,
  area: Size,
): readonly ServerBox[] {
  const size = sizeOf(shape, 1);
  const [stepX, stepY] = [size.width + ROW_GAP, size.height + ROW_GAP];
  const maxColumnCount = Math.max(1, Math.floor((width - 2 * MIN_MARGIN + ROW_GAP) / stepX));
  const rowCount = Math.ceil(sids.length / maxColumnCount);
  const columnCount = Math.ceil(sids.length / rowCount);
  return sids.map((sid, index) => {
    const row = Math.floor(index / columnCount);
    const length = Math.min(columnCount, sids.length - row * columnCount);
    const x = centreX + ((index % columnCount) - (length - 1) / 2) * stepX;
    const y = area.height - ROW_GAP - size.height / 2 - (rowCount - 1 - row) * stepY;
    return { ...boxAt({ x, y }, size), sid, shape, isOnPolygon: false };
  });
}

function fits({ area, corner, servers, hasBallots }: ServerLayout, shape: Shape): boolean {
  const polygon = servers.filter(({ isOnPolygon }) => isOnPolygon);
  const links = pairsOf(polygon);
  const needsLinks = polygon.length < MAX_CARD_COUNT && (shape === 'card' || hasBallots);
  if (
    needsLinks &&
    links.some(([one, other]) => overlaps(inflate(one, LINK_GAP), inflate(other, LINK_GAP)))
  )
    return false;
  const gap = GAPS[hasBallots ? 'card' : shape];
  const isClear = (box: ServerBox): boolean =>
    isInside(box, area, ROW_GAP) &&
    (corner.width === 0 || !overlaps(box, corner, ROW_GAP)) &&
    polygon.every(
      (other) => other === box || !overlaps(box, other, box.isOnPolygon ? gap : ROW_GAP),
    );
  // With few servers every link is drawn, so none may pass behind a third server.
  const covers = (box: Box): boolean =>
    links.some((link) => link[0] !== box && link[1] !== box && crosses(link, box));
  return (
    servers.every(isClear) &&
    (corner.width === 0 || !covers(corner)) &&
    ((shape !== 'card' && !hasBallots && polygon.length > 3) || !polygon.some(covers))
  );
}
