/**
 * Lays out a room's diagram around its voters. Observers shrink before the voters do, and the watchers' button takes
 * only space that is free anyway. Lengths are in rem. Pure.
 */

import type { ClusterSnapshot } from '../../snapshot/clusterSnapshot.ts';
import { placeClients } from './clientLayout.ts';
import { type Box, boxAt, crosses, inflate, overlaps, pairsOf, type Size } from './geometry.ts';
import {
  layOut,
  type Layout,
  type LayoutInput,
  MAX_CARD_COUNT,
  type ServerBox,
  type Shape,
  sizeOf,
} from './layout.ts';

/** Fits beside the top card on a phone. */
const WATCHERS_SIZE: Size = { width: 6, height: 2.125 };
const GAP = 0.25;
const STEP = 0.5;
/** Keeps boxes this far from the voters' links, where labels travel. */
const LINK_CLEARANCE: Size = { width: 1, height: 1 };
const SHAPES: readonly Shape[] = ['card', 'tile', 'chip', 'dot'];

/** The servers that get a place of their own: all but the watchers. */
export function listCardServers({
  servers,
  membership,
}: ClusterSnapshot): Pick<LayoutInput, 'voters' | 'observers'> {
  const voters = membership.allVoters;
  const observers = servers.filter(({ sid, isWatcher }) => !isWatcher && !voters.includes(sid));
  return { voters, observers: observers.map(({ sid }) => sid) };
}

export function layOutRoom(input: LayoutInput, hasWatchers: boolean): Layout {
  // Clients move during an election and are not drawn in the past, so in slow motion they must not resize the cards.
  const layout = placeServers(input.wantsBallots === true ? { ...input, clients: [] } : input);
  if (!hasWatchers && input.clients.length === 0) return layout;
  const watchers = hasWatchers ? placeWatchers(layout) : undefined;
  return { ...layout, watchers, clients: placeClients(input.clients, { ...layout, watchers }) };
}

function placeServers(input: LayoutInput): Layout {
  const { voters, observers } = input;
  const shared = layOut(input);
  if (observers.length === 0) return shared;
  const alone = layOut({ ...input, observers: [] });
  const shapeIn = ({ servers }: Layout): Shape =>
    servers.find(({ sid }) => sid === voters[0])?.shape ?? 'dot';
  const polygonCount = shared.servers.filter(({ isOnPolygon }) => isOnPolygon).length;
  // On a larger polygon, the lines between a few voters would pass behind other cards.
  const hidesLines = voters.length <= MAX_CARD_COUNT && polygonCount > MAX_CARD_COUNT;
  if (shapeIn(shared) === shapeIn(alone) && shared.hasBallots === alone.hasBallots && !hidesLines)
    return shared;
  for (const shape of SHAPES.slice(SHAPES.indexOf(shapeIn(alone)))) {
    const boxes = placeObservers(input, shape, alone);
    if (boxes !== null) return { ...alone, servers: [...alone.servers, ...boxes] };
  }
  return shared;
}

/** Null unless all of them fit around the voters. */
function placeObservers(
  { observers, lineCount }: LayoutInput,
  shape: Shape,
  layout: Layout,
): readonly ServerBox[] | null {
  // The button's place stays free without watchers too, so that the first watcher moves nothing.
  const button = placeWatchers(layout);
  const places = listPlaces(sizeOf(shape, lineCount), layout).filter(
    (place) => isOffLinks(place, layout) && !overlaps(place, button, GAP),
  );
  const boxes: ServerBox[] = [];
  for (const sid of observers) {
    const place = places.findLast((each) => boxes.every((box) => !overlaps(each, box, GAP)));
    if (place === undefined) return null;
    boxes.push({ ...place, sid, shape, isOnPolygon: shape !== 'dot', isAside: true });
  }
  return boxes;
}

/** In the top right corner if that is free. In a full diagram it covers a line rather than a card. */
function placeWatchers(layout: Layout): Box {
  const { area } = layout;
  const places = listPlaces(WATCHERS_SIZE, layout).toSorted((a, b) => a.y - a.x - (b.y - b.x));
  return (
    places.find((place) => isOffLinks(place, layout)) ??
    places[0] ??
    boxAt({ x: area.width / 2, y: area.height / 2 }, WATCHERS_SIZE)
  );
}

/** The places that cover no server, from the bottom right to the top left. */
function listPlaces(size: Size, { area, corner, servers }: Layout): readonly Box[] {
  function listCentres(side: keyof Size): readonly number[] {
    const margin = size[side] / 2 + (side === 'width' ? 2 * GAP : GAP);
    const span = area[side] - 2 * margin;
    const count = Math.max(1, Math.ceil(span / STEP));
    return Array.from({ length: count + 1 }, (_, index) => margin + span * (1 - index / count));
  }
  const taken = corner.width === 0 ? servers : [corner, ...servers];
  const columns = listCentres('width');
  return listCentres('height')
    .flatMap((y) => columns.map((x) => boxAt({ x, y }, size)))
    .filter((place) => taken.every((box) => !overlaps(place, box, GAP)));
}

const isOffLinks = (box: Box, { servers }: Layout): boolean =>
  !pairsOf(servers.filter(({ isOnPolygon, isAside }) => isOnPolygon && isAside !== true)).some(
    (link) => crosses(link, inflate(box, LINK_CLEARANCE)),
  );
