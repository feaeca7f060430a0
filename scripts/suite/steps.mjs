/**
 * What `scripts/test.mjs` can run. A step names its group (`quick`: `npm test`; `rest`: what CI runs besides), the steps whose
 * products it uses, and how many cores it keeps busy. A suite of the rest also says how many minutes it takes on two cores
 * and may name scenarios, which take turns when CI has no time for all (`turns.mjs`).
 */
import { randomInt } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { runInClone } from './clone.mjs';
import { missingPackages } from '../realZooKeeper.mjs';
import { TYPESCRIPT } from '../typescript.mjs';
import { whyNoNetworks } from '../testNetworks.mjs';
import { check, inTurn, outcome, suite } from './outcome.mjs';
import { readPlaywright, readVitest } from './reports.mjs';

/** Marks the browser test that `npm test` has of its own. */
const JOURNEY = '@journey';
const ALL_CORES = Infinity;
const ALL_CORES_BUT_ONE = Math.max(1, availableParallelism() - 1);

const vitest = (report, ...args) => [
  'vitest',
  'run',
  ...args,
  '--reporter=default',
  '--reporter=json',
  `--outputFile.json=${report}`,
];

const unit = suite(readVitest, (report) => vitest(report));
const unitAgain = suite(readVitest, (report) => vitest(report), newSeeds);

/** Seeds that no run has had. They may find an old bug, which is no fault of the change at hand, so `npm test` has none. */
function newSeeds() {
  const TEST_SEED = process.env.TEST_SEED ?? String(randomInt(2 ** 31));
  console.log(`The property tests run with TEST_SEED=${TEST_SEED}.`);
  return { TEST_SEED, SIM_DAYS_AHEAD: '1', SIM_FRESH_COUNT: '80' };
}

const eslint = check('eslint', 'src', '--max-warnings', '0');
/** The hook lets TypeScript read all components once. Without it, each component gets a program of its own. */
const lintSvelte = (context) =>
  eslint({ ...context, env: { SVELTE_ESLINT_PARSER_EXPERIMENTAL_TS_SYS_HOOK: '1' } });

const components = suite(readVitest, (report) =>
  vitest(report, '--config', 'test/components/vitest.config.ts'),
);

const interop = suite(readVitest, (report) =>
  vitest(report, '--config', 'test/interop/vitest.config.ts'),
);

const network = suite(readVitest, (report) =>
  vitest(report, '--config', 'test/network/vitest.config.ts'),
);

/** `PAGES_BUILT` spares Playwright the builds that other steps have made. */
const playwright = (...args) =>
  suite(
    readPlaywright,
    () => ['playwright', 'test', ...args],
    (report, { isBuilt }) => ({
      PLAYWRIGHT_JSON_OUTPUT_FILE: report,
      ...(isBuilt ? { PAGES_BUILT: '1' } : {}),
    }),
  );

const journey = playwright('--grep', JOURNEY);
const specs = (context) =>
  playwright(...context.scenarios, ...(context.isWhole ? ['--grep-invert', JOURNEY] : []))(context);

const SPEC_FILES = ['test/browser', 'test/chaos'].flatMap((folder) =>
  readdirSync(folder)
    .filter((name) => name.endsWith('.spec.ts'))
    .sort()
    .map((name) => `${folder}/${name}`),
);

/** Left out where the real ZooKeeper is not installed, unless TABKEEPER_INTEROP=required. */
const whereZooKeeperIs = (step) => (context) => {
  const missing = missingPackages();
  if (missing.length === 0) return step(context);
  const why = `the real ZooKeeper is not here to be judged by (missing: ${missing.join(', ')})`;
  console.log(`Left out: ${why}.`);
  const isRequired = process.env.TABKEEPER_INTEROP === 'required';
  return isRequired ? outcome({ failed: 1, named: [why] }) : outcome({});
};

