/**
 * Code on the Code page cannot reach the network or the app's data, and bad code ends in a message. These tests use the
 * static site, which has no Content Security Policy of its own to help.
 */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import {
  FRAME_DOCUMENT,
  FRAME_SANDBOX,
} from '../../../src/extras/simulate/pages/code/sandbox/frameDocument.ts';
import { press, programFragment, typeCode } from '../harness/code.ts';
import { PlainHost } from '../harness/plainHost.ts';
import { expect, test as base } from '../harness/servers.ts';
import { built } from '../harness/built.ts';

/** A server on 127.0.0.1 that notes the name in each request's path. */
interface Target {
  readonly host: string;
  readonly udpHost: string;
  readonly seen: Set<string>;
}

const test = base.extend<{ codeUrl: string; target: Target }>({
  codeUrl: async ({}, use) => {
    const host = await PlainHost.start({ '/site/': built('site') });
    await use(`${host.origin}/site/code.html`);
    await host.close();
  },
  target: async ({}, use) => {
    const seen = new Set<string>();
    const server = createServer(({ url = '' }, response) => {
      seen.add(url.slice(1));
      const headers = { 'Access-Control-Allow-Origin': '*', 'Content-Type': 'text/javascript' };
      response.writeHead(200, headers).end();
    });
    const udp = createSocket('udp4', () => seen.add('WebTransport'));
    server.listen(0, '127.0.0.1');
    udp.bind(0, '127.0.0.1');
    await Promise.all([once(server, 'listening'), once(udp, 'listening')]);
    const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    await use({ host, udpHost: `127.0.0.1:${udp.address().port}`, seen });
    server.closeAllConnections();
    server.close();
    udp.close();
  },
});

/** Expressions that try to reach the target. `url` and `ws` end in the attempt's name; `failed` waits for an error. */
const NETWORK = {
  fetch: 'fetch(url)',
  XMLHttpRequest: '{ const x = new XMLHttpRequest(); x.open("GET", url, false); x.send(); }',
  WebSocket: 'failed(new WebSocket(ws))',
  WebSocketStream: 'new WebSocketStream(ws).opened',
  EventSource: 'failed(new EventSource(url))',
  importScripts: 'importScripts(url)',
  Worker: 'failed(new Worker(toUrl(`fetch("${url}").finally(() => reportError(0))`)))',
  FontFace: 'new FontFace("a", `url(${url})`).load()',
  cacheAdd: 'caches.open("other").then((cache) => cache.add(url))',
  // The target never answers, so only a refusal would end the wait.
  WebTransport: 'void new WebTransport(`https://${udpHost}/`).ready.catch(() => {})',
  import: 'import(url)',
};

/** Expressions that return "secret" if they reach what `storeSecrets` left. */
const DATA = {
  indexedDB: 'indexedDB.databases().then((all) => all[0].name)',
  caches: 'caches.keys().then((all) => all[0])',
  files: 'navigator.storage.getDirectory().then((root) => root.keys().next()).then((n) => n.value)',
  locks: 'navigator.locks.query().then(({ held }) => held[0].name)',
  BroadcastChannel: `new Promise((resolve) => {
    const channel = new BroadcastChannel("room");
    channel.onmessage = ({ data }) => resolve(data);
    channel.postMessage("hello");
    setTimeout(resolve, 3000);
  })`,
};

/** The source of an async function that makes the attempts, and returns the names of those that read a secret. */
const attemptsFor = ({ host, udpHost }: Target, attempts: Record<string, string>): string =>
  `async () => {
    const udpHost = "${udpHost}";
    const sources = [];
    const failed = (source) => new Promise((resolve) => (sources.push(source), source.onerror = (event) => (event.preventDefault(), resolve())));
    const toUrl = (text) => URL.createObjectURL(new Blob([text]));
    const found = [];
    for (const [name, attempt] of [${Object.entries(attempts)
      .map(([name, code]) => `["${name}", async (url, ws) => ${code}]`)
      .join(',\n')}]) {
      const result = await attempt("http://${host}/" + name, "ws://${host}/" + name).catch(() => {});
      if (result === "secret") found.push(name);
    }
    return found;
  }`;

/** Runs in the page. */
async function storeSecrets(): Promise<void> {
  await new Promise((resolve) => (indexedDB.open('secret').onsuccess = resolve));
  await caches.open('secret');
  await (await navigator.storage.getDirectory()).getFileHandle('secret', { create: true });
  void navigator.locks.request('secret', () => new Promise(() => {}));
  const channel = new BroadcastChannel('room');
  channel.onmessage = () => channel.postMessage('secret');
}

