/** A search gives the same result in Node and in a classic Worker of Chromium, Firefox and WebKit. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { build } from 'vite';
import type { SearchResult } from '../../src/simulate/results.ts';
import { search } from '../../src/simulate/search.ts';
import { nodeHost } from '../../src/testing/simulateHost.ts';
import { CLASSIC_BUGS } from '../unit/simulate/programs.ts';
import { expect, test } from './harness/servers.ts';
import type { Job } from './pages/simulateWorker.ts';

const FORGETS_TO_AWAIT = `self.program = async ({ clients }) => {
  await clients(1, async ({ zk }) => {
    await new Promise((resolve) => setTimeout(resolve, 60000));
    zk.delete('/missing');
    await zk.exists('/');
  });
};`;

async function buildWorker(): Promise<string> {
  const entry = 'test/browser/pages/simulateWorker.ts';
  const built = await build({
    configFile: false,
    logLevel: 'error',
    build: { write: false, lib: { entry, formats: ['iife'], name: 'worker' } },
  });
  const [bundle] = [built].flat();
  if (bundle === undefined || !('output' in bundle)) throw new Error('the Worker was not built');
  return bundle.output[0].code;
}

async function searchInWorker([code, jobs]: readonly [string, readonly Job[]]): Promise<unknown[]> {
  const worker = new Worker(URL.createObjectURL(new Blob([code], { type: 'text/javascript' })));
  const results: unknown[] = [];
  for (const job of jobs) {
    results.push(
      await new Promise((resolve, reject) => {
        worker.onmessage = ({ data }) => resolve(JSON.stringify(data));
        worker.onerror = ({ message }) => reject(new Error(message));
        worker.postMessage(job);
      }),
    );
  }
  worker.terminate();
  return results;
}

test('searches find the same runs in Node, Chromium, Firefox and WebKit, and find source lines', async ({
  page,
  firefox,
  webkitTab,
}) => {
  // Few enough runs that the lock without a sync is caught by a schedule, with a seed of its own.
  const options = { runs: 40, seed: 1, sourceFile: 'no file' };
  const here: SearchResult[] = [];
  for (const program of Object.values(CLASSIC_BUGS))
    here.push(await search(program, options, nodeHost));
  expect(here.filter(({ failure }) => failure === null)).toEqual([]);

  const jobs = [...Object.keys(CLASSIC_BUGS), FORGETS_TO_AWAIT].map((program) => ({
    program,
    options,
  }));
  const given = [await buildWorker(), jobs] as const;
  const check = (texts: unknown[]): void => {
    const results = texts.map((text) => JSON.parse(String(text)) as SearchResult);
    expect(results.slice(0, -1)).toEqual(here);
    const failure = results.at(-1)?.failure;
    expect(failure?.message).toContain('Unhandled promise rejection: NoNode for /missing');
    expect(failure?.account.at(-1)?.source?.line).toBe(4);
  };
  // A page without a Content Security Policy, which would refuse blob scripts.
  const host = createServer((_, response) =>
    response.setHeader('content-type', 'text/html').end('<!doctype html>'),
  );
  await once(host.listen(0, '127.0.0.1').unref(), 'listening');
  const url = `http://127.0.0.1:${(host.address() as AddressInfo).port}/`;
  await page.goto(url);
  check(await page.evaluate(searchInWorker, given));
  check(await (await firefox.open(url)).evaluate(searchInWorker, given));
  await webkitTab.goto(url);
  check(await webkitTab.evaluate(searchInWorker, given));
  host.close();
});
