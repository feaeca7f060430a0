/**
 * Every check and test suite. `runSuites.mjs` runs them in this order, so the longest of those that run side by side come first.
 *
 * - `tiers` names the tiers that run it, each with the arguments that it adds to the command.
 * - `needs` are passed to `scripts/prepare.mjs`.
 * - `isAlone` gives it the machine, because it keeps every core busy, or opens rooms in tests that are not retried.
 * - `isOneTest` counts its exit status. Any other suite must write a JSON report to `TEST_REPORT`.
 */

/** The command that runs each tier. */
export const TIERS = {
  check: 'npm run check',
  quick: 'npm test',
  gate: '.ci/run, after npm test',
  all: 'npm run test:all, after npm test',
  release: 'npm run test:release',
  weekly: 'npm run suite -- weekly',
};

const QUICK = { quick: '' };
const GATE = { gate: '', all: '' };
const ALL = { all: '' };
const RELEASE = { release: '' };
const WEEKLY = { weekly: '' };
const TAGGED = { gate: '--grep @gate', all: '' };

const BROWSER = 'app node pages site chromium';
const playwright = (options) => `playwright test --grep-invert=@journey ${options}`;
const vitest = (project) => `vitest run --project ${project}`;

const check = (purpose, tiers, command) => ({
  purpose,
  tiers: { check: '', ...tiers },
  command,
  isOneTest: true,
});

