/** Installs the packages of `requirements.txt` once, into a cache that all checkouts share. */

import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export const PYTHON = 'python3';
const REQUIREMENTS = fileURLToPath(new URL('requirements.txt', import.meta.url));
const CACHE = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'tabkeeper/python');

export const hasPip = (): boolean => spawnSync(PYTHON, ['-m', 'pip', '--version']).status === 0;

/** Resolves with the folder to put on `PYTHONPATH`. */
export async function installPackages(): Promise<string> {
  // Compiled packages work with only one version of Python.
  const version = execFileSync(PYTHON, ['--version']);
  const hash = createHash('sha256')
    .update(version)
    .update(readFileSync(REQUIREMENTS))
    .digest('hex');
  const folder = join(CACHE, hash.slice(0, 16));
  if (existsSync(folder)) return folder;
  mkdirSync(CACHE, { recursive: true });
  // Renamed when complete, so that an interrupted installation is never used.
  const partial = mkdtempSync(`${folder}.partial-`);
  try {
    const install = [
      'install',
      '--quiet',
      '--no-deps',
      '--target',
      partial,
      '--requirement',
      REQUIREMENTS,
    ];
    await promisify(execFile)(PYTHON, ['-m', 'pip', ...install]);
    if (!existsSync(folder)) renameSync(partial, folder);
    return folder;
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
}
