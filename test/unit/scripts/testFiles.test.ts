import { expect, test } from 'vitest';
import { findMockingTests, findUnseededTests, findViteTests } from '../../testFiles.ts';

const isolated = findMockingTests('test/unit');

test.each([
  ['a global', 'ui/base/util/storedDraft'],
  ['the timers', 'testing/fakeTimers'],
  ['IndexedDB', 'platform/browser/strictStore'],
  ['a module of Node through a helper', 'platform/node/freeSpace'],
])('a file that mocks %s gets its own process', (_, name) => {
  expect(isolated).toContain(`test/unit/${name}.test.ts`);
});

test('a file that only spies on an object shares a process', () => {
  expect(isolated).not.toContain('test/unit/core/election/fastLeaderElection.test.ts');
});

test.each([
  ['import.meta.glob in the sources', 'entries/docs/search', true],
  ['a JSON file', 'scripts/runSuites.slow', true],
  ['only TypeScript', 'core/election/fastLeaderElection', false],
])('whether a file that loads %s (%s) needs Vite is %s', (_, name, needsVite) => {
  expect(findViteTests('test/unit').includes(`test/unit/${name}.test.ts`)).toBe(needsVite);
});

test.each([
  ['unit', 'core/wire/jute.test.ts', true],
  ['unit', 'lab/lessons/lessons.slow.test.ts', true],
  ['unit', 'faults/contract/room.slow.test.ts', true],
  ['unit', 'cli/refusalLog.test.ts', false],
  ['interop', 'clients/kazooTests.test.ts', true],
  ['interop', 'clients/curator/recipeTests.test.ts', true],
  ['interop', 'differential/differential.test.ts', true],
  ['interop', 'startOrders.test.ts', true],
  ['interop', 'leaders.test.ts', false],
])('whether the release tests repeat %s/%s is %s', (folder, file, isRepeated) => {
  expect(findUnseededTests(`test/${folder}`).includes(`test/${folder}/${file}`)).toBe(!isRepeated);
});
