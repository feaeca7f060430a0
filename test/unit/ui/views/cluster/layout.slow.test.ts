/** Nothing in the cluster view overlaps or is cut off, whatever the size of the area and of the cluster. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ClientSlot } from '../../../../../src/ui/views/cluster/clientLayout.ts';
import {
  type Box,
  crosses,
  pairsOf,
  pointAt,
  type Size,
} from '../../../../../src/ui/views/cluster/geometry.ts';
import {
  type MovingPill,
  placePill,
  planFlight,
} from '../../../../../src/ui/views/cluster/labelLayout.ts';
import {
  layOut,
  type Layout,
  type LayoutInput,
} from '../../../../../src/ui/views/cluster/layout.ts';
import { placeLinkTags } from '../../../../../src/ui/views/cluster/peerLinks.ts';

const VOTER_COUNTS = [1, 2, 3, 4, 5, 7, 9];
const LABELS = ['PROPOSAL 0x200000003', 'PROPOSAL'];
const TOLERANCE = 1e-4;

const inRem = (width: number, height: number, rem = 16): Size => ({
  width: width / rem,
  height: height / rem,
});
const PHONE = inRem(390, 290);
const LAPTOP = inRem(860, 380);
const AREAS = [
  PHONE,
  inRem(604, 310),
  inRem(870, 300),
  LAPTOP,
  inRem(1300, 750),
  inRem(860, 400, 20),
];

const range = (count: number, first = 1): number[] =>
  Array.from({ length: count }, (_, index) => first + index);

const clientsAt = (servers: readonly number[]): ClientSlot[] =>
  servers.map((server, index) => ({ id: `client ${index}`, server, width: 4, hasStatus: true }));

const layoutOf = (area: Size, voters: number, observers = 0, more: Partial<LayoutInput> = {}) =>
  layOut({
    area,
    voters: range(voters),
    observers: range(observers, voters + 1),
    lineCount: 1,
    clients: [],
    corner: { width: 0, height: 0 },
    ...more,
  });

const boxesOf = ({ servers, clients, corner }: Layout): Box[] => [
  ...servers,
  ...clients.boxes.values(),
  ...(corner.width > 0 ? [corner] : []),
];

/** Checks the edges directly, without the functions that the layout uses. */
function expectTidy(boxes: readonly Box[], { scale }: Layout, area: Size): void {
  const edges = boxes.map(({ x, y, width, height }) => ({
    left: (x - width / 2) * scale + TOLERANCE,
    right: (x + width / 2) * scale - TOLERANCE,
    top: (y - height / 2) * scale + TOLERANCE,
    bottom: (y + height / 2) * scale - TOLERANCE,
  }));
  const clipped = edges.filter(
    ({ left, right, top, bottom }) =>
      !(left >= 0 && top >= 0 && right <= area.width && bottom <= area.height),
  );
  const overlapping = pairsOf(edges).filter(
    ([a, b]) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom,
  );
  expect({ clipped, overlapping }).toEqual({ clipped: [], overlapping: [] });
}

const scenarios = fc.record({
  area: fc
    .tuple(
      fc.integer({ min: 390, max: 1300 }),
      fc.integer({ min: 290, max: 750 }),
      fc.constantFrom(16, 20, 24),
    )
    .map(([width, height, rem]) => inRem(width, height, rem)),
  voterCount: fc.constantFrom(...VOTER_COUNTS),
  observerCount: fc.oneof(fc.constant(0), fc.integer({ min: 0, max: 32 })),
  lineCount: fc.integer({ min: 1, max: 3 }),
  corner: fc.constantFrom({ width: 0, height: 0 }, { width: 15, height: 6 }),
  clientServers: fc.array(fc.nat(), { maxLength: 6 }),
  messages: fc.array(
    fc.record({
      from: fc.nat(),
      to: fc.nat(),
      fraction: fc.double({ min: 0, max: 1, noNaN: true }),
    }),
    { maxLength: 12 },
  ),
});

/** Runs `check` on random layouts, each with messages between two different servers. */
async function forAllLayouts(
  check: (layout: Layout, area: Size, messages: { from: Box; to: Box; fraction: number }[]) => void,
): Promise<void> {
  await fc.assert(
    fc.property(
      scenarios,
      ({ area, voterCount, observerCount, clientServers, messages, ...more }) => {
        const clients = clientsAt(clientServers.map((each) => 1 + (each % voterCount)));
        const layout = layoutOf(area, voterCount, observerCount, { ...more, clients });
        const { servers } = layout;
        expect(servers).toHaveLength(voterCount + observerCount);
        const routes = messages.flatMap(({ from: a, to: b, fraction }) => {
          const [from, to] = [servers[a % servers.length], servers[b % servers.length]];
          return from === undefined || to === undefined || from === to
            ? []
            : { from, to, fraction };
        });
        check(layout, area, routes);
      },
    ),
    { numRuns: 60 },
  );
}

it('a tag avoids the place where two links cross', () => {
  const { servers, area } = layoutOf(LAPTOP, 4);
  const links = pairsOf(servers).map(([from, to]) => {
    const fault = from.sid === 1 && to.sid === 3 ? 'cut' : null;
    return { from, to, fault, state: 'up', isRelayed: false, hasLeader: false } as const;
  });
  const crossing = [...placeLinkTags(links, area, servers).values()].map((tag) =>
    links.filter(({ from, to }) => crosses([from, to], tag)).map(({ fault }) => fault),
  );
  expect(crossing).toEqual([['cut']]);
});

