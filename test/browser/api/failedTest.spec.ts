/**
 * A failed test saves a film that the inspector can play. It contains node data only on request.
 */

import { execFile } from 'node:child_process';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { resolveCommand } from '../../../scripts/setup/programs.mjs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from '../harness/servers.ts';

const RESULTS = 'test-results/failing';

/** Runs the tests in that file, which all fail, and returns their films. */
async function filmsOf(file: string, failedCount: number, output = ''): Promise<readonly string[]> {
  const config = 'test/browser/failing/playwright.config.ts';
  const run = promisify(execFile)(
    ...resolveCommand('playwright', ['test', file, '--config', config]),
  );
  await expect(run).rejects.toMatchObject({
    stdout: expect.stringMatching(
      `server \\d: \\w+, epoch \\d+, zxid 0x[^]*${output}[^]*tabkeeper show \\S+what-happened.film.gz[^]*${failedCount} failed`,
    ),
  });
  const found = await readdir(RESULTS, { recursive: true });
  return found
    .filter((each) => each.endsWith('what-happened.film.gz'))
    .map((each) => join(RESULTS, each));
}

test('a test that times out saves a film of its steps, which the inspector plays', async ({
  page,
  appUrl,
}) => {
  const [film = 'no film'] = await filmsOf('lostQuorum', 1, 'No leader has a quorum');

  await page.goto(new URL('inspect', appUrl).href);
  await page.getByTestId('inspect-files').setInputFiles(film);
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('one of three is a quorum');
  const sentence = page.getByTestId('why-now');
  await expect(sentence).toContainText('The test failed');
  await expect(page.locator('[data-testid=member][data-presence=closed]')).toHaveText([
    /Closed/,
    /Closed/,
  ]);
  await expect(page.getByText('this tab', { exact: true })).toHaveCount(0);
  await page.getByTestId('previous-decision').click();
  await expect(sentence).not.toContainText('The test failed');
});

test('the film of a failed test contains node data only with filmData', async () => {
  const films = await filmsOf('secret', 2);
  const texts = await Promise.all(
    films.map(async (film) => gunzipSync(await readFile(film)).toString()),
  );
  const hasSecret = (filmData: boolean): boolean | undefined => {
    const asHex = Buffer.from('a secret').toString('hex');
    const text = texts.find((each) => each.includes(`filmData is ${filmData}`));
    return text === undefined ? text : text.includes(asHex) || text.includes('a secret');
  };
  expect([hasSecret(true), hasSecret(false)]).toEqual([true, false]);
});