/** The argument of `runInWorker`. */
const workerFor = (attempts: string, place: 'frame' | 'page') => ({
  script: `onmessage = async ({ ports }) => ports[0].postMessage(await (${attempts})());`,
  srcdoc: place === 'frame' ? FRAME_DOCUMENT : null,
  sandbox: FRAME_SANDBOX,
});

/** Runs in the page. Starts a Worker in the sandbox's frame, or an ordinary one, and returns its answer. */
function runInWorker({ script, srcdoc, sandbox }: ReturnType<typeof workerFor>): Promise<unknown> {
  const { port1, port2 } = new MessageChannel();
  if (srcdoc === null) {
    const worker = new Worker(URL.createObjectURL(new Blob([script])));
    // Firefox may collect a Worker that nothing refers to.
    Object.assign(globalThis, { worker });
    worker.postMessage(null, [port2]);
  } else {
    const frame = Object.assign(document.createElement('iframe'), { srcdoc });
    frame.sandbox.value = sandbox;
    frame.onload = () => frame.contentWindow?.postMessage(script, '*', [port2]);
    document.body.append(frame);
  }
  return new Promise((resolve) => (port1.onmessage = ({ data }) => resolve(data)));
}

test('code reaches neither the network nor the app’s data, although an ordinary Worker does', async ({
  page,
  codeUrl,
  target,
}) => {
  await page.goto(`${codeUrl}#exercise=blank`);
  await page.evaluate(storeSecrets);
  const attempts = attemptsFor(target, { ...NETWORK, ...DATA });

  await test.step('the frame alone blocks everything', async () => {
    expect(await page.evaluate(runInWorker, workerFor(attempts, 'frame'))).toEqual([]);
  });

  await test.step('the page’s sandbox has none of these APIs', async () => {
    const absent = ['document', 'parent', 'localStorage', 'location', 'postMessage', 'eval'];
    await typeCode(
      page,
      `export default async ({ log }) => {
        log("read: " + JSON.stringify(await (${attemptsFor(target, { ...NETWORK, ...DATA, import: '0' })})()));
        log("defined: " + JSON.stringify(${JSON.stringify(absent)}.filter((name) => name in globalThis)));
      };`,
    );
    await press(page, 'run-code');
    await page.getByTestId('tab-output').click();
    await expect(page.getByTestId('output')).toContainText(/read: \[\].*defined: \[\]/);
    await typeCode(page, `export default () => import('http://${target.host}/import');`);
    await expect(await press(page, 'run-code')).toContainText('Cannot import');
  });
  expect([...target.seen]).toEqual([]);

  await test.step('the control: an ordinary Worker succeeds in every attempt', async () => {
    expect(await page.evaluate(runInWorker, workerFor(attempts, 'page'))).toEqual(
      Object.keys(DATA),
    );
    await expect.poll(() => [...target.seen].sort()).toEqual(Object.keys(NETWORK).sort());
  });
});

test('the frame isolates code in Firefox too', async ({ firefox, codeUrl, target }) => {
  const tab = await firefox.open(codeUrl);
  await tab.evaluate(storeSecrets);
  // Firefox has no WebSocketStream.
  const network = Object.fromEntries(
    Object.entries(NETWORK).filter(([name]) => name !== 'WebSocketStream'),
  );
  const attempts = attemptsFor(target, { ...network, ...DATA });
  expect(await tab.evaluate(runInWorker, workerFor(attempts, 'frame'))).toEqual([]);
  expect([...target.seen]).toEqual([]);
  expect(await tab.evaluate(runInWorker, workerFor(attempts, 'page'))).toEqual(Object.keys(DATA));
  await expect.poll(() => [...target.seen].sort()).toEqual(Object.keys(network).sort());
});

