/** Installs Debian packages quietly, without their recommendations. Uses sudo only with consent or in CI. */
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline/promises';
import { run } from './programs.mjs';

/** RUNLEVEL=1 keeps Debian from starting the services that it installs. */
const APT = ['env', 'RUNLEVEL=1', 'DEBIAN_FRONTEND=noninteractive', 'apt-get', '-qq'];
const INSTALL = ['install', '--no-install-recommends', '--no-upgrade'];

export const isRoot = () => process.getuid?.() === 0;

async function consents(command) {
  if (!process.stdin.isTTY) return false;
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  const answer = await terminal.question(`Run ${command}? [y/N] `);
  terminal.close();
  return /^y(?:es)?$/i.test(answer.trim());
}

/** The words that run a command as root, or undefined if that is not allowed. */
async function rootPrefix(command) {
  if (isRoot()) return [];
  if (process.env.CI === 'true') return ['sudo', '-n'];
  return (await consents(command)) ? ['sudo'] : undefined;
}

let isUpdated = false;

/** Returns whether the packages were installed. If not, it has printed the reason or the command to run. */
export async function installWithApt(packages) {
  const command = ['sudo', 'apt-get', ...INSTALL, ...packages].join(' ');
  const prefix = existsSync('/etc/debian_version') ? await rootPrefix(command) : undefined;
  if (prefix === undefined) {
    console.log(`To install the missing packages on Debian, run: ${command}`);
    return false;
  }
  console.log(`Installing ${packages.join(', ')} ...`);
  const [program, ...args] = [...prefix, ...APT];
  try {
    if (!isUpdated) run(program, [...args, 'update'], {});
    isUpdated = true;
    run(program, [...args, '-y', ...INSTALL, ...packages], { maxBuffer: Infinity });
    return true;
  } catch (error) {
    console.error(error.message);
    return false;
  }
}
