/** One room for a whole course. */

import { expect, it } from 'vitest';
import { scene } from './scene.ts';

const CLASS_COUNT = process.env['TEST_FULL'] === '1' ? 10 : 4;
const VISITOR_COUNT = 30;
const REGULAR_COUNT = 5;

it(`${CLASS_COUNT} classes of 30 visitors get a seat and the data, with a restart after each`, async () => {
  const { room, a, open, write, serve, close } = scene(3, 'opened');
  const regulars = Array.from({ length: REGULAR_COUNT }, () => room.addBrowser());
  const recordSizes: number[] = [];
  for (let number = 1; number <= CLASS_COUNT; number++) {
    await open(a);
    await open(a);
    await write(await open(a));
    const visitors = Array.from({ length: VISITOR_COUNT - REGULAR_COUNT }, () => room.addBrowser());
    for (const browser of [...visitors, ...regulars]) {
      room.open(browser);
      // Giving out used seats takes more signalling, so only the first class may come within a second.
      await room.run(number === 1 ? 20 : 200);
    }
    await serve(...room.tabs);
    await room.run(2_000);
    expect(new Set(room.tabs.map(({ sid }) => sid)).size).toBe(3 + VISITOR_COUNT);
    expect(new Set(room.tabs.map(({ names }) => names.length))).toEqual(new Set([number]));
    await close(...room.tabs);
    recordSizes.push(JSON.stringify(a.record).length);
  }
  expect(room.network.overLimitCount).toBe(0);
  expect(recordSizes.at(-1)).toBeLessThan(1.05 * (recordSizes[2] ?? 0));
  for (const { disks } of regulars) {
    expect([...disks.values()].filter(({ files }) => files.names().length > 0)).toHaveLength(1);
  }
});
