/** Provides the Chromium that `tabkeeper/playwright` would launch. Installs one only if there is none. */
import { existsSync, readFileSync } from 'node:fs';
import { findSystemChromium } from '../../src/testing/playwright/systemChromium.ts';
import { installWithApt, isRoot } from './apt.mjs';
import { runVisibly } from './programs.mjs';

const CHROMIUM_ADVICE =
  'To get a browser, run npx playwright install chromium, or set CHROMIUM_PATH to an installed Chrome or Chromium.';

/** Imports late, because the dependencies may only just have been installed. */
export async function findChromium() {
  const { chromium } = await import('@playwright/test');
  const playwrightPath = chromium.executablePath();
  return findSystemChromium(playwrightPath, process.env) ?? playwrightPath;
}

/** Not Ubuntu, whose `chromium` package only installs a snap. */
const isDebian = () =>
  existsSync('/etc/os-release') && /^ID=debian$/m.test(readFileSync('/etc/os-release', 'utf8'));

const installDebians = () => isDebian() && installWithApt(['chromium']);
const installPlaywrights = () =>
  runVisibly('playwright', [
    'install',
    'chromium',
    ...(isRoot() && !isDebian() ? ['--with-deps'] : []),
  ]) === 0;

/** Returns the path of a Chromium, installing Playwright's or Debian's if necessary. */
export async function ensureChromium() {
  const { CHROMIUM_PATH } = process.env;
  const found = CHROMIUM_PATH || (await findChromium());
  if (existsSync(found)) return found;
  if (CHROMIUM_PATH)
    throw new Error(`CHROMIUM_PATH is ${found}, but there is no such file.\n${CHROMIUM_ADVICE}`);

  console.log('No Chromium found.');
  // Debian's package brings the libraries that a fresh machine lacks. Playwright's needs no root.
  const installers = isRoot()
    ? [installDebians, installPlaywrights]
    : [installPlaywrights, installDebians];
  for (const install of installers) if (await install()) return findChromium();
  throw new Error(`No Chromium could be found or installed.\n${CHROMIUM_ADVICE}`);
}
