/** The Vitest projects. Select one with `--project`, as the `test:*` scripts do. See docs/internals/tests.md. */

import { svelte } from '@sveltejs/vite-plugin-svelte';
import { playwright } from '@vitest/browser-playwright';
import { availableParallelism } from 'node:os';
import { defineConfig, defineProject } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { SIMPLE_PEER_ALIASES } from './scripts/vite/simplePeerAliases.ts';
import { chromium } from './test/chromium.ts';

/** Tests that start real servers or browsers can time out on a shared CI machine. */
const retry = process.env['CI'] === 'true' ? 1 : 0;
/** Set by `scripts/runSuites.mjs`, which reads the report. */
const reportFile = process.env['TEST_REPORT'];

/** These take half a minute or more. If they started last, the other cores would sit idle. */
const SLOW_FILES = [
  'sim/runs',
  'lessons/lessons',
  'room/roomMember',
  'testing/faults',
  'faults/contract/room',
  'faults/contract/node',
];

const isSlow = ({ moduleId }: TestSpecification): boolean =>
  SLOW_FILES.some((name) => moduleId.endsWith(`/${name}.test.ts`));

class SlowFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return [...sorted.filter(isSlow), ...sorted.filter((file) => !isSlow(file))];
  }
}

// The timeouts allow for a busy machine; a passing test never waits for them.
// `groupOrder` runs the projects one after another when several are selected.

const unit = defineProject({
  test: {
    name: 'unit',
    include: ['test/unit/**/*.test.ts', 'src/**/*.test.ts'],
    setupFiles: ['test/unit/seed.ts'],
    // Reloading the sources for each file takes longer than the tests do.
    isolate: false,
    testTimeout: 240_000,
    hookTimeout: 60_000,
    sequence: { groupOrder: 1 },
  },
});

/** Single Svelte components in Chromium. */
const components = defineProject({
  plugins: [svelte({ configFile: false })],
  resolve: { alias: SIMPLE_PEER_ALIASES },
  // Vite reloads the page if it discovers a dependency during a test.
  optimizeDeps: {
    include: [
      'bits-ui',
      'paneforge',
      'tinykeys',
      'comlink',
      'fflate',
      '@noble/hashes/*',
      'simple-peer',
      'svelte',
      'svelte/motion',
      'svelte/reactivity',
      'uqr',
    ],
    // Each icon is one small module, and there are too many to list.
    exclude: ['@lucide/svelte'],
  },
  test: {
    name: 'components',
    include: ['test/components/**/*.test.ts'],
    // Vitest's default for browsers. The root value is meant for the unit tests.
    maxWorkers: Math.min(12, Math.max(1, availableParallelism() - 1)),
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 60_000 } },
    browser: {
      enabled: true,
      headless: true,
      screenshotFailures: false,
      provider: playwright({ launchOptions: { args: ['--no-sandbox'], ...chromium() } }),
      instances: [{ browser: 'chromium', viewport: { width: 1280, height: 900 } }],
    },
    sequence: { groupOrder: 2 },
  },
});

/** Tabkeeper against the servers and clients of one version of Apache ZooKeeper. */
const interopWith = (name: string, version: string, files: readonly string[]) =>
  defineProject({
    test: {
      name,
      include: files.map((file) => `test/interop/${file}.test.ts`),
      env: { APACHE_VERSION: version },
      // One process per file, because servers exit with the process that started them.
      pool: 'forks',
      maxWorkers: Math.max(2, Math.floor(availableParallelism() / 2)),
      retry,
      testTimeout: 400_000,
      hookTimeout: 60_000,
      sequence: { groupOrder: 3 },
    },
  });

const interop = [
  interopWith('interop', '3.9.6', ['**/*']),
  interopWith('interop-3.8', '3.8.0', ['dataDirectories', 'differential/*', 'leaders']),
  // Only `npm run conformance` runs these.
  interopWith('interop-3.8-rest', '3.8.0', [
    'catchUp',
    'clientPort',
    'directoryZip',
    'exitCodes',
    'hostile/*',
    'largeNodes',
    'reconfig',
    'rollingSwap',
    'sasl/*',
    'sessions',
    'startOrders',
    'truncatedLogs',
  ]),
];

/** Browsers in separate network namespaces. */
const network = defineProject({
  test: {
    name: 'network',
    include: ['test/network/**/*.test.ts'],
    pool: 'forks',
    // Each file starts three browsers.
    maxWorkers: 1,
    retry,
    testTimeout: 240_000,
    hookTimeout: 60_000,
    sequence: { groupOrder: 4 },
  },
});

export default defineConfig({
  test: {
    projects: [unit, components, ...interop, network],
    // For the unit tests, some of which wait for servers. Set here so that `--maxWorkers` overrides it.
    maxWorkers: availableParallelism() + 1,
    sequence: { sequencer: SlowFilesFirst },
    ...(reportFile === undefined ? {} : { reporters: ['default', 'json'], outputFile: reportFile }),
  },
});
