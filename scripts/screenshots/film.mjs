/** The screenshot of a failed test's film. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { save } from './stills.mjs';

const FAILING_TEST = `
import assert from 'node:assert';
import { test } from 'node:test';
import { connect, CreateMode } from '${import.meta.resolve('tabkeeper/client')}';
import { Ensemble } from '${import.meta.resolve('tabkeeper/testing')}';

test('the lock outlives its holder', async (context) => {
  const ensemble = await Ensemble.start({ servers: 3, test: context, filmData: true });
  const holder = await connect(ensemble.connectString);
  ensemble.step('Take the lock');
  await holder.create('/lock', '', { mode: CreateMode.EPHEMERAL });
  ensemble.step('Close the holder');
  await holder.close();
  ensemble.step('Kill the leader');
  await ensemble.kill(await ensemble.leader());
  await ensemble.waitForServing();
  const other = await connect(ensemble.connectString);
  await other.sync('/');
  const stat = await other.exists('/lock');
  await other.close();
  assert.ok(stat, '/lock is gone');
});`;

export async function captureFilm(context) {
  const cwd = mkdtempSync(join(tmpdir(), 'tabkeeper-film-'));
  try {
    const args = ['--test-reporter=tap', '--input-type=module', '--eval', FAILING_TEST];
    const { stdout } = spawnSync(process.execPath, args, {
      cwd,
      encoding: 'utf8',
      timeout: 60_000,
    });
    if (!stdout.includes('/lock is gone'))
      throw new Error(`The test did not fail as planned:\n${stdout}`);
    const films = join(cwd, 'tabkeeper-films');
    const page = await context.newPage();
    await page.goto('/inspect');
    await page.getByTestId('inspect-files').setInputFiles(
      join(
        films,
        readdirSync(films).find((name) => name.endsWith('.gz')),
      ),
    );
    await page.getByRole('button', { name: 'Servers' }).click();
    await page.getByTestId('member').first().waitFor();
    await save(page, 'film');
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
