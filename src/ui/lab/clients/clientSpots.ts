/**
 * Where clients stand on the ring: each near its server, with space for messages between the two. Nothing that must be read is
 * covered. Pure.
 */

import { type Box, meets, overlap, type Point, type Size } from '../../cluster/ringLayout.ts';

export interface ServerSpot extends Point {
  readonly sid: number;
  /** The upper left corner of its text. */
  readonly words: Point;
}

export interface ClientOnRing {
  readonly name: string;
  readonly sid: number;
  /** Of its name. */
  readonly size: Size;
}

export interface ClientSpot extends Point {
  readonly name: string;
  readonly server: ServerSpot;
  /** The visible line between the two: from the server's disc to the client's name. */
  readonly line: readonly [server: Point, client: Point];
  /** The middle of the space for what is said, on the far side of the name; null: there is none. */
  readonly saying: Point | null;
}

interface Ring {
  readonly area: Size;
  readonly servers: readonly ServerSpot[];
  readonly radius: number;
  /** The size of a server's text. */
  readonly words: Size;
  /** Preferred length of the line between a client and its server, and the shortest one. */
  readonly line: { readonly long: number; readonly short: number };
  /** The size of what a client says or is told. */
  readonly saying: Size;
}

/** The name of a client that has its place, and the space for what it says. */
interface Taken {
  readonly server: ServerSpot;
  readonly boxes: readonly Box[];
}

type Place = Point & Pick<ClientSpot, 'line'> & { readonly penalty: number };

const ANGLE_COUNT = 36;
const LENGTH_COUNT = 4;
/** A line between servers may be covered, which is less bad than a short way for messages. */
const LINK_PENALTY = 1;
const SHORT_PENALTY = 2;

/** A client without a free place is left out. */
export function clientSpots(clients: readonly ClientOnRing[], ring: Ring): readonly ClientSpot[] {
  const spots: ClientSpot[] = [];
  const taken: Taken[] = [];
  for (const client of clients) {
    const server = ring.servers.find((each) => each.sid === client.sid);
    if (server === undefined) continue;
    const places = placesAround(server, client.size, ring);
    const found =
      bestOf(places, server, client.size, ring, taken, ring.saying) ??
      bestOf(places, server, client.size, ring, taken, null);
    if (found === null) continue;
    const { x, y, line, boxes } = found;
    taken.push({ server, boxes });
    spots.push({ name: client.name, server, x, y, line, saying: boxes[1] ?? null });
  }
  return spots;
}

function bestOf(
  places: readonly Place[],
  server: ServerSpot,
  size: Size,
  ring: Ring,
  taken: readonly Taken[],
  saying: Size | null,
): (Place & Taken) | null {
  let best: (Place & Taken) | null = null;
  let least = Infinity;
  for (const position of places) {
    const name: Box = { x: position.x, y: position.y, ...size };
    const side = position.y < server.y - 1 ? -1 : 1;
    const boxes = [name];
    if (saying !== null) {
      boxes.push({ x: name.x, y: name.y + (side * (size.height + saying.height)) / 2, ...saying });
    }
    const penalty = position.penalty + penaltyOf(boxes, server, ring, taken);
    if (penalty >= least) continue;
    best = { ...position, server, boxes };
    least = penalty;
  }
  return best;
}

function placesAround(
  server: ServerSpot,
  { width, height }: Size,
  { radius, line }: Ring,
): readonly Place[] {
  return Array.from({ length: ANGLE_COUNT * LENGTH_COUNT }, (_, index) => {
    const angle = ((index % ANGLE_COUNT) * 2 * Math.PI) / ANGLE_COUNT;
    const short = Math.floor(index / ANGLE_COUNT) / (LENGTH_COUNT - 1);
    const [across, down] = [Math.cos(angle), Math.sin(angle)];
    // From the middle of the label to its edge, in this direction.
    const label = Math.min(width / 2 / Math.abs(across), height / 2 / Math.abs(down));
    const end = radius + line.long + short * (line.short - line.long);
    const at = (away: number): Point => ({
      x: server.x + across * away,
      y: server.y + down * away,
    });
    return { ...at(end + label), line: [at(radius), at(end)], penalty: short * SHORT_PENALTY };
  });
}

/** Infinity: something would be covered that must be read. */
function penaltyOf(
  boxes: readonly Box[],
  server: ServerSpot,
  { area, servers, radius, words }: Ring,
  taken: readonly Taken[],
): number {
  const isInside = boxes.every(
    ({ x, y, width, height }) =>
      Math.abs(x - area.width / 2) <= (area.width - width) / 2 &&
      Math.abs(y - area.height / 2) <= (area.height - height) / 2,
  );
  const [name] = boxes;
  if (!isInside || name === undefined) return Infinity;
  const texts = servers.map(({ words: corner }) => ({
    x: corner.x + words.width / 2,
    y: corner.y + words.height / 2,
    ...words,
  }));
  const discs = servers.map(({ x, y }) => ({ x, y, width: 2 * radius, height: 2 * radius }));
  const others = discs.filter((_, index) => servers[index]?.sid !== server.sid);
  const clients = taken.flatMap((other) => other.boxes);
  const isFree =
    boxes.every((box) => [...texts, ...discs, ...clients].every((each) => !overlap(box, each))) &&
    [...texts, ...others, ...clients].every((each) => !meets(server, name, each)) &&
    taken.every(({ server: from, boxes: [to] }) =>
      boxes.every((box) => to === undefined || !meets(from, to, box)),
    );
  if (!isFree) return Infinity;
  let penalty = 0;
  for (const [index, from] of servers.entries()) {
    for (const to of servers.slice(index + 1)) {
      penalty += LINK_PENALTY * boxes.filter((box) => meets(from, to, box)).length;
      // Messages on two lines that are close together would be mistaken for each other.
      if (from.sid === server.sid || to.sid === server.sid) {
        penalty += nearness(server, name, from.sid === server.sid ? to : from);
      }
    }
  }
  return penalty;
}

/** From 0 for lines that are well apart to 1 for one line over the other. */
function nearness(server: Point, one: Point, other: Point): number {
  const [a, b] = [one, other].map(({ x, y }) => Math.atan2(y - server.y, x - server.x));
  const apart = Math.abs((((a ?? 0) - (b ?? 0) + 3 * Math.PI) % (2 * Math.PI)) - Math.PI);
  return Math.max(0, 1 - apart / (Math.PI / 6));
}
