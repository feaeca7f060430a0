import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { expect, test } from 'vitest';
import { engines, scripts } from '../../../package.json';

const require = createRequire(import.meta.url);
const semver: {
  satisfies(version: string, range: string): boolean;
  subset(inner: string, outer: string): boolean;
} = require('semver');

/** Runs a script in a Node that reports this version. */
function runAs(version: string, ...args: readonly string[]) {
  const pretend = `Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  return spawnSync(process.execPath, ['--import', `data:text/javascript,${pretend}`, ...args], {
    encoding: 'utf8',
  });
}

test.each(['8.17.0', '24.11.0', '25.9.0', '26.0.0', '27.0.0'])(
  'the version check agrees with npm about Node %s',
  (version) => {
    const isSupported = semver.satisfies(version, engines.node);
    expect(runAs(version, 'bin/checkNode.cjs').status).toBe(isSupported ? 0 : 1);
  },
);

test.each([
  ['bin/tabkeeper.js', '--version'],
  ['scripts/suites/runSuites.mjs', 'no-such-group'],
])('%s refuses an old Node before it does anything else', (...args) => {
  expect(runAs('24.11.0', ...args)).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringContaining('needs Node 26 or later, but this is Node 24.11.0'),
  });
});

test.each(['start', 'build', 'check', 'test', 'test:all'] as const)(
  'the %s script checks the version before Node parses modern syntax',
  (name) => {
    expect(scripts[name]).toMatch(/^node bin\/checkNode\.cjs && /);
  },
);

test('every dependency supports the oldest major version of Node that package.json allows', () => {
  const { packages }: { packages: Record<string, { engines?: { node?: string } }> } = JSON.parse(
    readFileSync('package-lock.json', 'utf8'),
  );
  const oldest = engines.node.replace('>=', '^');
  const tooDemanding = Object.entries(packages).filter(
    ([, dependency]) => !semver.subset(oldest, dependency.engines?.node ?? '*'),
  );
  expect(tooDemanding.map(([path]) => path)).toEqual([]);
});
