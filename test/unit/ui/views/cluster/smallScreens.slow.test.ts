/** In the height that the workspace gives the diagram, cards keep their text and slowed messages their names. */

import { describe, expect, it } from 'vitest';
import {
  distanceToSegment,
  overlaps,
  pairsOf,
  pointAt,
} from '../../../../../src/ui/views/cluster/geometry.ts';
import { planFlight } from '../../../../../src/ui/views/cluster/labelLayout.ts';
import { isCardShaped, layOut, type Layout } from '../../../../../src/ui/views/cluster/layout.ts';
import { divideHeight } from '../../../../../src/ui/views/workspace/heights.ts';
import { layOutRoom } from '../../../../../src/ui/views/cluster/roomLayout.ts';
import { planSlowFlightBeside } from '../../../../../src/ui/views/cluster/slowFlights.ts';
import { SMALL_SCREENS } from './roomAreas.ts';

describe.each(SMALL_SCREENS)('on $name', (screen) => {
  function layoutOf(voterCount: number, observerCount: number): Layout {
    const sids = Array.from({ length: voterCount + observerCount }, (_, index) => index + 1);
    const { diagram } = divideHeight({ ...screen, voterCount, logRowCount: sids.length });
    return layOut({
      area: { width: screen.width, height: diagram },
      voters: sids.slice(0, voterCount),
      observers: sids.slice(voterCount),
      lineCount: 1,
      wantsBallots: true,
      clients: [],
      corner: { width: 0, height: 0 },
    });
  }

  it.each([3, 4, 5])('%i voters have cards that span the width, also beside guests', (count) => {
    for (const observerCount of [0, 1, 2, 6]) {
      const { servers, area } = layoutOf(count, observerCount);
      expect(
        servers.slice(0, count).filter(isCardShaped),
        `${observerCount} observers`,
      ).toHaveLength(count);
      expect(Math.max(...servers.map(({ x, width }) => x + width / 2))).toBeGreaterThan(
        0.95 * area.width,
      );
    }
  });

  it.each([0, 1])(
    'a slowed message among three voters and %i observers has its name, clear of the cards',
    (observerCount) => {
      const { servers, area } = layoutOf(3, observerCount);
      const space = { area, obstacles: servers };
      for (const [from, to] of [...pairsOf(servers), ...pairsOf(servers.toReversed())]) {
        const route = { from, to, labels: ['FOLLOWERINFO'] };
        const onLink = planFlight(route, 0, 500, [], space);
        const pill = onLink?.label ? onLink : planSlowFlightBeside(route, 0, servers, space);
        if (pill === null) expect.unreachable(`no name from ${from.sid} to ${to.sid}`);
        const places = [0, 0.5, 1].map((at) => ({ ...pill, ...pointAt(pill.path, at) }));
        expect(servers.filter((card) => places.some((place) => overlaps(card, place)))).toEqual([]);
      }
    },
  );

  it('a vote beside its link names its servers if another link is nearer', () => {
    const { servers, area } = layoutOf(3, 0);
    for (const [from, to] of [...pairsOf(servers), ...pairsOf(servers.toReversed())]) {
      const route = { from, to, labels: ['Vote for 3'] };
      const { path, label } =
        planSlowFlightBeside(route, 0, servers, { area, obstacles: servers }) ?? expect.fail();
      const middle = pointAt(path, 0.5);
      const [nearest = []] = pairsOf(servers).toSorted(
        (one, other) => distanceToSegment(middle, one) - distanceToSegment(middle, other),
      );
      const read =
        /^(\d)→(\d): /
          .exec(label ?? '')
          ?.slice(1)
          .map(Number) ?? nearest.map(({ sid }) => sid);
      expect(new Set(read)).toEqual(new Set([from.sid, to.sid]));
    }
  });

  function roomLayoutOf(
    voterCount: number,
    observerCount: number,
    hasSpectators: boolean,
    { wantsBallots = true, workerCount = 0 } = {},
  ) {
    const sids = Array.from({ length: voterCount + observerCount }, (_, index) => index + 1);
    const { diagram } = divideHeight({ ...screen, voterCount, logRowCount: voterCount });
    const worker = { width: 6, hasStatus: true, isWorker: true };
    return layOutRoom(
      {
        area: { width: screen.width, height: diagram },
        voters: sids.slice(0, voterCount),
        observers: sids.slice(voterCount),
        lineCount: 1,
        wantsBallots,
        clients: sids
          .slice(0, workerCount)
          .map((server) => ({ ...worker, id: `${server}`, server })),
        corner: { width: 0, height: 0 },
      },
      hasSpectators,
    );
  }

  it.each([1, 3, 4, 5, 7])(
    'the viewers’ button neither moves nor covers any of %i voters or their workers',
    (count) => {
      for (const wantsBallots of [false, true]) {
        const options = { wantsBallots, workerCount: 3 };
        const alone = roomLayoutOf(count, 0, false, options);
        const {
          servers,
          scale,
          clients,
          viewers = expect.fail(),
        } = roomLayoutOf(count, 0, true, options);
        expect([servers, scale]).toEqual([alone.servers, alone.scale]);
        expect(
          [...servers, ...clients.boxes.values()].filter((box) => overlaps(box, viewers)),
        ).toEqual([]);
        if (count === 3) expect(clients.boxes.size).toBe(3);
      }
    },
  );

  it.each([1, 2, 3, 6])('%i observers shrink before three voters do', (count) => {
    const [alone, layout] = [roomLayoutOf(3, 0, true), roomLayoutOf(3, count, true)];
    expect([layout.servers[0]?.shape, layout.hasBallots]).toEqual([
      alone.servers[0]?.shape,
      alone.hasBallots,
    ]);
    expect(layout.servers).toHaveLength(3 + count);
    expect(layout.servers).toEqual(roomLayoutOf(3, count, false).servers);
    expect(
      pairsOf([...layout.servers, layout.viewers ?? expect.fail()]).filter((pair) =>
        overlaps(...pair),
      ),
    ).toEqual([]);
  });

  it('in slow motion, the cards stay in place when a pause hides the clients', () => {
    expect(roomLayoutOf(3, 0, false, { workerCount: 3 }).servers).toEqual(
      roomLayoutOf(3, 0, false).servers,
    );
  });

  it('three cards have ballot boxes, unless the window is as narrow as a phone', () => {
    expect(layoutOf(3, 0).hasBallots).toBe(screen.width > 32);
  });
});
