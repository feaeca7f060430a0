/** Measures how long a first visit takes over a slow link: 400 kbit/s with a round trip of 400 ms. */
import { connect, createServer } from 'node:net';
import { openBrowser } from './roomTabs.mjs';

const BYTES_PER_MS = 50;
const ONE_WAY_MS = 200;
const PACKET_BYTES = 1_400;
const TICK_MS = 20;
const TIMEOUT_MS = 90_000;

/** Browsers offer Brotli on localhost, but not to another computer over plain HTTP. */
const withoutBrotli = (request) =>
  Buffer.from(request.toString('latin1').replace(/^(Accept-Encoding:).*/im, '$1 gzip'), 'latin1');

/** A TCP proxy whose connections take turns. The browser's own throttling would leave out Workers. */
async function startSlowLink({ hostname, port }, isPlainHttp) {
  /** The packets of each direction of each connection. A packet without data closes it. */
  const queues = new Set();
  let lastMs = performance.now();
  let creditBytes = 0;
  const timer = setInterval(() => {
    const nowMs = performance.now();
    creditBytes = Math.min(creditBytes, 0) + (nowMs - lastMs) * BYTES_PER_MS;
    lastMs = nowMs;
    // A queue that has sent goes to the end, where this loop meets it again.
    for (const queue of queues) {
      const { to, packets, isDownload } = queue;
      if (!(packets[0]?.dueMs <= nowMs) || (isDownload && creditBytes <= 0)) continue;
      const { data } = packets.shift();
      queues.delete(queue);
      if (data === undefined) to.end();
      else {
        to.write(data);
        if (isDownload) creditBytes -= data.length;
        queues.add(queue);
      }
    }
  }, TICK_MS);
  const proxy = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: hostname, port, noDelay: true });
    for (const [from, to] of [
      [near, far],
      [far, near],
    ]) {
      const packets = [];
      const add = (data) => packets.push({ data, dueMs: performance.now() + ONE_WAY_MS });
      queues.add({ to, packets, isDownload: from === far });
      from.on('data', (received) => {
        const data = isPlainHttp && from === near ? withoutBrotli(received) : received;
        for (let at = 0; at < data.length; at += PACKET_BYTES)
          add(data.subarray(at, at + PACKET_BYTES));
      });
      from.on('close', () => add()).on('error', () => to.destroy());
    }
  });
  await new Promise((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  return {
    origin: `http://127.0.0.1:${proxy.address().port}`,
    close() {
      clearInterval(timer);
      for (const { to } of queues) to.destroy();
      proxy.close();
    },
  };
}

/** Returns when the first text was painted, and when each selector first matched something visible. A new origin has nothing cached. */
async function visit(context, url, selectors, { isPlainHttp = false } = {}) {
  const link = await startSlowLink(new URL(url), isPlainHttp);
  const page = await context.newPage();
  try {
    await page.goto(url.replace(new URL(url).origin, link.origin), { waitUntil: 'commit' });
    const waitFor = async (read, argument) =>
      (
        await page.waitForFunction(read, argument, { timeout: TIMEOUT_MS, polling: 50 })
      ).jsonValue();
    return await Promise.all([
      waitFor(() => performance.getEntriesByName('first-contentful-paint')[0]?.startTime),
      ...selectors.map((each) =>
        waitFor(
          (selector) =>
            [...document.querySelectorAll(selector)].some((found) =>
              found.checkVisibility({ visibilityProperty: true }),
            ) && performance.now(),
          each,
        ),
      ),
    ]);
  } finally {
    await page.close();
    link.close();
  }
}

export async function measureLoading(appUrl) {
  const { context, close } = await openBrowser();
  try {
    const [frontTextMs, frontMs] = await visit(context, appUrl, ['[data-testid=open-room]']);
    const host = await context.newPage();
    await host.goto(`${appUrl}#new`);
    await host.getByTestId('run-in-window').click();
    await host.waitForFunction(() => globalThis.tabkeeper?.status().serving);
    await host.getByTestId('share').click();
    await host.getByTestId('change-role').click();
    await host.getByTestId('invite-watch').check();
    const url = await host.getByTestId('room-link').inputValue();
    const parts = ['[data-testid=ring]', '[role=treeitem]'];
    const [textMs, diagramMs, treeMs] = await visit(context, url, parts);
    const [, plainDiagramMs, plainTreeMs] = await visit(context, url, parts, { isPlainHttp: true });
    return {
      'the front page shows text, ms': frontTextMs,
      'the front page is usable, ms': frontMs,
      'a viewer sees text, ms': textMs,
      'a viewer sees the diagram, ms': diagramMs,
      'a viewer sees the tree, ms': treeMs,
      'a viewer sees the diagram over plain HTTP, ms': plainDiagramMs,
      'a viewer sees the tree over plain HTTP, ms': plainTreeMs,
    };
  } finally {
    await close();
  }
}
