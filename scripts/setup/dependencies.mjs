/**
 * Installs the dependencies if `node_modules` does not match the lock file, so that a fresh clone needs only one
 * command.
 */
import '../../bin/checkNode.cjs';
import { existsSync, readFileSync } from 'node:fs';
import { runVisibly } from './programs.mjs';

/** npm writes this after a successful install. */
const INSTALLED = 'node_modules/.package-lock.json';

const packagesIn = (lock) => JSON.parse(readFileSync(lock, 'utf8')).packages;

/** Optional packages are ignored, because most are for other platforms. */
function installed() {
  if (!existsSync(INSTALLED)) return false;
  const here = packagesIn(INSTALLED);
  return Object.entries(packagesIn('package-lock.json')).every(
    ([path, { version, optional }]) => path === '' || optional || here[path]?.version === version,
  );
}

/** Exits the process if npm fails. */
export function ensureDependencies() {
  if (installed()) return;
  console.log('Installing dependencies (npm ci) ...');
  // Callers build what they need, and no dependency needs an install script.
  const status = runVisibly('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund']);
  if (status !== 0) {
    console.error('npm ci failed; see the lines above.');
    process.exit(status);
  }
}
