/**
 * `npm run bench -- lab [rounds]`: measures the lab in Chromium: startup, seeking within a run, one more
 * command, computing 100 continuations, the frame rate under load, and memory after an hour of virtual time.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { gzipSync } from 'node:zlib';
import { watchFrames } from './inPage.mjs';
import { askContinuations, measureSeek, loadServers, noteMotion } from './inLab.mjs';
import { measureCommand } from './labCommand.mjs';
import { countFromCommandLine, TIMEOUT_MS, startServer } from './roomTabs.mjs';
import { printTable, spread } from './table.mjs';

const ROUND_COUNT = 5;
const COMMAND_COUNTS = [100, 1_000];
const FRAMES_MS = 5_000;
/** Matches 60 minutes or more, because fast playback can skip a minute between two checks. */
const HOUR = /^(?:[6-9]\d|\d{3,}) min/;
/** A laptop's window. */
const WINDOW = { width: 1366, height: 768 };

const roundCount = countFromCommandLine(ROUND_COUNT, 'npm run bench -- lab <rounds>');

const { chromium } = await import('@playwright/test');
const { ensureChromium } = await import('../setup/chromium.mjs');
const server = await startServer();
const browser = await chromium.launch({
  executablePath: await ensureChromium(),
  args: ['--no-sandbox'],
});
const address = new URL('lab', server.url).href;

const workerFile = readdirSync('dist/app/assets').find((name) => /^labWorker-.*\.js$/.test(name));
const workerUrl = new URL(`assets/${workerFile}`, server.url).href;
const workerBytes = gzipSync(readFileSync(`dist/app/assets/${workerFile}`)).length;

/** Opens the lab in a fresh browser context. */
async function openLab(...scripts) {
  const context = await browser.newContext({ viewport: WINDOW });
  for (const script of scripts) await context.addInitScript(script);
  const page = await context.newPage();
  let workerAskedMs = null;
  page.on('request', (request) => {
    if (request.url() === workerUrl) workerAskedMs ??= performance.timeOrigin + performance.now();
  });
  await page.goto(address);
  await page.getByTestId('ring').waitFor({ timeout: TIMEOUT_MS });
  return { page, workerAskedMs: () => workerAskedMs, close: () => context.close() };
}

async function measureStartup() {
  const { page, workerAskedMs, close } = await openLab(noteMotion);
  await page.waitForFunction(() => globalThis.benchMotion.movesMs !== null, null, {
    timeout: TIMEOUT_MS,
  });
  const { paintedMs, movesMs } = await page.evaluate(() => globalThis.benchMotion);
  const startMs = await page.evaluate(() => performance.timeOrigin);
  await page.getByTestId('crash-leader').click({ timeout: TIMEOUT_MS });
  await page.locator('[data-testid=member][data-presence=crashed]').waitFor();
  const crashedMs = await page.evaluate(() => performance.now());
  await close();
  return { paintedMs, movesMs, crashedMs, workerMs: workerAskedMs() - startMs };
}

/** Measures seeking and continuations in fresh Workers. */
async function measureSeeking() {
  const { page, close } = await openLab();
  await page.getByTestId('play').click();
  const seeks = {};
  for (const eventCount of [10_000, 100_000]) {
    seeks[eventCount] = await page.evaluate(measureSeek, { workerUrl, eventCount });
  }
  const continuations = {};
  for (const fault of ['powerCut', 'leaderCrashes']) {
    continuations[fault] = await page.evaluate(askContinuations, { workerUrl, fault });
  }
  await close();
  return { seeks, continuations };
}

async function measureCommands() {
  const times = {};
  for (const count of COMMAND_COUNTS) {
    const context = await browser.newContext({ viewport: WINDOW });
    times[count] = await measureCommand(await context.newPage(), address, count);
    await context.close();
  }
  return times;
}

