import { expect, onTestFinished, test, vi } from 'vitest';
import { describeEphemerals } from '../../../../src/testing/playwright/ephemerals.ts';
import type { TabState } from '../../../../src/testing/playwright/roomState.ts';

const tab = (sid: number, fields: Partial<TabState> = {}): TabState => ({
  sid,
  server: sid,
  state: sid === 2 ? 'LEADING' : 'FOLLOWING',
  leader: 2,
  epoch: 1,
  zxid: '0x100000001',
  servers: [1, 2, 3],
  serving: true,
  readOnly: false,
  stopped: null,
  members: [],
  ...fields,
});

const list = (dump: () => Promise<string>, tabs = [tab(1), tab(2), tab(3)]): Promise<string> =>
  describeEphemerals(
    { tabs, silent: [], faults: [], syncLimitMs: 10_000 },
    dump,
    (id) => `owner ${id}`,
  );

const dumpOf =
  (...owners: readonly string[][]) =>
  async () =>
    [
      'SessionTracker dump:',
      '\t0x9',
      'ephemeral nodes dump:',
      `Sessions with Ephemerals (${owners.length}):`,
      ...owners.flatMap((paths, index) => [`0x${index + 1}:`, ...paths.map((path) => `\t${path}`)]),
      'Connections dump:',
      '\tip: /127.0.0.1',
    ].join('\n');

test('the holder of a lock comes first, whatever its name', async () => {
  const text = await list(dumpOf(['/w/a b', '/l/a-0000000001'], ['/l/z-0000000000']));
  expect(text.split('\n')).toEqual([
    'Ephemeral znodes on server 2 when the test failed:',
    '  /l/z-0000000000 (owner 2)',
    '  /l/a-0000000001 (owner 1)',
    '  /w/a b (owner 1)',
  ]);
});

test('20 znodes are listed, and the others counted', async () => {
  const text = await list(dumpOf(Array.from({ length: 23 }, (_, index) => `/n${index}`)));
  expect(text.split('\n').slice(21)).toEqual(['  and 3 more']);
});

test('a leader that has been replaced is not asked', async () => {
  const next = { leader: 3, epoch: 2 };
  const tabs = [tab(1, next), tab(2), tab(3, { ...next, state: 'LEADING' })];
  expect(await list(dumpOf(), tabs)).toBe(
    'Ephemeral znodes on server 3 when the test failed: none',
  );
});

test('without a serving server, the znodes are unknown', async () => {
  const looking = tab(1, { state: 'LOOKING', serving: false, leader: null });
  expect(await list(dumpOf(), [looking])).toBe(
    'Ephemeral znodes: unknown, because no server serves',
  );
  const refusal = 'This ZooKeeper instance is not currently serving requests';
  expect(await list(async () => `${refusal}\n`)).toContain(`unknown (${refusal})`);
});

test('a silent server delays the report by 2 s', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const print = vi.fn();
  void list(() => new Promise(() => {})).then(print);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(print).toHaveBeenCalledWith(
    'Ephemeral znodes on server 2 when the test failed: unknown (no answer in time)',
  );
});

test('a right-to-left override in a path does not reverse its owner', async () => {
  expect(await list(dumpOf(['/a\u202e']))).toContain(String.raw`/a\u202e (owner 1)`);
});
