import { expect, test } from 'vitest';
import { TreeReader } from '../../../../src/extras/lab/treeComparison.ts';
import { writing } from './writingRun.ts';

test('a write is on no server before the request, and on every server after the answer', () => {
  const before = writing();
  expect(new TreeReader(before.run).at(before.position)).toEqual({
    sids: [1, 2, 3],
    rows: [],
    hiddenCount: 0,
  });
  const later = writing(100);
  expect(new TreeReader(later.run).at(later.position).rows).toEqual([
    { path: '/hello', data: ['42', '42', '42'] },
  ]);
});

test('a server that was cut off lacks the later writes', () => {
  const playback = writing(100, 'partition 1 2 | 3');
  playback.playUntil(6_000);
  playback.do('set alice /hello 43');
  playback.playUntil(7_000);
  const { sids, rows } = new TreeReader(playback.run).at(playback.position);
  const hello = rows.find(({ path }) => path === '/hello');
  const dataAt = (sid: number) => hello?.data[sids.indexOf(sid)];
  expect([dataAt(1), dataAt(2)]).toEqual(['43', '43']);
  expect(dataAt(3)).not.toBe('43');
});

test('one reader follows a run forwards and backwards', () => {
  const [before, after] = [writing(), writing(100)];
  const reader = new TreeReader(after.run);
  const countAt = ({ position }: typeof before): number => reader.at(position).rows.length;
  expect([before, after, before, after].map(countAt)).toEqual([0, 1, 0, 1]);
});
