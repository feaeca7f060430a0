/** The places and lines of a room's observers, for 1 to 7 voters and 0 to 32 observers on every screen. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type Box,
  crosses,
  distanceToSegment,
  inflate,
  isInside,
  overlaps,
  pairsOf,
  type Path,
  pointAt,
  splitPath,
} from '../../../../../src/ui/views/cluster/geometry.ts';
import { placePill, planFlight } from '../../../../../src/ui/views/cluster/labelLayout.ts';
import { isCardShaped, type Layout } from '../../../../../src/ui/views/cluster/layout.ts';
import { findLine } from '../../../../../src/ui/views/cluster/linkRoutes.ts';
import { keepPlaces, type KeptPlaces } from '../../../../../src/ui/views/cluster/observerPlaces.ts';
import { divideHeight, fitObserverRows } from '../../../../../src/ui/views/workspace/heights.ts';
import { sampleSize } from '../../../seed.ts';
import { findArea, layOutOn, range, SCREENS } from './roomAreas.ts';

const VOTER_COUNTS = range(7);
/** A full run has every count. */
const OBSERVER_COUNTS = range(32).filter(
  (count) => sampleSize(Number([1, 2, 3, 8, 9, 18, 32].includes(count)), 1) === 1,
);

const listObservers = ({ servers }: Layout) => servers.filter(({ place }) => place !== undefined);
const listVoters = ({ servers }: Layout) => servers.filter(({ place }) => place === undefined);
const listCards = (layout: Layout) => listObservers(layout).filter(({ shape }) => shape === 'chip');

/** A convex polygon contains a point if no line through two vertices has only that point on one side. */
function isInPolygon(point: Box, vertices: readonly Box[]): boolean {
  const side = ([a, b]: readonly [Box, Box], { x, y }: Box) =>
    Math.sign(Math.round(1e6 * ((b.x - a.x) * (y - a.y) - (b.y - a.y) * (x - a.x))));
  return (
    vertices.length >= 3 &&
    !pairsOf(vertices).some((edge) =>
      vertices.every((each) => side(edge, each) !== side(edge, point)),
    )
  );
}

