/** `npm start`: installs and builds what is missing, then serves the app and the room server on one port. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { ensureBuilt } from './build/targets.mjs';
import { ensureDependencies } from './setup/dependencies.mjs';

process.chdir(join(import.meta.dirname, '..'));
ensureDependencies();
ensureBuilt(['app', 'node']);
const server = spawn(process.execPath, ['dist/node/tabkeeper.js', ...process.argv.slice(2)], {
  stdio: 'inherit',
  // Before version 12, npm keeps the option of `npm start --no-open` for itself, and passes it on in this variable.
  env: { ...process.env, TABKEEPER_OPEN: process.env.npm_config_open === '' ? '0' : '1' },
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => server.kill(signal));
server.on('exit', (code, signal) => process.exit(signal ? 0 : (code ?? 1)));
