/** An empty project in a temporary folder, in which the tests install the tarball of `scripts/package/pack.mjs`. */
import {
  cpSync,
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
import { run as runAnywhere } from '../../scripts/setup/programs.mjs';

export const PROGRAM_LIMIT_MS = 30_000;
/** Long enough for three pages to load and elect a leader on a busy machine. */
export const TABS_LIMIT_MS = 120_000;
/** Its folder in test/package/released also has programs. Those of earlier releases have only stored data. */
export const LAST_RELEASE = '3.1.0';
const RECIPES = ['docs/testing-with-tabkeeper.md', 'docs/testing-details.md'];
const CONSUMER_TOOLS = ['typescript', '@types/node', 'undici-types', '@playwright/test'];

export const project = resolve(import.meta.dirname, '../..');
export const scratch = realpathSync.native(mkdtempSync(join(tmpdir(), 'tabkeeper-package-')));
export const installed = join(scratch, 'node_modules/tabkeeper');
export const json = (file) => JSON.parse(readFileSync(file, 'utf8'));
const { filename, integrity } = json(join(project, 'dist/tarball/packed.json'));
export const tarball = join(scratch, filename);

export const run = (command, args, options = {}) =>
  runAnywhere(command, args, { cwd: scratch, ...options });

export const removeProject = () => rmSync(scratch, { recursive: true, force: true });

/** Installs into an empty project. Its lock file is derived from ours, so that npm can use its cache. */
export function install() {
  cpSync(join(project, 'dist/tarball', filename), tarball);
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
export const listFiles = (folder, pattern) =>
  readdirSync(join(scratch, folder), { recursive: true })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => pattern.test(path))
    .map((path) => `${folder}/${path}`);

/** Compiles the programs for Node, including those of the last release. */
export function compilePrograms() {
  const inNode = { types: ['node'], module: 'nodenext', moduleResolution: 'nodenext' };
  compile(['types.ts', ...listFiles(`released/${LAST_RELEASE}`, /^[^/]*\.ts$/)], inNode);
}

export function compilePages() {
  compile(['browser/consumer.ts', `released/${LAST_RELEASE}/browser/page.ts`], {
    module: 'esnext',
    moduleResolution: 'bundler',
    customConditions: ['browser'],
    skipLibCheck: true,
  });
}

/** The first `js` or `ts` example under that heading of the testing page. */
export function recipe(heading) {
  const page = RECIPES.map((file) => readFileSync(join(project, file), 'utf8')).join('\n');
  const section = page.split(`# ${heading}\n`)[1]?.split(/\n##+ /)[0];
  const code = section && /```(?:js|ts)\n([\s\S]*?)```/.exec(section)?.[1];
  if (!code) throw new Error(`the manual has no example under "${heading}"`);
  return code;
}
