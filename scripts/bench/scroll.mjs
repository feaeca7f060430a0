/** `npm run bench -- scroll`: frame times while the two longest lists scroll, against those of the page at rest. */
import { preview } from 'vite';
import { newRoomFragment, openBrowser, openTabs, startServer } from './roomTabs.mjs';
import { printTable, quantile } from './table.mjs';

const CHILD_COUNT = 300_000;
const MESSAGE_COUNT = 100_000;
const FRAME_COUNT = 150;

/** Runs in the page. */
async function createChildren(count) {
  const BATCH_COUNT = 1_000;
  const { client } = globalThis.tabkeeper;
  await client.create('/many');
  for (let at = 0; at < count; at += BATCH_COUNT) {
    const transaction = client.transaction();
    for (let index = at; index < at + BATCH_COUNT; index++)
      transaction.create(`/many/${index}`, '');
    await transaction.commit();
  }
}

/** Runs in the page. */
async function measureFrames(list, { count, scrolls }) {
  const framesMs = [];
  let lastMs = await new Promise(requestAnimationFrame);
  for (let frame = 0; frame < count; frame++) {
    if (scrolls) list.scrollTop = (list.scrollHeight * frame) / count;
    const nowMs = await new Promise(requestAnimationFrame);
    framesMs.push(nowMs - lastMs);
    lastMs = nowMs;
  }
  return framesMs;
}

async function measure(name, list) {
  const row = [name];
  for (const scrolls of [false, true]) {
    const framesMs = await list.evaluate(measureFrames, { count: FRAME_COUNT, scrolls });
    row.push(...[0.5, 0.95].map((q) => quantile(framesMs, q).toFixed(1)));
    // Frame times are multiples of 16.7 ms, so a small change can double the median.
    row.push((framesMs.reduce((sum, ms) => sum + ms) / framesMs.length).toFixed(1));
  }
  return row;
}

async function measureTree(context, appUrl) {
  const [page] = await openTabs(context, appUrl + newRoomFragment(1));
  await page.evaluate(createChildren, CHILD_COUNT);
  await page.locator('[data-path="/many"]').click();
  await page.getByRole('tree').press('ArrowRight');
  await page.locator('[data-path^="/many/"]').first().waitFor();
  const row = await measure(`a znode with ${CHILD_COUNT} children`, page.getByRole('tree'));
  await page.close();
  return row;
}

async function measureSequence(context, pagesUrl) {
  const page = await context.newPage();
  await page.goto(pagesUrl);
  await page.waitForFunction(() => 'showSequence' in globalThis);
  const tookMs = await page.evaluate((count) => globalThis.showSequence(count), MESSAGE_COUNT);
  console.log(`The sequence view took in ${MESSAGE_COUNT} messages in ${tookMs.toFixed(0)} ms.`);
  return measure(`${MESSAGE_COUNT} messages`, page.getByTestId('sequence-rows'));
}

const server = await startServer();
const pages = await preview({ configFile: false, build: { outDir: 'dist/acceptance' } });
const { context, close } = await openBrowser();
try {
  printTable(
    ['frame time, ms', 'at rest: median', '95%', 'mean', 'scrolling: median', '95%', 'mean'],
    [
      await measureTree(context, server.url),
      await measureSequence(context, pages.resolvedUrls.local[0]),
    ],
  );
} finally {
  await close();
  await pages.close();
  server.stop();
}