async function measureDrawing() {
  const { page, close } = await openLab(loadServers);
  await page.getByTestId('run-menu').click();
  await page.getByTestId('servers-5').click();
  await page.getByTestId('speed').selectOption('1');
  await page.locator('[data-testid=member][data-sid="5"]').waitFor();
  // A new ensemble may start paused.
  const play = page.getByTestId('play');
  if ((await play.getAttribute('aria-label')) === 'Play') await play.click();
  await page.locator('[data-testid=member][data-sid="5"][data-state=LEADING]').waitFor();
  const drawn = await page.evaluate(watchFrames, FRAMES_MS);
  const speed = await page.getByTestId('speed').inputValue();
  // The frame rate is meaningful only at real-time playback.
  if (speed !== '1' || (await play.getAttribute('aria-label')) !== 'Pause') {
    throw new Error(`playback was not at real time (1/${speed})`);
  }
  await close();
  return drawn;
}

/** The private memory of the page's process, including its Worker, after an hour of virtual time. */
async function measureIdleMemory() {
  const { page, close } = await openLab();
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send('SystemInfo.getProcessInfo');
  const renderers = processInfo.filter(({ type }) => type === 'renderer').map(({ id }) => id);
  const fastest = await page.getByTestId('speed').locator('option').last().getAttribute('value');
  await page.getByTestId('speed').selectOption(fastest);
  await page
    .getByTestId('time')
    .filter({ hasText: HOUR })
    .waitFor({ timeout: 10 * TIMEOUT_MS });
  await page.getByTestId('play').click();
  const own = await page.context().newCDPSession(page);
  await own.send('HeapProfiler.collectGarbage');
  const megabytes = Math.max(...renderers.map(ownMegabytes));
  await session.detach();
  await close();
  return megabytes;
}

function ownMegabytes(processId) {
  const text = readFileSync(`/proc/${processId}/smaps_rollup`, 'utf8');
  const kilobytes = [...text.matchAll(/^Private_\w+:\s+(\d+) kB/gm)].map(([, size]) =>
    Number(size),
  );
  return kilobytes.reduce((sum, size) => sum + size, 0) / 1024;
}

const rounds = [];
for (let index = 0; index < roundCount; index++) {
  rounds.push({
    opening: await measureStartup(),
    playing: await measureSeeking(),
    commands: await measureCommands(),
    drawn: await measureDrawing(),
    restingMegabytes: process.platform === 'linux' ? await measureIdleMemory() : null,
    load: loadavg()[0],
  });
  console.log(`round ${index + 1} of ${roundCount}`);
}
const version = browser.version();
await browser.close();
server.stop();

const of = (figure, digits = 0) => spread(rounds.map(figure), digits);
console.log(`
The lab, ${roundCount} rounds; median (min-max). ${cpus().length} cores, Chromium ${version}, Node ${process.version}.
Load average: ${of(({ load }) => load, 1)}.
`);
printTable(
  ['metric', 'measured', 'target'],
  [
    ["the Worker's file, gzip, kB", (workerBytes / 1000).toFixed(0), '150'],
    ['opened to first paint, ms', of(({ opening }) => opening.paintedMs), ''],
    ['opened to Worker requested, ms', of(({ opening }) => opening.workerMs), ''],
    ['opened to first animation, ms', of(({ opening }) => opening.movesMs), '1000'],
    ['opened to leader crashed, ms', of(({ opening }) => opening.crashedMs), '10000'],
    ['seek to event 10,000, ms', of(({ playing }) => playing.seeks[10_000].firstMs), '100'],
    ['the same seek again, ms', of(({ playing }) => playing.seeks[10_000].againMs), ''],
    ['seek to event 100,000, ms', of(({ playing }) => playing.seeks[100_000].firstMs), '1000'],
    ['the same seek again, ms', of(({ playing }) => playing.seeks[100_000].againMs), ''],
    ...COMMAND_COUNTS.map((count) => [
      `one more command after ${count.toLocaleString('en')}, ms`,
      of(({ commands }) => commands[count]),
      'the same for both',
    ]),
    ...['powerCut', 'leaderCrashes'].flatMap((fault) => [
      [
        `100 continuations, ${fault}: the first, ms`,
        of(({ playing }) => playing.continuations[fault].firstMs),
        '',
      ],
      [
        `100 continuations, ${fault}: all, ms`,
        of(({ playing }) => playing.continuations[fault].allMs),
        '2000',
      ],
    ]),
    ['frames per second, five servers under load', of(({ drawn }) => drawn.perSecond, 1), '60'],
    ...(process.platform === 'linux'
      ? [['memory after an idle hour, MB', of(({ restingMegabytes }) => restingMegabytes), '200']]
      : []),
  ],
);
