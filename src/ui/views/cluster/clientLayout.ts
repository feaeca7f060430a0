/** Finds a free place for each client near its server, away from the peer links. Lengths are in rem. Pure. */

import {
  type Box,
  boxAt,
  crosses,
  distance,
  inflate,
  intersect,
  isInside,
  overlaps,
  pairsOf,
  pathBetween,
  type Segment,
  type Size,
} from './geometry.ts';

export interface ClientSlot {
  readonly id: string;
  readonly server: number;
  /** The width of a pill that shows only the name. */
  readonly width: number;
  readonly hasStatus: boolean;
  /** A demo worker's pill is never stacked, and is drawn even where it has to cover a peer link. */
  readonly isWorker?: boolean;
}

/** The status is beside the name, below it, or left out. */
export type ClientShape = 'wide' | 'stacked' | 'name';

export interface ClientLayout {
  readonly shape: ClientShape;
  /**
   * The boxes by client id. A box has room for any status, so that a client stays in place when its
   * status changes.
   */
  readonly boxes: ReadonlyMap<string, Box>;
  /** False if there was no clear place for some client. */
  readonly isComplete: boolean;
}

interface Surroundings {
  readonly area: Size;
  readonly corner: Box;
  readonly viewers?: Box | undefined;
  readonly servers: readonly (Box & {
    readonly sid: number;
    readonly isOnPolygon: boolean;
    readonly shape?: string;
    readonly place?: object;
  })[];
}

const GAP = 0.3;
/** Long enough for a message label to travel along. */
const IDEAL_LINE_LENGTH = 4;
const MIN_LINE_LENGTH = 0.6;
/** The grid of candidate positions around a server. */
const STEP = 0.5;
const REACH: Size = { width: 16, height: 10 };
/** Keeps clients this far from peer links, where labels travel. */
const LINK_CLEARANCE: Size = { width: 1, height: 1 };

function sizeOf({ width, hasStatus, isWorker }: ClientSlot, shape: ClientShape): Size {
  if (!hasStatus || shape === 'name') return { width, height: 1.625 };
  return shape === 'wide'
    ? { width: 11, height: 1.625 }
    : { width: isWorker ? width : 6.5, height: 2.375 };
}

/** Uses the most detailed shape in which all clients fit. */
export function placeClients(slots: readonly ClientSlot[], around: Surroundings): ClientLayout {
  if (slots.some(({ hasStatus }) => hasStatus)) {
    for (const shape of ['wide', 'stacked'] as const) {
      const layout = placeAll(slots, shape, around);
      if (layout.isComplete) return layout;
    }
  }
  return placeAll(slots, 'name', around);
}

function placeAll(
  slots: readonly ClientSlot[],
  shape: ClientShape,
  { area, corner, servers, viewers }: Surroundings,
): ClientLayout {
  const polygon = servers.filter(({ isOnPolygon }) => isOnPolygon);
  const links = pairsOf(polygon);
  const middle = {
    x: polygon.reduce((sum, { x }) => sum + x, 0) / polygon.length,
    y: polygon.reduce((sum, { y }) => sum + y, 0) / polygon.length,
  };
  // Inside the polygon a client would look like a part of the cluster.
  const isOutside = (box: Box): boolean =>
    polygon.length < 3 || links.some((link) => intersect(link, [middle, box]));
  // A room's observer has clients too, unless it is a dot.
  const hosts = servers.filter(
    (box) => box.isOnPolygon || (box.place !== undefined && box.shape !== 'dot'),
  );
  const taken: Box[] = corner.width === 0 ? [...servers] : [corner, ...servers];
  if (viewers !== undefined) taken.push(viewers);
  const lines: Segment[] = [];
  const boxes = new Map<string, Box>();
  let isCrowded = false;
  for (const slot of slots) {
    const server = hosts.find(({ sid }) => sid === slot.server);
    if (server === undefined) continue;
    const places = candidates(server, sizeOf(slot, shape), area);
    let box = places.find(
      (each) =>
        taken.every(
          (other) =>
            !overlaps(each, other, GAP) && (other === server || !crosses([each, server], other)),
        ) &&
        !links.some((link) => crosses(link, inflate(each, LINK_CLEARANCE))) &&
        isOutside(each) &&
        !lines.some((line) => crosses(line, each)),
    );
    if (box === undefined && shape === 'name' && slot.isWorker === true) {
      isCrowded = true;
      const free = places.filter((each) => taken.every((other) => !overlaps(each, other, GAP)));
      box =
        free.find((each) =>
          taken.every((other) => other === server || !crosses([each, server], other)),
        ) ?? free[0];
    }
    if (box === undefined) {
      if (shape === 'name') continue;
      break;
    }
    boxes.set(slot.id, box);
    taken.push(box);
    lines.push([box, server]);
  }
  const isComplete =
    !isCrowded &&
    slots.every(({ id, server }) => boxes.has(id) || !hosts.some(({ sid }) => sid === server));
  return { shape, boxes, isComplete };
}

/** Positions around the server, best first: at the ideal distance, diagonal, and away from the centre. */
function candidates(server: Box, size: Size, area: Size): readonly Box[] {
  const centre = { x: area.width / 2, y: area.height / 2 };
  const scored: { readonly box: Box; readonly cost: number }[] = [];
  for (let dy = -REACH.height; dy <= REACH.height; dy += STEP) {
    for (let dx = -REACH.width; dx <= REACH.width; dx += STEP) {
      const box = boxAt({ x: server.x + dx, y: server.y + dy }, size);
      const line = isInside(box, area, GAP) ? pathBetween(box, server) : null;
      const length = line === null ? 0 : distance(...line);
      if (length < MIN_LINE_LENGTH) continue;
      const cost =
        Math.abs(length - IDEAL_LINE_LENGTH) + 0.15 * Math.abs(dx) - 0.1 * distance(box, centre);
      scored.push({ box, cost });
    }
  }
  return scored.sort((a, b) => a.cost - b.cost).map(({ box }) => box);
}
