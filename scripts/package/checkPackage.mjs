/**
 * Installs the tarball of `pack.mjs` in an empty project and uses it there. `--suite` selects the steps:
 *
 * - `package`: the types, publint and attw, every command, failed tests in Vitest and node:test, the recipes in
 *   docs/testing-with-tabkeeper.md, the last release's programs, and every release's data directories (test/package/released)
 * - `examples`: docs/examples/playwright, and failed tests and the fixtures on the latest and the oldest supported Playwright
 * - `released`: the last release's Playwright specs, and every release's browser data. Other arguments select files.
 * - `firefox`: the manual's test, a partition, a crash and a restart of the browser, in the system's Firefox
 * - `languages`: the examples for pytest, JUnit, C and Jest
 *
 * `--only <pattern>` selects steps by name. Later steps use the programs that the `types` step compiles.
 */
import { execFile, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { checkCommands, InstalledProgram } from './packageCommands.mjs';
import { checkFailures } from './packageFailures.mjs';
import { checkNotices } from './packageNotices.mjs';
import { simulateInJest, simulateInNodeTest, simulateInVitest } from './packageRunners.mjs';
import { checkDocumentedTypes, checkExactExports } from './packageTypes.mjs';
import { resolveCommand, run as runAnywhere } from '../setup/programs.mjs';
import { findFirefox, preferHeadlessShell } from '../setup/systemPackages.mjs';

const PROGRAM_LIMIT_MS = 30_000;
/** Long enough for three pages to load and elect a leader on a busy machine. */
const TABS_LIMIT_MS = 120_000;
const RELEASE_CHECK_LIMIT_MS = 120_000;
/** A Playwright that does not support this Node can hang before its own timeouts start. */
const OWN_PLAYWRIGHT_LIMIT_MS = 300_000;
/** Its folder in test/package/released also has programs. Those of earlier releases have only stored data. */
const LAST_RELEASE = '0a9e814a';
const RECIPES = ['docs/testing-with-tabkeeper.md', 'docs/testing-details.md'];
const API_PAGES = ['docs/api.md', 'docs/all-events.md', 'docs/formats.md'];
const IN_NODE = 'An ensemble in Node';
/** The room server's address in the recipes. */
const DEFAULT_LINK = 'http://127.0.0.1:8080/';
/** The size limit of a client entry point, which must not include the server. */
const CLIENT_LIMIT_BYTES = 176_000;
const CONSUMER_TOOLS = ['typescript', '@types/node', 'undici-types', '@playwright/test'];
/** It drives a stock Firefox over WebDriver BiDi. Playwright 1.66.1 sends a command that Firefox 157 rejects. */
const PLAYWRIGHT_FOR_FIREFOX = '@playwright/test@1.64.1';
const project = resolve(import.meta.dirname, '../..');
const scratch = realpathSync.native(mkdtempSync(join(tmpdir(), 'tabkeeper-package-')));
const installed = join(scratch, 'node_modules/tabkeeper');
const playwrightCli = join(scratch, 'node_modules/@playwright/test/cli.js');
const json = (file) => JSON.parse(readFileSync(file, 'utf8'));

const run = (command, args, options = {}) =>
  runAnywhere(command, args, { cwd: scratch, ...options });

const projectTool = (name, ...args) => run(name, args, { cwd: project });

function copyTarball() {
  const packed = json(join(project, 'dist/tarball/packed.json'));
  cpSync(join(project, 'dist/tarball', packed.filename), join(scratch, packed.filename));
  return packed;
}

/** Installs into an empty project. Its lock file is derived from ours, so that npm can use its cache. */
function install({ filename, integrity }) {
  const own = json(join(project, 'package.json'));
  const { packages } = json(join(project, 'package-lock.json'));
  const { name, version, dependencies, bin, engines, peerDependencies, peerDependenciesMeta } = own;
  const root = { name: 'consumer', version: '1.0.0', dependencies: { [name]: `file:${filename}` } };
  const entries = Object.keys(dependencies).map((dependency) => [
    `node_modules/${dependency}`,
    packages[`node_modules/${dependency}`],
  ]);
  const lock = {
    name: root.name,
    version: root.version,
    lockfileVersion: 3,
    requires: true,
    packages: {
      '': root,
      ...Object.fromEntries(entries),
      [`node_modules/${name}`]: {
        version,
        resolved: `file:${filename}`,
        integrity,
        dependencies,
        bin,
        engines,
        peerDependencies,
        peerDependenciesMeta,
      },
    },
  };
  writeFileSync(join(scratch, 'package.json'), JSON.stringify({ ...root, type: 'commonjs' }));
  writeFileSync(join(scratch, 'package-lock.json'), JSON.stringify(lock));
  run('npm', ['ci', '--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund']);
  cpSync(join(project, 'test/package'), scratch, { recursive: true });
  for (const tool of CONSUMER_TOOLS) {
    const link = join(scratch, 'node_modules', tool);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(project, 'node_modules', tool), link, 'junction');
  }
}

