/** Places a room's observers in the corners around the voters. Lengths are in rem. Pure. */

import {
  type Box,
  boxAt,
  crosses,
  inflate,
  intersect,
  overlaps,
  pairsOf,
  type Size,
} from './geometry.ts';
import { type Layout, type PlaceId, type ServerBox, type Shape, sizeOf } from './layout.ts';

/** Where each observer was last drawn, by sid. */
export type KeptPlaces = ReadonlyMap<number, PlaceId>;

export const NO_PLACES: KeptPlaces = new Map();

export interface Place extends Box {
  readonly id: PlaceId;
}

/** More cards than this, each with its line, would crowd out the voters. */
export const MAX_OBSERVER_CARD_COUNT = 8;
/** Fits beside the top card on a phone. */
const SLIM_CHIP: Size = { width: 6.125, height: 2.625 };
/** Ordinary chips are used if at least this many fit. */
const MIN_WIDE_COUNT = 4;
/** The smaller dots have no icon. They let a phone show a full room. */
const DOT_SIZES: readonly Size[] = [
  sizeOf('dot', 1),
  { width: 1.5, height: 1.5 },
  { width: 1.125, height: 1.125 },
  { width: 1.125, height: 0.875 },
];
const EDGE_GAP = 0.25;
/** Keeps observers this far from the voters' links, where labels travel. */
const LINK_CLEARANCE: Size = { width: 1, height: 1 };
/**
 * `gap` is the minimum distance between boxes, and `step` is the distance between candidate spots.
 * The smallest dots are packed tightly.
 */
const findSpacing = ({ height }: Size) =>
  height < 1.5 ? { gap: 0.125, step: 0.25 } : { gap: 0.375, step: 0.375 };
/**
 * The corners in order of preference: top right, top left, bottom right, bottom left. The top left
 * is not first, because a change of voters shows its two quorums there.
 */
const CORNERS = [
  { x: 1, y: -1 },
  { x: -1, y: -1 },
  { x: 1, y: 1 },
  { x: -1, y: 1 },
] as const;

/**
 * The places for observers' cards. The places depend only on the voters, so that one observer never
 * displaces another.
 */
export function listCardPlaces(voters: Layout): readonly Place[] {
  const list = (size: Size): readonly Place[] =>
    pack(listSpots(size, voters, true), 'chip', MAX_OBSERVER_CARD_COUNT, []);
  const wide = list(sizeOf('chip', 1));
  if (wide.length >= MIN_WIDE_COUNT) return wide;
  const slim = list(SLIM_CHIP);
  if (slim.length > 0) return slim.length > wide.length ? slim : wide;
  // No place is clear of the links. Return one place anyway, because this tab's own server needs a
  // card.
  return pack(listSpots(SLIM_CHIP, voters, false), 'chip', 1, []);
}

/** Places for the largest dots that fit around `taken`, outside the polygon if possible. Null if too few fit. */
export function listDotPlaces(
  count: number,
  voters: Layout,
  taken: readonly Box[],
): readonly Place[] | null {
  if (count === 0) return [];
  for (const isOutside of [true, false]) {
    for (const size of DOT_SIZES) {
      const places = pack(listSpots(size, voters, isOutside), 'dot', count, taken);
      if (places.length === count) return places;
    }
  }
  return null;
}

/**
 * Gives each observer its former place. If that is not available, uses another place in the same
 * corner, or else the first free place.
 */
export function assignPlaces(
  sids: readonly number[],
  places: readonly Place[],
  kept: KeptPlaces,
): readonly ServerBox[] {
  const owners = new Map<Place, number>();
  const preferences: readonly ((place: PlaceId, former: PlaceId | undefined) => boolean)[] = [
    (place, former) => former !== undefined && isSamePlace(place, former),
    (place, former) => place.corner === former?.corner && place.shape === former.shape,
    () => true,
  ];
  let waiting = sids;
  for (const suits of preferences) {
    waiting = waiting.filter((sid) => {
      const place = places.find((each) => !owners.has(each) && suits(each.id, kept.get(sid)));
      if (place !== undefined) owners.set(place, sid);
      return place === undefined;
    });
  }
  return [...owners].map(([{ id, ...box }, sid]) => ({
    ...box,
    sid,
    shape: id.shape,
    isOnPolygon: false,
    place: id,
  }));
}

