/** A search gives the same result in Node and in a classic Worker of Chromium, Firefox and WebKit. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { build } from 'vite';
import type { SearchResult } from '../../../src/extras/simulate/results.ts';
import { search } from '../../../src/extras/simulate/search.ts';
import { nodeHost } from '../../../src/extras/simulate/node/simulateHost.ts';
import { CLASSIC_BUGS } from '../../unit/extras/simulate/programs.ts';
import { expect, test } from '../harness/servers.ts';
import type { Job } from '../pages/simulateWorker.ts';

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

/** Few enough runs that the lock without a sync is soon caught by a schedule, which has a seed of its own. */
const OPTIONS = { runs: 15, seed: 1, sourceFile: 'no file' };
const JOBS = [...Object.keys(CLASSIC_BUGS), FORGETS_TO_AWAIT].map((program) => ({
  program,
  options: OPTIONS,
}));

/** Serves a page without a Content Security Policy, which would refuse blob scripts. */
const host = createServer((_, response) =>
  response.setHeader('content-type', 'text/html').end('<!doctype html>'),
);
const inNode: SearchResult[] = [];
let url = '';
let workerCode = '';

test.describe.configure({ mode: 'default' });

test.beforeAll(async () => {
  await once(host.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${(host.address() as AddressInfo).port}/`;
  workerCode = await buildWorker();
  for (const program of Object.values(CLASSIC_BUGS))
    inNode.push(await search(program, OPTIONS, nodeHost));
});

test.afterAll(() => void host.close());

function expectSameAsInNode(texts: readonly unknown[]): void {
  const results = texts.map((text) => JSON.parse(String(text)) as SearchResult);
  expect(inNode.filter(({ failure }) => failure === null)).toEqual([]);
  expect(results.slice(0, -1)).toEqual(inNode);
  const failure = results.at(-1)?.failure;
  expect(failure?.message).toContain('Unhandled promise rejection: NoNode for /missing');
  expect(failure?.account.at(-1)?.source?.line).toBe(4);
}

test('Chromium finds the same runs as Node, and their source lines', async ({ page }) => {
  await page.goto(url);
  expectSameAsInNode(await page.evaluate(searchInWorker, [workerCode, JOBS] as const));
});

test('Firefox finds the same runs as Node, and their source lines', async ({ firefox }) => {
  const tab = await firefox.open(url);
  expectSameAsInNode(await tab.evaluate(searchInWorker, [workerCode, JOBS] as const));
});

test('WebKit finds the same runs as Node, and their source lines', async ({ webkitTab }) => {
  await webkitTab.goto(url);
  expectSameAsInNode(await webkitTab.evaluate(searchInWorker, [workerCode, JOBS] as const));
});
