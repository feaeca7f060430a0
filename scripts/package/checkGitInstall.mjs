/**
 * `npm run suite -- git-install`: installs the package from a git repository, with `npm install git+<address>` and `npm ci`, and uses it. The
 * repository has these sources and no `dist`, so npm has to build the package (`postprepare`, scripts/build/buildPackage.mjs).
 * Node and the installing project are in folders with spaces in their names, as is usual on Windows.
 */
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { copySources } from '../suites/copySources.mjs';
import { run } from '../setup/programs.mjs';

const PROGRAM = `
  import { connect } from 'tabkeeper/client';
  import { Ensemble } from 'tabkeeper/testing';
  const ensemble = await Ensemble.start({ servers: 1 });
  const zk = await connect(ensemble.connectString);
  console.log(await zk.create('/greeting', 'hello'));
  await zk.close();
  await ensemble.close();`;

const project = resolve(import.meta.dirname, '../..');
const scratch = realpathSync.native(mkdtempSync(join(tmpdir(), 'tabkeeper-git-')));
const repository = join(scratch, 'repository');
const consumer = join(scratch, 'My Project');
const nodeFolder = join(scratch, 'Program Files', 'bin');
const node = join(nodeFolder, basename(process.execPath));
process.env.PATH = `${nodeFolder}${delimiter}${process.env.PATH}`;
/** In a hook, git's own variables point to the project's repository. */
const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !name.startsWith('GIT_')),
);

/** npm's scripts find this Node first on the PATH. It has to be a copy, since `process.execPath` resolves links. */
function copyNode() {
  mkdirSync(nodeFolder, { recursive: true });
  copyFileSync(process.execPath, node);
  // Builds from Homebrew and conda load their libraries from ../lib.
  const libraries = resolve(process.execPath, '../../lib');
  if (existsSync(libraries)) symlinkSync(libraries, join(nodeFolder, '../lib'), 'junction');
}

function makeRepository() {
  const git = (...args) => run('git', args, { cwd: repository, env });
  copySources(project, repository);
  git('init', '--quiet');
  git('config', 'user.name', 'Tabkeeper');
  git('config', 'user.email', 'tabkeeper@example.org');
  git('config', 'commit.gpgSign', 'false');
  git('add', '.');
  git('commit', '--quiet', '--no-verify', '--message', 'The sources');
  const built = git('ls-files', 'dist');
  if (built !== '') throw new Error(`the repository has built files: ${built}`);
}

function install() {
  mkdirSync(consumer);
  writeFileSync(join(consumer, 'package.json'), '{ "name": "consumer", "version": "1.0.0" }');
  const address = `git+${pathToFileURL(repository).href}`;
  // npm 12 installs nothing from git without the setting that the manual gives.
  const manual = readFileSync(join(project, 'docs/testing-details.md'), 'utf8');
  const [, settings] = /```ini\n([^`]*)```/.exec(manual) ?? [];
  if (settings === undefined) throw new Error('the manual has no settings for .npmrc');
  writeFileSync(join(consumer, '.npmrc'), settings);
  const options = ['--prefer-offline', '--no-audit', '--no-fund'];
  // Only the second command builds the package.
  run('npm', ['install', address, '--package-lock-only', ...options], { cwd: consumer, env });
  run('npm', ['ci', ...options], { cwd: consumer, env });
}

function use() {
  const { version } = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'));
  const output = run('npx', ['--no-install', 'tabkeeper', '--version'], { cwd: consumer, env });
  if (output.trim() !== version) throw new Error(`tabkeeper --version printed: ${output}`);
  writeFileSync(join(consumer, 'program.mjs'), PROGRAM);
  const created = run(node, ['program.mjs'], { cwd: consumer, env });
  if (created.trim() !== '/greeting') throw new Error(`the program printed: ${created}`);
}

try {
  copyNode();
  makeRepository();
  install();
  use();
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
