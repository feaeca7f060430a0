/** Runs Playwright in the project of `project.mjs`: ours, or another version in a folder of its own. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { preferHeadlessShell } from '../../scripts/setup/systemPackages.mjs';
import { run, scratch, tarball } from './project.mjs';

/** A Playwright that does not support this Node can hang before its own timeouts start. */
const OWN_PLAYWRIGHT_LIMIT_MS = 300_000;

export const playwrightCli = join(scratch, 'node_modules/@playwright/test/cli.js');

/** Writes the configuration for the specs in a folder of the project. */
export function configureSpecs(testDir, { report, projects } = {}) {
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
}

/** Makes a folder a project of its own, with another Playwright than ours. */
export function installPlaywright(cwd, playwright) {
  writeFileSync(join(cwd, 'package.json'), '{ "name": "consumer", "version": "1.0.0" }');
  const options = ['--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund'];
  run('npm', ['install', tarball, playwright, ...options], { cwd });
}

export function runOwnPlaywright(cwd, use) {
  const config = JSON.stringify({ workers: 1, reporter: 'list', use });
  writeFileSync(join(cwd, 'playwright.config.mjs'), `export default ${config};`);
  const cli = join(cwd, 'node_modules/@playwright/test/cli.js');
  console.log(
    run(process.execPath, [cli, 'test'], { cwd, timeout: OWN_PLAYWRIGHT_LIMIT_MS }).trim(),
  );
}