/** Left out where no network namespaces can be made, which in CI is a failure. */
const whereNetworksAre = (step) => (context) => {
  const reason = whyNoNetworks();
  if (reason === null) return step(context);
  const why = `this machine cannot play several hosts (${reason})`;
  console.log(`Left out: ${why}.`);
  return process.env.CI === 'true' ? outcome({ failed: 1, named: [why] }) : outcome({});
};

export const steps = {
  // For components only, whose types oxlint does not know: ESLint takes half a minute for what oxlint does in seconds.
  lintSvelte: { group: 'quick', run: lintSvelte },
  lint: {
    group: 'quick',
    run: check('oxlint', '--config', 'scripts/config/oxlint.json', '--max-warnings', '0'),
  },
  build: { group: 'quick', run: check('vite', 'build') },
  buildClient: { group: 'quick', run: check('vite', 'build', '--mode', 'client') },
  buildNode: {
    group: 'quick',
    run: inTurn(
      check('vite', 'build', '--config', 'scripts/config/vite.node.config.ts'),
      check(
        'vite',
        'build',
        '--config',
        'scripts/config/vite.node.config.ts',
        '--mode',
        'commonjs',
      ),
    ),
  },
  format: { group: 'quick', run: check('oxfmt', '--check') },
  // Components and all other code, with the quick compiler. It finds no errors in components unless tsconfig.json is at the top.
  types: {
    group: 'quick',
    run: check('svelte-check', '--tsgo', '--tsconfig', 'tsconfig.json', '--fail-on-warnings'),
  },
  core: {
    group: 'quick',
    run: check('node', TYPESCRIPT, '--noEmit', '-p', 'scripts/config/tsconfig.core.json'),
  },
  imports: {
    group: 'quick',
    run: check('depcruise', '--config', 'scripts/config/dependency-cruiser.cjs', 'src'),
  },
  dead: { group: 'quick', run: check('knip', '--config', 'scripts/config/knip.json') },
  size: {
    group: 'quick',
    after: ['build'],
    run: check('size-limit', '--config', 'scripts/config/size-limit.js'),
  },
  // These three often wait for servers and browsers, so they run side by side.
  unit: { group: 'quick', cores: ALL_CORES_BUT_ONE, run: unit },
  package: {
    group: 'quick',
    after: ['build', 'buildClient', 'buildNode'],
    needsChromium: true,
    run: check('node', 'scripts/checkPackage.mjs'),
  },
  journey: { group: 'quick', after: ['build'], needsChromium: true, run: journey },

  pages: { group: 'rest', run: check('vite', 'build', '--mode', 'acceptance') },
  // 48 seconds on two busy cores. The same command publishes the site on GitHub Pages.
  site: {
    group: 'rest',
    run: check('npm', 'run', 'build:site'),
  },
  clone: { group: 'rest', minutes: 3, cores: ALL_CORES, run: runInClone(unitAgain) },
  languages: {
    group: 'rest',
    minutes: 0.5,
    // Both write the package's declarations.
    after: ['build', 'buildClient', 'buildNode', 'package'],
    run: check('node', 'scripts/checkPackage.mjs', '--languages'),
  },
  gitInstall: {
    group: 'rest',
    minutes: 1,
    cores: ALL_CORES,
    run: check('node', 'scripts/checkGitInstall.mjs'),
  },
  components: {
    group: 'rest',
    minutes: 2,
    cores: ALL_CORES,
    needsChromium: true,
    run: components,
  },
  interop: {
    group: 'rest',
    minutes: 6,
    after: ['buildNode'],
    cores: ALL_CORES,
    run: whereZooKeeperIs(interop),
  },
  network: {
    group: 'rest',
    minutes: 4,
    after: ['build', 'buildNode'],
    cores: ALL_CORES,
    needsChromium: true,
    run: whereNetworksAre(network),
  },
  browser: {
    group: 'rest',
    minutes: 26,
    scenarios: SPEC_FILES,
    after: ['build', 'buildNode', 'pages', 'site'],
    cores: ALL_CORES,
    needsChromium: true,
    run: specs,
  },
};
