/**
 * Starts programs without a shell, so that paths and arguments need no quoting. On Windows, `npm`, `npx` and the files in
 * `node_modules/.bin` are batch files, which only a shell can run. So these are started as the scripts behind them, by this Node.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const PROJECT = fileURLToPath(new URL('../..', import.meta.url));

/** The script of `npm` or `npx`: of the npm that started this process, or else of the one that Node's Windows installer adds. */
function findNpmScript(name) {
  const folders = [
    ...(process.env.npm_execpath ? [dirname(process.env.npm_execpath)] : []),
    join(dirname(process.execPath), 'node_modules/npm/bin'),
  ];
  return folders.map((folder) => join(folder, `${name}-cli.js`)).find((file) => existsSync(file));
}

/** The script of a command that one of the project's development dependencies provides. */
function findToolScript(name) {
  const readJson = (file) => JSON.parse(readFileSync(join(PROJECT, file), 'utf8'));
  const { packages } = readJson('package-lock.json');
  for (const dependency of Object.keys(packages[''].devDependencies)) {
    const folder = `node_modules/${dependency}`;
    const script = packages[folder].bin?.[name];
    if (script !== undefined) return join(PROJECT, folder, script);
  }
  return undefined;
}

/** The file and the arguments for `spawn`. `name` is `node`, `npm`, `npx`, a tool of the project, or any other program. */
export function resolveCommand(name, args) {
  if (name === 'node') return [process.execPath, args];
  const script = name === 'npm' || name === 'npx' ? findNpmScript(name) : findToolScript(name);
  return script === undefined ? [name, args] : [process.execPath, [script, ...args]];
}

/** Runs a command on this terminal and returns its exit status. */
export function runVisibly(name, args, options = {}) {
  const { status, error } = spawnSync(...resolveCommand(name, args), {
    stdio: 'inherit',
    ...options,
  });
  if (error !== undefined) console.error(`Cannot run ${name}: ${error.message}`);
  return status ?? 1;
}

/** Runs a command and returns its stdout. Throws with its output unless it exits with `status`. */
export function run(name, args, { status = 0, ...options }) {
  const result = spawnSync(...resolveCommand(name, args), { encoding: 'utf8', ...options });
  if (result.status === status) return result.stdout;
  const output = `${result.stdout ?? ''}${result.stderr ?? ''}${result.error?.message ?? ''}`;
  throw new Error(`${name} ${args.join(' ')} exited with status ${result.status}:\n${output}`);
}
