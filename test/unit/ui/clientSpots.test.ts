import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type ClientOnRing, clientSpots } from '../../../src/ui/lab/clients/clientSpots.ts';
import { type Box, overlap, ringLayout } from '../../../src/ui/cluster/ringLayout.ts';

const REM = 16;
const size = { width: 4 * REM, height: 1.5 * REM };
const saying = { width: 7 * REM, height: 1.3 * REM };
/** The cluster diagram's size on a laptop and on a phone. */
const SCREENS = [
  { area: { width: 700, height: 480 }, words: { width: 13, height: 4.2 }, disc: 4 },
  { area: { width: 340, height: 460 }, words: { width: 5.75, height: 3.4 }, disc: 2 },
];

function spotsOf(screen: number, serverCount: number, clients: readonly ClientOnRing[]) {
  const { area, words, disc } = SCREENS[screen] ?? { ...SCREENS[0], disc: 0 };
  if (area === undefined || words === undefined) throw new Error(`there is no screen ${screen}`);
  const text = { width: words.width * REM, height: words.height * REM };
  const ring = ringLayout(serverCount, area, text, disc * REM);
  if (ring === null) throw new Error(`${serverCount} servers do not fit`);
  const servers = ring.spots.map((spot, index) => ({ ...spot, sid: index + 1 }));
  const line = { long: 6 * REM, short: 2.5 * REM };
  const spots = clientSpots(clients, {
    area,
    servers,
    radius: ring.radius,
    words: text,
    line,
    saying,
  });
  const discs = servers.map(({ x, y }) => ({
    x,
    y,
    width: 2 * ring.radius,
    height: 2 * ring.radius,
  }));
  const texts = servers.map(({ words: { x, y } }) => ({
    x: x + text.width / 2,
    y: y + text.height / 2,
    ...text,
  }));
  return { spots, area, covered: [...discs, ...texts] };
}

test('a client’s name and label cover no server, text or other client', () => {
  const seats = fc.array(fc.integer({ min: 1, max: 7 }), { minLength: 1, maxLength: 6 });
  fc.assert(
    fc.property(
      fc.integer({ min: 0, max: 1 }),
      fc.integer({ min: 1, max: 7 }),
      seats,
      (screen, count, sids) => {
        const clients = sids.map((sid, index) => ({ name: `c${index}`, sid, size }));
        const { spots, area, covered } = spotsOf(screen, count, clients);
        const boxes = spots.flatMap(({ x, y, saying: words }): readonly Box[] => [
          { x, y, ...size, height: size.height - 0.01 },
          ...(words === null ? [] : [{ x: words.x, y: words.y, ...saying }]),
        ]);
        for (const [index, box] of boxes.entries()) {
          expect(
            [...covered, ...boxes.slice(index + 1)].filter((each) => overlap(box, each)),
          ).toEqual([]);
          expect(box.x - box.width / 2).toBeGreaterThanOrEqual(0);
          expect(box.x + box.width / 2).toBeLessThanOrEqual(area.width);
        }
      },
    ),
    { numRuns: 200, seed: 1 },
  );
});

test.each([0, 1])('up to five servers have room for the first clients on screen %i', (screen) => {
  for (const count of [1, 3, 5]) {
    for (let sid = 1; sid <= count; sid++) {
      const { spots } = spotsOf(screen, count, [
        { name: 'Alice', sid, size },
        { name: 'Bob', sid: (sid % count) + 1, size },
      ]);
      expect(spots.map(({ name }) => name)).toEqual(['Alice', 'Bob']);
      expect(spots[0]?.saying).not.toBeNull();
    }
  }
});
