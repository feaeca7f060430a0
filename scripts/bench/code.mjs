/** `npm run bench -- code [rounds]`: the time from "Try to break it" until each exercise's bug is replaying in Chromium. */
import { cpus, loadavg } from 'node:os';
import { countFromCommandLine, startServer, TIMEOUT_MS } from './roomTabs.mjs';
import { printTable, spread } from './table.mjs';

const roundCount = countFromCommandLine(3, 'npm run bench -- code <rounds>');

const { chromium } = await import('@playwright/test');
const { ensureChromium } = await import('../setup/chromium.mjs');
const server = await startServer();
const browser = await chromium.launch({
  executablePath: await ensureChromium(),
  args: ['--no-sandbox'],
});

/** Opens the page in a fresh context, so that nothing is cached. */
async function openPage(fragment) {
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
  page.setDefaultTimeout(TIMEOUT_MS);
  await page.goto(new URL(`code${fragment}`, server.url).href);
  await page.getByTestId('member').first().waitFor();
  return page;
}

async function listExercises() {
  const page = await openPage('');
  await page.getByTestId('exercises').click();
  await page.getByTestId('exercise-blank').waitFor();
  const links = await page
    .getByRole('menuitem', { name: /^\d/ })
    .evaluateAll((items) => items.map((item) => [item.textContent.trim(), item.hash]));
  await page.close();
  return links;
}

/** Runs in the page. */
async function timeSearch() {
  const startMs = performance.now();
  document.querySelector('[data-testid=break-code]').click();
  do await new Promise(requestAnimationFrame);
  while (document.querySelector('[data-testid=result][data-state=running]') !== null);
  await new Promise(requestAnimationFrame);
  if (document.querySelector('[data-testid=account]') === null) throw new Error('no bug was found');
  return performance.now() - startMs;
}

const rows = [];
for (const [title, fragment] of await listExercises()) {
  const times = [];
  for (let round = 0; round < roundCount; round++) {
    const page = await openPage(fragment);
    times.push(await page.evaluate(timeSearch));
    await page.close();
  }
  rows.push([title, spread(times, 0), '5000']);
}
console.log(`
The Code page, ${roundCount} rounds; median (min-max). ${cpus().length} cores, Chromium ${browser.version()}.
Load average: ${loadavg()[0].toFixed(1)}.
`);
printTable(['exercise', 'found and replaying, ms', 'target'], rows);
await browser.close();
server.stop();
