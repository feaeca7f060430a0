/** `tabkeeper show` prints a link at which the inspector finds the file. */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { openBrowserIfInteractive } from '../../../src/cli/desktop.ts';
import { runShow } from '../../../src/cli/showCommand.ts';
import { freePorts } from '../../../src/testing/localPorts.ts';

vi.mock('../../../src/cli/desktop.ts');

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'show-'));
  await writeFile(join(folder, 'inspect.html'), 'the inspector');
});
afterEach(() => rm(folder, { recursive: true }));

test('show prints a link that opens the file in the inspector, on the given port', async () => {
  const file = join(folder, 'der Zürcher Test #1.film.gz');
  await writeFile(file, 'a film');
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  const [port = 0] = await freePorts('127.0.0.1', 1);
  const server = await runShow({ file, port, mayOpenBrowser: false }, folder);
  const printed = log.mock.calls.flat().join('\n');
  log.mockRestore();

  const link = new URL(/http:\S+/.exec(printed)?.[0] ?? '');
  const shown = new URL(link.hash.replace('#show=', ''), link);
  const texts = await Promise.all([link, shown].map(async (url) => (await fetch(url)).text()));
  await server.close();
  expect(link.port).toBe(String(port));
  expect(texts).toEqual(['the inspector', 'a film']);
});

test('the link for the browser leads to the printed one, even if its opener drops a fragment', async () => {
  const file = join(folder, 'my run #1.txt');
  await writeFile(file, 'a run');
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  const server = await runShow({ file, port: 0, mayOpenBrowser: true }, folder);
  const printed = /http:\S+/.exec(log.mock.calls.flat().join('\n'))?.[0];
  log.mockRestore();

  const opened = vi.mocked(openBrowserIfInteractive).mock.lastCall?.[0].replace(/#.*/, '') ?? '';
  const { headers } = await fetch(opened, { redirect: 'manual' });
  await server.close();
  expect(new URL(headers.get('location') ?? '', opened).href).toBe(printed);
});

test('show names a missing file', async () => {
  await expect(
    runShow({ file: 'nothing.film.gz', port: 0, mayOpenBrowser: false }, folder),
  ).rejects.toThrow('nothing.film.gz does not exist');
});
