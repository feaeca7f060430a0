import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { resolveCommand } from '../../../scripts/setup/programs.mjs';

/** With an empty PATH and no shell, as on Windows, where `npm`, `npx` and `.bin/vite` are not executables. */
const output = (name: string, ...args: readonly string[]): string =>
  execFileSync(...resolveCommand(name, args), { encoding: 'utf8', env: { PATH: '' } });

test.each(['npm', 'npx'])('%s starts without a shell and gets its arguments unchanged', (name) => {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-programs-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const npmFolder = join(folder, 'Program Files');
  mkdirSync(npmFolder);
  writeFileSync(
    join(npmFolder, `${name}-cli.js`),
    'console.log(JSON.stringify(process.argv.slice(2)))',
  );
  vi.stubEnv('npm_execpath', join(npmFolder, 'npm-cli.js'));
  const args = ['two words', 'a&b', '"quoted"', '%PATH%'];
  expect(JSON.parse(output(name, ...args))).toEqual(args);
});

test('a tool starts by its command’s name, which need not be its package’s name', () => {
  expect(output('playwright', '--version')).toMatch(/^Version \d+\./);
});

test('"node" is the Node that runs the script', () => {
  expect(output('node', '--print', 'process.execPath').trim()).toBe(process.execPath);
});

test('any other program is left to the PATH', () => {
  expect(resolveCommand('git', ['status'])).toEqual(['git', ['status']]);
});
