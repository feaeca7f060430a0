/** The client and the in-process servers run on real time while a test fakes the timers. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { Ensemble } from '../../../src/testing/ensemble.ts';

afterEach(() => {
  vi.useRealTimers();
  mock.timers.reset();
});

test.each<[string, () => unknown]>([
  ['Vitest', () => vi.useFakeTimers()],
  // Jest uses the same library, and fakes microtasks too.
  ['Jest', () => vi.useFakeTimers({ toFake: ['setTimeout', 'setImmediate', 'queueMicrotask'] })],
  ['node:test', () => mock.timers.enable()],
])('writes, watches and a failover work under the fake timers of %s', async (_, fakeTimers) => {
  fakeTimers();
  const ensemble = await Ensemble.start({ servers: 3 });
  const zk = await ensemble.connect();
  const events: string[] = [];
  await zk.addWatch('/a', 0, ({ name }) => events.push(name));
  await Promise.all([zk.create('/a', 'one'), zk.setData('/a', 'two')]);

  await ensemble.kill(await ensemble.leader());
  await ensemble.waitForServing();
  const { stat } = await (await ensemble.connect()).getData('/a');
  await ensemble.close();

  expect(events).toEqual(['NodeCreated', 'NodeDataChanged']);
  expect(stat.version).toBe(1);
  expect(stat.ctime).toBeGreaterThan(0);
});

test('an ensemble writes to its dataDir under fake timers', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'tabkeeper-timers-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  vi.useFakeTimers({ toFake: ['setTimeout', 'setImmediate', 'queueMicrotask'] });
  const ensemble = await Ensemble.start({ dataDir, settings: { forceSync: true } });
  expect(await (await ensemble.connect()).create('/a')).toBe('/a');
  await ensemble.close();
});

test('advancing fake timers does not end a session', async () => {
  vi.useFakeTimers();
  const ensemble = await Ensemble.start();
  const zk = await ensemble.connect();
  const states: string[] = [];
  zk.on('state', (state) => states.push(state));
  vi.advanceTimersByTime(3_600_000);
  expect(await zk.create('/a')).toBe('/a');
  await ensemble.close();
  expect(states).toEqual(['closed']);
});