/** Compiles consumer programs against the installed types, into `compiled`. */
function compile(files, compilerOptions) {
  const defaults = {
    target: 'ES2022',
    lib: ['ES2023', 'DOM', 'ESNext.Disposable'],
    types: [],
    strict: true,
    skipDefaultLibCheck: true,
    outDir: 'compiled',
    rootDir: '.',
  };
  const config = { compilerOptions: { ...defaults, ...compilerOptions }, files };
  writeFileSync(join(scratch, 'tsconfig.json'), JSON.stringify(config));
  run(process.execPath, [join(project, 'node_modules/typescript/bin/tsc'), '-p', '.']);
}

/** The files in `folder` of the scratch project whose path matches, relative to that project. */
const listFiles = (folder, pattern) =>
  readdirSync(join(scratch, folder), { recursive: true })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => pattern.test(path))
    .map((path) => `${folder}/${path}`);

function types() {
  if (existsSync(join(installed, 'dist/types/core/quorum'))) {
    throw new Error('a public declaration file imports those of the server');
  }
  const inNode = { types: ['node'], module: 'nodenext', moduleResolution: 'nodenext' };
  compile(['types.ts', ...listFiles(`released/${LAST_RELEASE}`, /^[^/]*\.ts$/)], inNode);
  compilePages();
}

function compilePages() {
  compile(['browser/consumer.ts', `released/${LAST_RELEASE}/browser/page.ts`], {
    module: 'esnext',
    moduleResolution: 'bundler',
    customConditions: ['browser'],
    skipLibCheck: true,
  });
}

const lintPackage = ({ filename }) => {
  projectTool('publint', '--strict', join(scratch, filename));
  projectTool('attw', join(scratch, filename), '--format', 'ascii');
};

/** The files of this package that importing `file` loads. */
function importedFiles(file, done = new Set()) {
  if (done.has(file)) return done;
  done.add(file);
  const imports = readFileSync(file, 'utf8').matchAll(/(?:from|import)\s*["'](\.[^"']+)["']/g);
  for (const [, path] of imports) importedFiles(join(dirname(file), path), done);
  return done;
}

/** Checks the size of a client entry point, and that none of its sources matches `forbidden`. */
function clientIsSmall(entry, forbidden) {
  const files = [...importedFiles(join(installed, entry))];
  const bytes = files.reduce((sum, file) => sum + readFileSync(file).length, 0);
  const sources = files
    // The source maps stay in the project.
    .map((file) => join(project, `${file.slice(installed.length)}.map`))
    .filter((file) => existsSync(file))
    .flatMap((file) => json(file).sources);
  const unwanted = sources.find((source) => forbidden.test(source));
  if (unwanted) throw new Error(`${entry} loads ${unwanted}`);
  if (sources.length === 0) throw new Error(`${entry} has no source maps to check`);
  if (bytes > CLIENT_LIMIT_BYTES) throw new Error(`${entry} loads ${bytes} bytes`);
}