const TABLE = {
  'unit-fast': {
    purpose: 'the unit tests, except for the files named *.slow.test.ts',
    tiers: QUICK,
    command: vitest(
      'unit --project unit-isolated --reporter=./scripts/suites/progressReporter.mjs --reporter=json',
    ),
  },
  journey: {
    purpose: 'the main uses in real tabs: a quorum, a re-election and a shared link',
    tiers: QUICK,
    needs: 'app chromium',
    // Without the names, Playwright would compile every spec to find the tag.
    command: 'playwright test --grep @journey background.spec.ts quorum.spec.ts sharing.spec.ts',
  },
  lint: check(
    'likely mistakes in the code, with oxlint',
    QUICK,
    'oxlint --config scripts/config/oxlint.json --max-warnings 0',
  ),
  // svelte-check stays at 4.7. For TypeScript 7, 4.8 needs another package, and rewrites Svelte's installed types.
  types: check(
    'the types of the code for browsers, with Svelte files, against their older library',
    QUICK,
    'svelte-check --tsgo --tsconfig tsconfig.browser.json --fail-on-warnings',
  ),
  core: check(
    'that the core uses no DOM or Node API',
    QUICK,
    'node node_modules/@typescript/native/bin/tsc --noEmit -p scripts/config/tsconfig.core.json',
  ),
  build: {
    purpose: 'builds and packs once, so that suites do not write to the same folders',
    tiers: GATE,
    needs: 'package tarball pages site',
    isOneTest: true,
  },
  svelte: check(
    'ESLint, for Svelte files',
    GATE,
    'node --env-file=scripts/config/eslint.env node_modules/eslint/bin/eslint.js src --max-warnings 0',
  ),
  format: check('the formatting', GATE, 'oxfmt --check'),
  tsc: check(
    'the types as npx tsc and editors see them, without those of Svelte files',
    QUICK,
    'node node_modules/@typescript/native/bin/tsc --noEmit',
  ),
  imports: check(
    'the import rules between folders',
    GATE,
    'depcruise --config scripts/config/dependency-cruiser.cjs src',
  ),
  unused: check(
    'unused files, exports and dependencies',
    GATE,
    'knip --config scripts/config/knip.json',
  ),
  'unit-slow': {
    purpose: 'the slow unit tests, in an unbuilt copy whose path has a space',
    tiers: GATE,
    // More workers than a small machine has cores, because some files mostly wait for servers.
    command: 'node scripts/suites/testInClone.mjs --maxWorkers 3',
    isAlone: true,
  },
  durability: {
    purpose: 'browser tests of acknowledged writes and of large rooms, and a short chaos run',
    tiers: TAGGED,
    needs: BROWSER,
    command: playwright('--project=durability --project=demanding'),
    isAlone: true,
  },
  network: {
    purpose: 'rooms on open networks, behind NAT, without UDP, and when the network changes',
    tiers: ALL,
    needs: 'namespaces app node chromium',
    command: vitest('network'),
    isAlone: true,
  },
  released: {
    purpose:
      'the last release’s specs and every release’s browser data, against the packed package',
    tiers: { gate: 'stored.spec profile.spec', all: '' },
    needs: 'package tarball chromium',
    command: 'node test/installed/runReleasedSpecs.mjs',
    isAlone: true,
  },
  package: {
    purpose:
      'the packed package in an empty project, with the last release’s programs and every release’s data',
    tiers: GATE,
    needs: 'package tarball chromium',
    command: vitest('package'),
    isAlone: true,
  },
  examples: {
    purpose:
      'the Playwright examples of the manual, and the oldest Playwright, against the packed package',
    tiers: ALL,
    needs: 'package tarball chromium',
    command: vitest('examples'),
    isAlone: true,
  },
  firefox: {
    purpose: 'the Playwright fixtures of the packed package, in the system’s Firefox',
    tiers: ALL,
    needs: 'firefox package tarball',
    command: vitest('firefox'),
    isAlone: true,
  },
  rooms: {
    purpose: 'the other specs with rooms, also in Firefox and WebKit',
    tiers: TAGGED,
    needs: BROWSER,
    // More workers than a small machine has cores, because these tests often wait for timeouts.
    command: playwright('--project=rooms --workers=3'),
    isAlone: true,
  },
  pages: {
    purpose: 'the specs that open no room',
    tiers: TAGGED,
    needs: BROWSER,
    command: playwright('--project=pages --workers=50%'),
  },
  components: {
    purpose: 'single Svelte components in Chromium',
    tiers: GATE,
    needs: 'chromium',
    command: vitest('components'),
  },
  'git-install': {
    purpose: 'installing the package from git, where npm has to build it',
    tiers: ALL,
    command: 'node scripts/package/checkGitInstall.mjs',
    isOneTest: true,
  },
  unit: {
    purpose: 'all unit tests; --coverage reports their coverage',
    tiers: RELEASE,
    command: vitest('unit*'),
    isAlone: true,
  },
  mutants: {
    purpose: 'that the simulator detects known bugs',
    tiers: WEEKLY,
    command: 'node scripts/sim/simMutants.mjs',
    isOneTest: true,
  },
  'sim-rooms': {
    purpose: 'whole rooms in the simulator',
    tiers: { all: '--seeds 100', release: '--seeds 300', weekly: '--seeds 2000 --mutants' },
    command: 'node scripts/sim/simRooms.mjs',
    isOneTest: true,
  },
  languages: {
    purpose: 'the examples for pytest, JUnit, C and Jest',
    tiers: ALL,
    needs: 'languages package tarball',
    command: vitest('languages'),
  },
  compat: {
    purpose: 'the bundles, against the oldest browsers in scripts/config/browsers.json',
    tiers: GATE,
    needs: 'app client recipes',
    command: 'eslint --config scripts/config/eslint.bundles.js dist/app dist/browser',
    isOneTest: true,
  },
  'compat-css': {
    purpose: 'the style sheets, against the same browsers',
    tiers: GATE,
    needs: 'app',
    command: 'node scripts/suites/checkCss.mjs',
    isOneTest: true,
  },
  size: {
    purpose: 'the download size of the pages',
    tiers: GATE,
    needs: 'app',
    command: 'size-limit --config scripts/config/size-limit.js',
    isOneTest: true,
  },
  recipes: {
    purpose: 'each recipe under 500 fault schedules, and their mutants',
    tiers: WEEKLY,
    command: 'node scripts/sim/simRecipes.mjs --runs 500 --mutants',
    isAlone: true,
    isOneTest: true,
  },
  interop: {
    purpose: 'the servers, clients and data directories of ZooKeeper 3.10.0',
    tiers: { gate: 'interop/leaders', all: '', release: '' },
    needs: 'zookeeper node',
    command: vitest('interop'),
    isAlone: true,
  },
  'interop-3.9': {
    purpose: 'the servers and data directories of ZooKeeper 3.9.6',
    tiers: RELEASE,
    needs: 'zookeeper node',
    command: vitest('interop-3.9'),
    isAlone: true,
  },
  'interop-3.8': {
    purpose: 'the servers and data directories of ZooKeeper 3.8.0',
    tiers: RELEASE,
    needs: 'zookeeper node',
    command: vitest('interop-3.8'),
    isAlone: true,
  },
  'third-party': {
    purpose: 'Patroni and the tests of Debian’s kazoo, against tabs',
    tiers: RELEASE,
    needs: 'app node chromium',
    command: 'playwright test --project=third-party',
  },
  kafka: {
    purpose: 'two Kafka 3.9 brokers on three tabkeeper server processes',
    tiers: RELEASE,
    needs: 'kafka node',
    command: vitest('kafka'),
  },
  solr: {
    purpose: 'two SolrCloud 9.10 nodes on three tabs',
    tiers: RELEASE,
    needs: 'solr app node chromium',
    command: 'playwright test --project=solr',
    isAlone: true,
  },
  browser: {
    purpose: 'any browser spec, such as test/browser/room/room.spec.ts',
    needs: 'chromium',
    command: 'playwright test',
  },
  busy: {
    purpose: 'a browser spec ten times, while every core is kept busy',
    needs: BROWSER,
    command: 'node scripts/suites/busy.mjs',
  },
};

const words = (text = '') => text.split(' ').filter((word) => word !== '');

export const SUITES = Object.entries(TABLE).map(([name, suite]) => ({
  name,
  purpose: suite.purpose,
  tiers: Object.fromEntries(
    Object.entries(suite.tiers ?? {}).map(([tier, args]) => [tier, words(args)]),
  ),
  needs: words(suite.needs),
  command: words(suite.command),
  isAlone: suite.isAlone === true,
  isOneTest: suite.isOneTest === true,
}));