describe('servers', () => {
  it('keep their shape on a phone, whatever the height of the hint above them', () => {
    const shapes = [3, 4.25, 5.5].map(
      (height) =>
        layoutOf(PHONE, 3, 0, { corner: { width: PHONE.width, height } }).servers[0]?.shape,
    );
    expect(shapes).toEqual(['tile', 'tile', 'tile']);
  });

  it.each(VOTER_COUNTS)('%i voters fit at a readable size, with up to 32 observers', (voters) => {
    for (const area of AREAS) {
      for (const observers of [0, 1, 2, 6, 9, 20, 32]) {
        const layout = layoutOf(area, voters, observers);
        expectTidy(layout.servers, layout, area);
        expect(layout.scale).toBeGreaterThanOrEqual(0.9);
      }
    }
  });

  it.each([
    [PHONE, 3, 'tile'],
    [PHONE, 5, 'tile'],
    [PHONE, 7, 'chip'],
    [LAPTOP, 5, 'card'],
    [LAPTOP, 7, 'chip'],
    [LAPTOP, 9, 'chip'],
    [inRem(1300, 750), 6, 'chip'],
  ])('in %o, %i servers are drawn as %ss', (area, count, shape) => {
    expect(new Set(layoutOf(area, count).servers.map((box) => box.shape))).toEqual(
      new Set([shape]),
    );
  });

  it('are all placed before the area has been measured', () => {
    expect(layoutOf({ width: 0, height: 0 }, 9, 32).servers).toHaveLength(41);
  });
});

describe('clients', () => {
  it.each([1, 3, 5])('all six of the lab’s clients get a place beside %i servers', (count) => {
    for (const area of [LAPTOP, inRem(870, 300)]) {
      const clients = clientsAt(range(6, 0).map((each) => 1 + (each % count)));
      expect(layoutOf(area, count, 0, { clients }).clients.boxes.size).toBe(6);
    }
  });

  it('keep their status on a phone', () => {
    const { clients } = layoutOf(PHONE, 3, 0, { clients: clientsAt([1, 2]) });
    expect(clients.boxes.size).toBe(2);
    expect(clients.shape).not.toBe('name');
  });
});

describe('messages', () => {
  it('have their whole label on a laptop', () => {
    const { servers, area } = layoutOf(LAPTOP, 3);
    for (const [from, to] of pairsOf(servers)) {
      const [route, space] = [
        { from, to, labels: LABELS },
        { area, obstacles: servers },
      ];
      for (const fraction of [0, 0.5, 1]) {
        expect(placePill(route, fraction, space)?.label).toBe(LABELS[0]);
      }
      expect(planFlight(route, 0, 600, [], space)?.label).toBe(LABELS[0]);
    }
  });

  it('do not get past the middle of a link that is cut', () => {
    const { servers, area } = layoutOf(LAPTOP, 2);
    const ends = pairsOf(servers).map(
      ([from, to]) =>
        planFlight({ from, to, labels: [], isCut: true }, 0, 600, [], { area, obstacles: servers })
          ?.path[1].x,
    );
    expect(ends[0]).toBeLessThan(area.width / 2);
  });

  it('cover no server, client or other message while paused', async () => {
    await forAllLayouts((layout, area, messages) => {
      const obstacles = boxesOf(layout);
      for (const { from, to, fraction } of messages) {
        const pill = placePill({ from, to, labels: LABELS }, fraction, {
          area: layout.area,
          obstacles,
        });
        if (pill !== null) obstacles.push(pill);
      }
      expectTidy(obstacles, layout, area);
    });
  });

  it('cover nothing with their labels at any moment of a live flight', async () => {
    await forAllLayouts((layout, area, messages) => {
      const space = { area: layout.area, obstacles: boxesOf(layout) };
      const pills: MovingPill[] = [];
      for (const { from, to, fraction } of messages) {
        const pill = planFlight({ from, to, labels: LABELS }, 600 * fraction, 600, pills, space);
        if (pill !== null && pill.label !== null) pills.push(pill);
      }
      for (let nowMs = 0; nowMs <= 1_200; nowMs += 70) {
        const flying = pills
          .filter(({ startMs }) => nowMs >= startMs && nowMs <= startMs + 600)
          .map((pill) => ({ ...pill, ...pointAt(pill.path, (nowMs - pill.startMs) / 600) }));
        if (flying.length > 0) expectTidy([...space.obstacles, ...flying], layout, area);
      }
    });
  });
});

it.each([3, 5, 7])('draws every worker of %i servers on a small projector', (count) => {
  const area = inRem(810, 330, 20);
  // After a crash, several use one server.
  for (const servers of [range(count), range(count).map((sid) => Math.max(1, sid - 1))]) {
    const workers = clientsAt(servers).map((slot) => ({ ...slot, width: 6.5, isWorker: true }));
    const layout = layoutOf(area, count, 1, { clients: workers });
    expect(layout.clients.boxes.size).toBe(count);
    expectTidy(boxesOf(layout), layout, area);
  }
});

it('keeps a visible link between three cards in a third of a screen, or uses chips', () => {
  for (let height = 190; height <= 400; height += 10) {
    const cards = layoutOf(inRem(640, height), 3).servers.filter(({ shape }) => shape === 'card');
    for (const [one, other] of pairsOf(cards)) {
      const gaps = [Math.abs(one.x - other.x) - one.width, Math.abs(one.y - other.y) - one.height];
      expect(Math.max(...gaps), `${height} px`).toBeGreaterThan(2.4);
    }
  }
});