function clientsAreSmall() {
  clientIsSmall(
    'dist/node/client.js',
    /src\/(core\/(quorum|server|storage)|platform\/browser|room)\//,
  );
  // A page's client reaches its tab through the pipes in `room/transport`.
  clientIsSmall(
    'dist/browser/client.js',
    /src\/(core\/(quorum|server|storage)|platform\/node|room(?!\/transport))\//,
  );
  for (const folder of ['node', 'browser']) {
    clientIsSmall(
      `dist/${folder}/recipes.js`,
      /src\/(core\/(quorum|server|storage)|platform|room)\//,
    );
  }
  const { exports } = json(join(installed, 'package.json'));
  for (const entry of ['./client', './recipes']) {
    const page = readFileSync(join(installed, exports[entry].browser.default), 'utf8');
    const forbidden = /(?:from|import)\s*\(?["'][^"']+["']/.exec(page)?.[0];
    if (forbidden) throw new Error(`${entry} for browsers is not self-contained: ${forbidden}`);
  }
}

/** The first `js` or `ts` example under that heading of the testing page. */
function recipe(heading) {
  const page = RECIPES.map((file) => readFileSync(join(project, file), 'utf8')).join('\n');
  const section = page.split(`# ${heading}\n`)[1]?.split(/\n##+ /)[0];
  const code = section && /```(?:js|ts)\n([\s\S]*?)```/.exec(section)?.[1];
  if (!code) throw new Error(`the manual has no example under "${heading}"`);
  return code;
}

/** Asynchronous, because the room server's output must be read while the example runs. */
async function expectHello(file, code, limitMs = PROGRAM_LIMIT_MS) {
  writeFileSync(join(scratch, file), code);
  const { stdout } = await promisify(execFile)(process.execPath, [file], {
    cwd: scratch,
    timeout: limitMs,
  });
  if (stdout.trim() !== 'hello') throw new Error(`the example ${file} printed: ${stdout}`);
}

const nodeRecipe = () => expectHello('example.mjs', recipe(IN_NODE));

/**
 * Jest uses the `require` export, whereas Node's `require` would pick the ES module. Like Jest, a `.cjs` file
 * fails on any `import`.
 */
function asInJest() {
  const { exports } = json(join(installed, 'package.json'));
  const fileOf = (entry) => JSON.stringify(join(installed, exports[`.${entry}`].require.default));
  const body = recipe(IN_NODE).replaceAll(
    /^import (\{.*\}) from 'tabkeeper(.*)';$/gm,
    (_, names, entry) => `const ${names} = require(${fileOf(entry)});`,
  );
  return expectHello('example.cjs', `void (async () => {\n${body}\n})();`);
}

/** Every build of the recipes must recognise the errors of a client from another build. */
const recipeBuilds = () =>
  run(process.execPath, ['recipes/builds.mjs'], { timeout: PROGRAM_LIMIT_MS });

/** Starts an ensemble, forwards its first output, then kills either itself or `npx`. */
const DYING_PARENT = `
  const [victim, stdin] = process.argv.slice(1);
  const child = require('node:child_process').spawn(
    ...${JSON.stringify(resolveCommand('npx', ['--no-install', 'tabkeeper', 'ensemble', '--servers', '1']))},
    { stdio: [stdin, 'pipe', 'inherit'] });
  child.stdout.once('data', (line) => {
    require('node:fs').writeSync(1, line);
    process.kill(victim === 'npx' ? child.pid : process.pid, 'SIGKILL');
  });`;

/** Tested both with a stdin pipe, which closes when the parent dies, and without one. */
async function exitsWithItsParent() {
  for (const [victim, stdin] of [
    ['parent', 'pipe'],
    ['npx', 'ignore'],
  ]) {
    const { stdout } = spawnSync(process.execPath, ['-e', DYING_PARENT, victim, stdin], {
      cwd: scratch,
      encoding: 'utf8',
      timeout: PROGRAM_LIMIT_MS,
    });
    const { faults } = JSON.parse(stdout);
    const endMs = performance.now() + PROGRAM_LIMIT_MS;
    while (await isReachable(faults)) {
      if (performance.now() > endMs) {
        throw new Error(`an ensemble outlived its ${victim} (stdin: ${stdin})`);
      }
    }
  }
}

const isReachable = (address) =>
  fetch(address).then(
    () => true,
    () => false,
  );

function otherLanguages() {
  const jars = ['zookeeper', 'junit4', 'hamcrest-core'].map(
    (name) => `/usr/share/java/${name}.jar`,
  );
  const classPath = [...jars, 'recipes'].join(':');
  const limited = { timeout: TABS_LIMIT_MS };
  run('/usr/bin/python3', ['-m', 'pytest', 'recipes/test_lock.py'], limited);
  run('javac', ['-cp', classPath, 'recipes/LockTest.java']);
  run('java', ['-cp', classPath, 'org.junit.runner.JUnitCore', 'LockTest'], limited);
  run('cc', ['-DTHREADED', 'recipes/lock.c', '-lzookeeper_mt', '-o', 'lock']);
  run('./lock', [], limited);
}

function releaseChecks() {
  for (const file of listFiles('released', /\.check\.mjs$/)) {
    run(process.execPath, [file], { timeout: RELEASE_CHECK_LIMIT_MS });
  }
}

const runWithRoomServer = (code) =>
  new InstalledProgram(scratch).withRoomServer((link) =>
    expectHello('anyTool.mjs', code.replace(DEFAULT_LINK, link), TABS_LIMIT_MS),
  );

const anyToolRecipe = () => runWithRoomServer(recipe('With another tool'));

/** The programs in the last release's manual that are not Playwright specs. */
async function releasedRecipes() {
  const read = (name) =>
    readFileSync(join(scratch, 'released', LAST_RELEASE, 'examples', name), 'utf8');
  await expectHello('released.mjs', read('inNode.mjs'));
  await runWithRoomServer(read('anotherTool.mjs'));
}

/** The Playwright recipe and a test that fails, in a folder without a configuration: the fixtures have to find the browser. */
function withPlaywrightDefaults() {
  const cwd = join(scratch, 'defaults');
  const playwright = (file, status) =>
    run('node', [playwrightCli, 'test', file, '--output', 'results'], { cwd, status });
  writeFileSync(join(cwd, 'example.spec.ts'), recipe('A room of tabs in Playwright'));
  playwright('example.spec.ts', 0);
  const output = playwright('failing.spec.ts', 1);
  const film = readdirSync(cwd, { recursive: true }).find((file) =>
    file.endsWith('what-happened.film.gz'),
  );
  const text = film === undefined ? '' : gunzipSync(readFileSync(join(cwd, film))).toString();
  for (const note of ['a step of an extended test', 'failing on purpose']) {
    if (!text.includes(note)) throw new Error(`the film lacks "${note}":\n${output}`);
  }
}

/** Runs the Playwright specs in a folder of the scratch project. */
function runSpecs(testDir, { filters = [], report, projects } = {}) {
  const executablePath = preferHeadlessShell(process.env.CHROMIUM_PATH);
  const config = {
    testDir,
    projects,
    timeout: 90_000,
    // These specs check acknowledged writes, and so are never retried. A second room would compete for the cores.
    workers: 1,
    reporter: [['list'], ...(report ? [['json', { outputFile: report }]] : [])],
    use: { launchOptions: { args: ['--no-sandbox'], executablePath } },
  };
  writeFileSync(
    join(scratch, 'playwright.config.mjs'),
    `export default ${JSON.stringify(config)};`,
  );
  console.log(run(process.execPath, [playwrightCli, 'test', ...filters]).trim());
}

function releasedSpecs(_, filters) {
  // The examples find their applications in their own test directory.
  const projects = [{ testIgnore: 'examples/*' }, { testDir: `released/${LAST_RELEASE}/examples` }];
  runSpecs('released', { filters, projects, report: process.env.TEST_REPORT });
}

function pageRecipe() {
  writeFileSync(join(scratch, 'recipes/page.js'), recipe('A page as a client of a tab'));
  runSpecs('recipes');
}

/** The examples as the manual tells users to run them. */
function playwrightExamples() {
  cpSync(join(installed, 'docs/examples/playwright'), join(scratch, 'cluster-tests'), {
    recursive: true,
  });
  writeFileSync(join(scratch, 'cluster-tests/manual.spec.ts'), recipe('Your own application'));
  console.log(run(process.execPath, [playwrightCli, 'test', '--config', 'cluster-tests']).trim());
}

/** Makes a folder a project of its own, with another Playwright than ours. */
function installPlaywright(cwd, filename, playwright) {
  writeFileSync(join(cwd, 'package.json'), '{ "name": "consumer", "version": "1.0.0" }');
  const options = ['--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund'];
  run('npm', ['install', join(scratch, filename), playwright, ...options], { cwd });
}

function runOwnPlaywright(cwd, use) {
  const config = JSON.stringify({ workers: 1, reporter: 'list', use });
  writeFileSync(join(cwd, 'playwright.config.mjs'), `export default ${config};`);
  const cli = join(cwd, 'node_modules/@playwright/test/cli.js');
  console.log(
    run(process.execPath, [cli, 'test'], { cwd, timeout: OWN_PLAYWRIGHT_LIMIT_MS }).trim(),
  );
}

async function onOldestPlaywright({ filename }) {
  const cwd = join(scratch, 'oldest');
  const range = json(join(project, 'package.json')).peerDependencies['@playwright/test'];
  installPlaywright(cwd, filename, `@playwright/test@${range.replace('>=', '')}.0`);
  // It asks for the old headless mode, which today's Chromium no longer has.
  const launchOptions = { ignoreDefaultArgs: ['--headless'], args: ['--headless=new'] };
  runOwnPlaywright(cwd, { launchOptions });
  await checkFailures(cwd, 'playwright', { launchOptions });
}

function inFirefox({ filename }) {
  const cwd = join(scratch, 'firefox');
  installPlaywright(cwd, filename, PLAYWRIGHT_FOR_FIREFOX);
  writeFileSync(join(cwd, 'example.spec.ts'), recipe('A room of tabs in Playwright'));
  writeFileSync(join(cwd, 'restart.spec.ts'), recipe('Restart the browser'));
  const launchOptions = { executablePath: findFirefox() };
  runOwnPlaywright(cwd, { browserName: 'firefox', channel: 'moz-firefox', launchOptions });
}

const PACKAGE_STEPS = [
  ['types', types],
  [
    'documented types are exported',
    () =>
      checkDocumentedTypes(
        installed,
        API_PAGES.map((page) => join(project, page)),
      ),
  ],
  ['the exports are exactly the typed ones', () => checkExactExports(installed)],
  ['third-party notices', () => checkNotices(installed, project)],
  ['publint and attw', lintPackage],
  ['the client entry points load no server code', clientsAreSmall],
  ['every command', () => checkCommands(new InstalledProgram(scratch))],
  ['recipe: an ensemble in Node', nodeRecipe],
  ['the same recipe, loaded as Jest does', asInJest],
  ['every build of tabkeeper/recipes', recipeBuilds],
  ['simulate() in node:test', () => simulateInNodeTest(project, scratch)],
  ['simulate() in Vitest', () => simulateInVitest(project, scratch)],
  ['failed tests in node:test', () => checkFailures(scratch, 'node:test')],
  ['failed tests in Vitest', () => checkFailures(scratch, 'vitest')],
  ['an ensemble exits with its parent', exitsWithItsParent],
  ['programs of the last release, and data directories of all', releaseChecks],
  ['recipes of the last release', releasedRecipes],
  ['recipe: tabs with another tool', anyToolRecipe],
  ['recipe: tabs in Playwright, without a configuration', withPlaywrightDefaults],
  ['recipe: a page as a client of a tab', pageRecipe],
];
const SUITES = {
  package: PACKAGE_STEPS,
  examples: [
    ['the Playwright examples', playwrightExamples],
    ['failed tests in Playwright', () => checkFailures(scratch, 'playwright')],
    ['the fixtures on the oldest Playwright', onOldestPlaywright],
  ],
  released: [
    ['the scripts of the pages', compilePages],
    ['specs of the last release, and stored data of all', releasedSpecs],
  ],
  firefox: [['the fixtures in a stock Firefox', inFirefox]],
  languages: [
    ['recipes: tests in other languages', otherLanguages],
    ['simulate() in Jest', () => simulateInJest(project, scratch)],
  ],
};

try {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      suite: { type: 'string', default: 'package' },
      only: { type: 'string', default: '' },
    },
  });
  const { suite, only } = values;
  const steps = (SUITES[suite] ?? []).filter(([name]) => new RegExp(only).test(name));
  if (steps.length === 0) throw new Error(`no step matches --suite ${suite} --only "${only}"`);
  const packed = copyTarball();
  install(packed);
  const failures = [];
  for (const [name, step] of steps) {
    const started = performance.now();
    try {
      await step(packed, positionals);
      console.log(`ok ${name} (${((performance.now() - started) / 1000).toFixed(1)} s)`);
    } catch (error) {
      failures.push(`FAILED ${name}: ${error.message}`);
    }
  }
  if (failures.length > 0) throw new Error(failures.join('\n'));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
