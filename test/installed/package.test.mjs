/** The packed package in an empty project: its types, its commands, the manual's programs, and those of the last release. */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { resolveCommand } from '../../scripts/setup/programs.mjs';
import { checkClients } from './clientSize.mjs';
import { checkCommands, InstalledProgram } from './commands.mjs';
import { checkDocumentedTypes, checkExactExports } from './declarations.mjs';
import { checkFailures } from './failures.mjs';
import { checkNotices } from './notices.mjs';
import { configureSpecs, playwrightCli } from './playwright.mjs';
import {
  compilePages,
  compilePrograms,
  install,
  installed,
  json,
  LAST_RELEASE,
  listFiles,
  PROGRAM_LIMIT_MS,
  project,
  recipe,
  removeProject,
  run,
  scratch,
  TABS_LIMIT_MS,
  tarball,
} from './project.mjs';
import { simulateInNodeTest, simulateInVitest } from './runners.mjs';

const RELEASE_CHECK_LIMIT_MS = 120_000;
const API_PAGES = ['docs/api.md', 'docs/all-events.md', 'docs/formats.md'];
const IN_NODE = 'An ensemble in Node';
/** The room server's address in the recipes. */
const DEFAULT_LINK = 'http://127.0.0.1:8080/';

beforeAll(install);
afterAll(removeProject);

/** Asynchronous, because the room server's output must be read while the example runs. */
async function expectHello(file, code, limitMs = PROGRAM_LIMIT_MS) {
  writeFileSync(join(scratch, file), code);
  const options = { cwd: scratch, timeout: limitMs };
  const { stdout } = await promisify(execFile)(process.execPath, [file], options);
  expect(stdout.trim()).toBe('hello');
}

const runWithRoomServer = (code) =>
  new InstalledProgram(scratch).withRoomServer((link) =>
    expectHello('anyTool.mjs', code.replace(DEFAULT_LINK, link), TABS_LIMIT_MS),
  );

test('no public declaration file imports those of the server', () => {
  expect(existsSync(join(installed, 'dist/types/core/quorum'))).toBe(false);
});

test('the documented types are exported', () =>
  checkDocumentedTypes(
    installed,
    API_PAGES.map((page) => join(project, page)),
  ));

test('the exports are exactly the typed ones', () => checkExactExports(installed));

test('the package has the notices of the code that it bundles', () =>
  checkNotices(installed, project));

test('publint and attw accept the package', () => {
  run('publint', ['--strict', tarball], { cwd: project });
  // This profile checks every resolution mode that reads `exports`. TypeScript 7 has no other.
  run('attw', [tarball, '--profile', 'node16', '--format', 'ascii'], { cwd: project });
});

test('the client entry points load no server code', checkClients);

test('every command works', () => checkCommands(new InstalledProgram(scratch)));

test('the manual’s ensemble in Node works', () => expectHello('example.mjs', recipe(IN_NODE)));

// Jest uses the `require` export, whereas Node's `require` would pick the ES module. Like Jest, a `.cjs` file fails on any `import`.
test('the manual’s ensemble in Node works when it is loaded as Jest does', () => {
  const { exports } = json(join(installed, 'package.json'));
  const fileOf = (entry) => JSON.stringify(join(installed, exports[`.${entry}`].require.default));
  const body = recipe(IN_NODE).replaceAll(
    /^import (\{.*\}) from 'tabkeeper(.*)';$/gm,
    (_, names, entry) => `const ${names} = require(${fileOf(entry)});`,
  );
  return expectHello('example.cjs', `void (async () => {\n${body}\n})();`);
});

test('every build of the recipes recognises the errors of a client from another build', () => {
  run(process.execPath, ['recipes/builds.mjs'], { timeout: PROGRAM_LIMIT_MS });
});

test('simulate() works in node:test', () => simulateInNodeTest(project, scratch));

test('simulate() works in Vitest', () => simulateInVitest(project, scratch));

test.for(['node:test', 'vitest'])('each failed test gets its report in %s', (runner) =>
  checkFailures(scratch, runner),
);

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

const isReachable = (address) =>
  fetch(address).then(
    () => true,
    () => false,
  );

// A stdin pipe closes when the parent dies, so one case has none.
test.for([
  ['parent', 'pipe'],
  ['npx', 'ignore'],
])('an ensemble exits when its %s is killed (stdin: %s)', async ([victim, stdin]) => {
  const { stdout } = spawnSync(process.execPath, ['-e', DYING_PARENT, victim, stdin], {
    cwd: scratch,
    encoding: 'utf8',
    timeout: PROGRAM_LIMIT_MS,
  });
  const { faults } = JSON.parse(stdout);
  await expect.poll(() => isReachable(faults), { timeout: PROGRAM_LIMIT_MS }).toBe(false);
});

test('the manual’s recipe for another tool works', () =>
  runWithRoomServer(recipe('With another tool')));

test('the last release’s examples for Node and for another tool work', async () => {
  const read = (name) =>
    readFileSync(join(scratch, 'released', LAST_RELEASE, 'examples', name), 'utf8');
  await expectHello('released.mjs', read('inNode.mjs'));
  await runWithRoomServer(read('anotherTool.mjs'));
});

// The folder has no configuration, so the fixtures have to find the browser.
test('the manual’s Playwright test works by default, and a failed test has a recording', () => {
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
});

describe('programs that compile against the installed types', () => {
  beforeAll(() => {
    compilePrograms();
    compilePages();
  });

  test('the last release’s programs work, and the data directories of every release open', () => {
    const files = listFiles('released', /\.check\.mjs$/);
    expect(files).not.toEqual([]);
    for (const file of files) run(process.execPath, [file], { timeout: RELEASE_CHECK_LIMIT_MS });
  });

  test('the manual’s page works as a client of a tab', () => {
    writeFileSync(join(scratch, 'recipes/page.js'), recipe('A page as a client of a tab'));
    configureSpecs('recipes');
    run(process.execPath, [playwrightCli, 'test']);
  });
});