describe.each(SCREENS)('on $name', (screen) => {
  it.each(VOTER_COUNTS)(
    'observers neither move nor cover %i voters, and fit in the area',
    (voterCount) => {
      const voters = range(voterCount);
      for (const count of OBSERVER_COUNTS) {
        const observers = range(count, voterCount + 1);
        // Alternating keeps the test quick, and still gives each option every size of crowd.
        const options = {
          voters,
          self: count % 2 === 0 ? observers.at(-1) : 1,
          wantsBallots: count % 3 === 0,
          hasSpectators: true,
        };
        const alone = layOutOn(screen, { ...options, observers: [] });
        const layout = layOutOn(screen, { ...options, observers });
        const name = `${count} observers`;
        expect([listVoters(layout), layout.scale], name).toEqual([alone.servers, alone.scale]);
        expect(
          listObservers(layout)
            .map(({ sid }) => sid)
            .sort((a, b) => a - b),
        ).toEqual(observers);
        const boxes = [...layout.servers, layout.viewers ?? expect.fail()];
        expect(
          pairsOf(boxes).filter((pair) => overlaps(...pair)),
          name,
        ).toEqual([]);
        expect(
          boxes.filter((box) => !isInside(box, layout.area)),
          name,
        ).toEqual([]);
        expect(layout.area.height * layout.scale).toBeLessThan(findArea(screen, voterCount).height);

        const cards = listCards(layout);
        expect(cards.length, name).toBeLessThanOrEqual(8);
        expect(
          cards.filter((card) => isInPolygon(card, alone.servers)),
          name,
        ).toEqual([]);
        if (options.self !== 1)
          expect(
            cards.map(({ sid }) => sid),
            name,
          ).toContain(options.self);
        if (count <= 2 && voterCount <= 5)
          expect(
            listCards(layOutOn(screen, { ...options, observers, hasSpectators: false })),
            name,
          ).toHaveLength(count);
      }
    },
  );

  it('four voters form a diamond of cards', () => {
    const { servers } = layOutOn(screen, { voters: range(4), observers: [] });
    const [top, right, bottom, left] = servers.filter(isCardShaped);
    expect(top?.x).toBeCloseTo(bottom?.x ?? NaN);
    expect(left?.y).toBeCloseTo(right?.y ?? NaN);
  });

  it('the first watch-only guest moves no observer', () => {
    for (const count of [1, 2, 9]) {
      const room = { voters: range(3), observers: range(count, 4) };
      expect(layOutOn(screen, { ...room, hasSpectators: true }).servers).toEqual(
        layOutOn(screen, room).servers,
      );
    }
  });

  it('an observer keeps its place when others come and go, and its corner when one is promoted', async () => {
    const steps = fc.array(
      fc.tuple(fc.constantFrom('join', 'join', 'leave', 'promote'), fc.nat()),
      { minLength: 6, maxLength: 14 },
    );
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 6 }), steps, (voterCount, actions) => {
        let [voters, observers, nextSid] = [range(voterCount), [] as number[], voterCount + 1];
        let kept: KeptPlaces = new Map();
        let before = layOutOn(screen, { voters, observers });
        for (const [action, index] of actions) {
          const chosen = observers[index % observers.length];
          const isPromotion = action === 'promote' && chosen !== undefined && voters.length < 7;
          if (isPromotion) {
            const corner = { width: Math.min(15, screen.width), height: 5 };
            kept = keepPlaces(kept, layOutOn(screen, { voters, observers, corner }, kept));
            voters = [...voters, chosen];
          }
          observers =
            action === 'join'
              ? [...observers, nextSid++]
              : observers.filter((sid) => sid !== chosen);
          const after = layOutOn(screen, { voters, observers }, kept);
          kept = keepPlaces(kept, after);
          const full = layOutOn(screen, { voters, observers: range(8, 100) });
          for (const card of listCards(after)) {
            const former = listCards(before).find(({ sid }) => sid === card.sid);
            if (former === undefined) continue;
            const countIn = (layout: Layout) =>
              listCards(layout).filter(({ place }) => place?.corner === former.place?.corner)
                .length;
            if (!isPromotion) expect(card).toEqual(former);
            // The new polygon can leave that corner too little room.
            else if (countIn(full) >= countIn(before))
              expect(card.place?.corner).toBe(former.place?.corner);
          }
          before = after;
        }
      }),
      { numRuns: sampleSize(5, 40) },
    );
  });

  it.each(VOTER_COUNTS)(
    'lines to any of %i voters go around the cards, and messages follow them',
    (voterCount) => {
      for (const count of [1, 2, 4, 8]) {
        const layout = layOutOn(screen, {
          voters: range(voterCount),
          observers: range(count, voterCount + 1),
        });
        const cards = [...listVoters(layout), ...listCards(layout)];
        const space = { area: layout.area, obstacles: layout.servers };
        for (const from of listCards(layout)) {
          for (const to of listVoters(layout)) {
            const name = `${from.sid} to ${to.sid}, among ${count} observers`;
            const line: Path = findLine(from, to, layout) ?? expect.fail(`no line from ${name}`);
            const parts = splitPath(line);
            const shrunk = cards.map((card) => inflate(card, { width: -0.1, height: -0.1 }));
            expect(
              shrunk.filter((card) => parts.some((part) => crosses(part, card))),
              name,
            ).toEqual([]);

            const route = { from, to, line, labels: ['INFORM'] };
            const flight = planFlight(route, 0, 600, [], space);
            const paused = placePill(route, 0.5, { ...space, obstacles: [] });
            const points = [0, 0.3, 0.7, 1].flatMap((at) =>
              flight === null ? [] : pointAt(flight.path, at),
            );
            for (const point of paused?.label === null ? [...points, paused] : points)
              expect(
                Math.min(...parts.map((part) => distanceToSegment(point, part))),
                name,
              ).toBeLessThan(0.3);
          }
        }
      }
    },
  );

  it.each(VOTER_COUNTS)(
    'the observers’ log rows take no more than the margin below %i voters',
    (voterCount) => {
      const heights = divideHeight({ ...screen, voterCount, logRowCount: voterCount });
      const { area, scale } = layOutOn(screen, { voters: range(voterCount), observers: [8] });
      for (const count of range(32))
        expect(
          area.height * scale + fitObserverRows(heights, voterCount, count).overlap,
        ).toBeLessThan(heights.diagram + 1e-6);
    },
  );
});

it('shrinks the drawing if the quorums of a change of voters leave a phone too little room', () => {
  const phone = SCREENS.find(({ name }) => name === '375×630') ?? expect.fail();
  const { servers, area, scale } = layOutOn(phone, {
    voters: range(5),
    observers: range(32, 6),
    self: 6,
    corner: { width: phone.width, height: 5 },
  });
  expect(servers.filter((box) => isInside(box, area))).toHaveLength(37);
  expect(area.width * scale).toBeCloseTo(phone.width);
});

it('every observer has a place before the area has been measured', () => {
  const layout = layOutOn(
    { ...(SCREENS[0] ?? expect.fail()), width: 0 },
    { voters: range(7), observers: range(32, 8), self: 39 },
  );
  expect(layout.servers).toHaveLength(39);
});