/**
 * Remembers the observers' places in a layout. An absent observer keeps its place until another
 * observer takes it, so that viewing the past moves nothing.
 */
export function keepPlaces(kept: KeptPlaces, { servers, corner }: Layout): KeptPlaces {
  // During a change of voters, the two quorums displace observers only briefly, so those places are
  // not remembered.
  if (corner.width > 0) return kept;
  const placed = servers.flatMap(({ sid, place }) => (place ? [[sid, place] as const] : []));
  const vacant = [...kept].filter(([, id]) => !placed.some(([, place]) => isSamePlace(place, id)));
  return new Map([...vacant, ...placed]);
}

const isSamePlace = (a: PlaceId, b: PlaceId): boolean =>
  a.shape === b.shape && a.corner === b.corner && a.rank === b.rank;

/** For each corner, the boxes that cover no voter, outermost first. They overlap each other. */
function listSpots(size: Size, layout: Layout, isOutside: boolean): readonly (readonly Box[])[] {
  const { area, corner, servers: voters } = layout;
  const { gap, step } = findSpacing(size);
  const links = pairsOf(voters);
  const findMean = (axis: 'x' | 'y'): number =>
    voters.reduce((sum, box) => sum + box[axis], 0) / voters.length;
  const middle = { x: findMean('x'), y: findMean('y') };
  const isFree = (box: Box): boolean =>
    (corner.width === 0 || !overlaps(box, corner, EDGE_GAP)) &&
    !voters.some((voter) => overlaps(box, voter, gap));
  function isBeyondLinks(box: Box): boolean {
    const padded = inflate(box, LINK_CLEARANCE);
    if (links.some((link) => crosses(link, padded))) return false;
    return voters.length < 3 || links.some((link) => intersect(link, [middle, box]));
  }
  /** The centres along one axis, from the area's edge to its middle, with their distance from the best one. */
  function listCentres(axis: 'x' | 'y', side: keyof Size, way: number) {
    const half = area[side] / 2;
    const outermost = half - EDGE_GAP - size[side] / 2;
    // Align with the voters' outer edge. With only one or two voters, there is no such corner to
    // align with.
    const edge = Math.max(...voters.map((box) => way * (box[axis] - half) + box[side] / 2));
    const best = Math.min(
      outermost,
      voters.length < 3 ? half - 1 - size[side] / 2 : edge - size[side] / 2,
    );
    const count = Math.ceil(outermost / step);
    const offsets = Array.from({ length: count }, (_, index) => outermost - index * step);
    return [best, ...offsets].map((offset) => ({
      at: half + way * offset,
      cost: Math.abs(offset - best),
    }));
  }
  return CORNERS.map((way) => {
    const rows = listCentres('y', 'height', way.y);
    return listCentres('x', 'width', way.x)
      .flatMap((column) =>
        rows.map((row) => ({
          box: boxAt({ x: column.at, y: row.at }, size),
          // Moving inwards costs double, so that observers form columns and leave the middle free
          // for the lines.
          cost: 2 * column.cost + row.cost,
        })),
      )
      .filter(({ box }) => isFree(box) && (!isOutside || isBeyondLinks(box)))
      .sort((a, b) => a.cost - b.cost)
      .map(({ box }) => box);
  });
}

/** Takes up to `count` spots that do not overlap, from one corner after the other. */
function pack(
  spots: readonly (readonly Box[])[],
  shape: Shape,
  count: number,
  taken: readonly Box[],
): readonly Place[] {
  const places: Place[] = [];
  let queues = spots;
  for (let rank = 0; places.length < count && queues.some(({ length }) => length > 0); rank++) {
    queues = queues.map((queue, corner) => {
      const others = [...taken, ...places];
      const index = queue.findIndex(
        (box) => !others.some((one) => overlaps(box, one, findSpacing(box).gap)),
      );
      const box = queue[index];
      if (box === undefined) return [];
      places.push({ ...box, id: { shape, corner, rank } });
      return queue.slice(index + 1);
    });
  }
  return places.slice(0, count);
}
