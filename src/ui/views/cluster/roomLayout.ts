/**
 * Lays out a room's diagram around its voters. Observers and the count of viewers take only space that is free anyway.
 * Lengths are in rem. Pure.
 */

import type { PageSnapshot } from '../../snapshot/roomSnapshot.ts';
import { placeClients } from './clientLayout.ts';
import { type Box, boxAt, crosses, inflate, overlaps, pairsOf, type Size } from './geometry.ts';
import { findSpareHeight, layOut, type Layout, type LayoutInput } from './layout.ts';
import {
  assignPlaces,
  type KeptPlaces,
  listCardPlaces,
  listDotPlaces,
  NO_PLACES,
} from './observerPlaces.ts';

export interface RoomLayoutInput extends LayoutInput {
  /** This tab's server. */
  readonly self?: number | undefined;
}

/** Fits beside the top card on a phone. */
const VIEWERS_SIZE: Size = { width: 6, height: 2.125 };
const GAP = 0.25;
const STEP = 0.5;
const SHRINK = 1.2;
/** Keeps boxes this far from the voters' links, where labels travel. */
const LINK_CLEARANCE: Size = { width: 1, height: 1 };

/** The servers that get a place of their own: all but an older recording's spectators. */
export function listCardServers({
  servers,
  membership,
}: PageSnapshot): Pick<RoomLayoutInput, 'voters' | 'observers' | 'self'> {
  const voters = membership.allVoters;
  const observers = servers.filter(({ sid, isSpectator }) => !isSpectator && !voters.includes(sid));
  const self = servers.find(({ isSelf }) => isSelf)?.sid;
  return { voters, observers: observers.map(({ sid }) => sid), self };
}

export function layOutRoom(input: RoomLayoutInput, hasViewers: boolean, kept = NO_PLACES): Layout {
  // In slow motion, lay the cards out without the clients. Clients move during an election and are
  // not drawn in the past, so the cards would keep changing size.
  const clients = input.wantsBallots === true ? [] : input.clients;
  const voters = layOut({ ...input, clients, observers: [], hasFreeCorners: true });
  const layout =
    input.observers.length === 0 ? voters : addObservers(voters, input, hasViewers, kept);
  if (layout === null) {
    // Nothing fits, as on a phone that also shows the two quorums of a change of voters. Lay out
    // for a larger area, and shrink the whole drawing.
    const enlarge = ({ width, height }: Size): Size => ({
      width: SHRINK * width,
      height: SHRINK * height,
    });
    const area = enlarge({
      width: Math.max(1, input.area.width),
      height: Math.max(1, input.area.height),
    });
    const larger = layOutRoom({ ...input, area, corner: enlarge(input.corner) }, hasViewers, kept);
    return { ...larger, scale: larger.scale / SHRINK };
  }
  const viewers = hasViewers ? (layout.viewers ?? placeViewers(layout)) : undefined;
  if (!hasViewers && input.clients.length === 0) return { ...layout, viewers };
  return { ...layout, viewers, clients: placeClients(input.clients, { ...layout, viewers }) };
}

/**
 * Places the observers. As many as possible get a card, and this tab's own server always does. Null
 * if not even that card fits.
 */
function addObservers(
  alone: Layout,
  { observers, self, area }: RoomLayoutInput,
  hasViewers: boolean,
  kept: KeptPlaces,
): Layout | null {
  // Keep observers out of the empty margin below the voters, because the panel of transaction
  // logs grows into that margin when it adds its row for the observers.
  const height = alone.area.height - findSpareHeight(area.height) / alone.scale;
  const voters = { ...alone, area: { ...alone.area, height } };
  const findPriority = (sid: number): number =>
    sid === self ? 2 : Number(kept.get(sid)?.shape === 'chip');
  const sids = observers.toSorted((a, b) => findPriority(b) - findPriority(a));
  const places = listCardPlaces(voters);
  const minCount = sids[0] === self ? 1 : 0;
  for (let count = Math.min(places.length, sids.length); count >= minCount; count--) {
    const usable = count === sids.length ? places : places.slice(0, count);
    const cards = assignPlaces(sids.slice(0, count), usable, kept);
    const servers = [...voters.servers, ...cards];
    // Keep the place of the count of viewers free even without viewers, so that the first viewer
    // moves nothing. But do not give up an observer's card for an unused place.
    const viewers = placeViewers({ ...voters, servers });
    if (hasViewers && count > minCount && servers.some((box) => overlaps(box, viewers))) continue;
    const dots = listDotPlaces(sids.length - count, voters, [...cards, viewers]);
    if (dots !== null)
      return {
        ...voters,
        viewers,
        servers: [...servers, ...assignPlaces(sids.slice(count), dots, kept)],
      };
  }
  return null;
}

/**
 * Places the count of viewers in the top right corner if that is free. In a full diagram, the
 * button covers a line rather than a card.
 */
function placeViewers(layout: Layout): Box {
  const { area } = layout;
  const places = listPlaces(VIEWERS_SIZE, layout).toSorted((a, b) => a.y - a.x - (b.y - b.x));
  const links = pairsOf(layout.servers.filter(({ isOnPolygon }) => isOnPolygon));
  return (
    places.find((place) => !links.some((link) => crosses(link, inflate(place, LINK_CLEARANCE)))) ??
    places[0] ??
    boxAt({ x: area.width / 2, y: area.height / 2 }, VIEWERS_SIZE)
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