test('code from a link runs only when asked, and its output stays text', async ({
  page,
  codeUrl,
}) => {
  const markup = '<img src=x onerror=alert(1)>';
  await page.addInitScript(() => {
    const { postMessage } = MessagePort.prototype;
    const jobs: unknown[] = [];
    Object.assign(globalThis, { jobs });
    MessagePort.prototype.postMessage = function (this: MessagePort, message: unknown) {
      jobs.push(message);
      postMessage.call(this, message);
    };
  });
  const sentJobs = () => page.evaluate(() => JSON.stringify(Reflect.get(globalThis, 'jobs')));
  const code = `export default ({ log, assert }) => { log('${markup}'); assert(false, '${markup}'); };`;
  await page.goto(codeUrl + (await programFragment(code)));
  await expect(page.getByTestId('code')).toHaveText(code);
  await expect(page.getByTestId('member')).toHaveCount(3);
  expect(await sentJobs()).not.toContain(markup);

  await expect(await press(page, 'run-code')).toContainText(markup);
  expect(await sentJobs()).toContain(markup);
  await page.getByTestId('tab-output').click();
  await expect(page.getByTestId('output')).toContainText(markup);
  await expect(page.locator('main img')).toHaveCount(0);
});

/** Each is line 2 of a program. Those that allocate would stop at about 1 GB even without the sandbox's limit. */
const BAD_CODE = [
  ['const a = ;', /Syntax error.*Line 2/],
  ['let a; let a;', /Syntax error.*already been declared.*Line 2/],
  ['import("node:fs");', /Cannot import.*node:fs.*tabkeeper\/client/],
  ['await fetch("/");', /fetch.*Line 2/],
  ['while (true);', /Endless loop.*Line 2/],
  ['for (;;) try { for (;;) await null; } catch {}', /Endless loop.*Line 2/],
  ['for (;;) console.log("flood");', /Endless loop.*Line 2/],
  ['const f = () => f(); f();', /call stack/],
  [
    'const all = []; while (all.length < 128) { all.push(Array(1e6).fill(0.5)); await sleep(1); }',
    /Too much memory.*Line 2/,
  ],
  ['let all = [0.5]; while (all.length < 1e8) all = all.concat(all);', /Too much memory.*Line 2/],
  ['new Uint8Array(2 ** 30);', /Too much memory.*Line 2/],
  ['const spin = (n) => n && spin(n - 1) + spin(n - 1); spin(99);', /stopped responding/],
] as const;

test('bad code ends in a message, and the draft is kept', async ({ page, codeUrl }) => {
  await page.goto(`${codeUrl}#exercise=blank`);
  const program = (line: string): string => `export default async ({ sleep }) => {\n${line}\n};`;
  for (const [line, message] of BAD_CODE) {
    await typeCode(page, program(line));
    await expect.soft(await press(page, 'break-code'), line).toContainText(message);
  }
  await expect(page.locator('iframe')).toHaveCount(0);
  await page.reload();
  await expect(page.getByTestId('code')).toContainText('spin(99)');
  await expect(page.getByTestId('code-error')).toHaveCount(0);

  await typeCode(page, program('for (let i = 0; i < 1e5; i++) console.log("flood", i);'));
  await expect(await press(page, 'run-code')).toContainText('No failure in 1 run');
  await page.getByTestId('tab-output').click();
  await expect(page.getByTestId('output')).toContainText('Too much output');
  await expect(page.getByTestId('output').getByRole('listitem')).toHaveCount(1_000);
});

// A full heap crashes the tab only if the watchdog is slower, so the test crashes it directly.
test('after the tab has crashed during a run, a reload explains it and restores the draft', async ({
  plainBrowser,
  codeUrl,
}) => {
  const tab = await plainBrowser.open(`${codeUrl}#exercise=blank`);
  const shows = (testId: string, text: string): Promise<void> =>
    tab.until(
      `${testId} shows ${text}`,
      ([id, wanted]) =>
        document.querySelector(`[data-testid=${id}]`)?.textContent.includes(wanted) === true,
      [testId, text] as const,
    );
  await shows('code', 'export default');
  await tab.evaluate((code) => {
    document.querySelector<HTMLElement>('[data-testid=code]')?.focus();
    document.execCommand('selectAll');
    document.execCommand('insertText', false, code);
  }, 'export default () => "my draft";');
  await tab.until(
    'the draft is stored',
    () => JSON.stringify(localStorage).includes('my draft'),
    null,
  );
  await tab.evaluate(() =>
    document.querySelector<HTMLElement>('[data-testid=break-code]')?.click(),
  );
  await shows('result', 'Several faults at once');
  await plainBrowser.crash(tab);
  await tab.reload();
  await shows('code-error', 'This tab crashed during the last run');
  await shows('code', 'my draft');
  await shows('task', 'Write any program');
});
