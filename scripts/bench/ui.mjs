/**
 * `npm run bench -- ui [rounds]`: measures whether drawing slows down a tab's server. Three tabs exchange about
 * 1,000 messages per second. The leader's tab, with all live views open, is in turn visible, behind an idle tab,
 * and behind a tab that animates one square, which is the minimum cost of any visible animation.
 */
import { cpus, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { drawSquare, moveSquare, takePaced, watchFrames, writeAtPace } from './inPage.mjs';
import {
  countFromCommandLine,
  newRoomFragment,
  openBrowser,
  openTabs,
  TIMEOUT_MS,
  splitByLeader,
  startServer,
  waitForSteadyState,
} from './roomTabs.mjs';
import { ownCpuSeconds } from './processors.mjs';
import { printTable, quantile, spread } from './table.mjs';

const ROUND_COUNT = 5;
const MEASURE_MS = 6_000;
/** The wait after switching tabs. */
const SETTLE_MS = 1_500;
const WINDOW = { width: 1440, height: 900 };
const MESSAGES_PER_SECOND = 1_000;
/** PROPOSAL, ACK and COMMIT for each of two followers, plus REQUEST for a follower's client. */
const MESSAGES_PER_WRITE = { leader: 6, follower: 7 };
const WRITES_PER_SECOND =
  MESSAGES_PER_SECOND / (MESSAGES_PER_WRITE.leader + MESSAGES_PER_WRITE.follower);

const roundCount = countFromCommandLine(ROUND_COUNT, 'npm run bench -- ui <rounds>');

async function openViews(page) {
  await page.bringToFront();
  await page.getByRole('treeitem', { name: 'bench' }).click();
  await page.getByTestId('node-path').filter({ hasText: '/bench' }).waitFor();
  await page.getByTestId('tab-messages').click();
  await page
    .getByTestId('sequence-rows')
    .getByRole('option')
    .first()
    .waitFor({ timeout: TIMEOUT_MS });
}

/** Opens a page that shows one still square. */
async function openOther(context) {
  const page = await context.newPage();
  await page.setViewportSize(WINDOW);
  await page.evaluate(drawSquare);
  return page;
}

/** CPU seconds across all cores: idle, used by this benchmark, and in total. */
function processorSeconds() {
  const times = cpus().map((cpu) => Object.values(cpu.times).reduce((sum, ms) => sum + ms, 0));
  const idleMs = cpus().reduce((sum, cpu) => sum + cpu.times.idle, 0);
  const all = times.reduce((sum, ms) => sum + ms, 0) / 1000;
  return { idle: idleMs / 1000, ours: ownCpuSeconds(), all };
}

/** Measures the visible page's drawing and both clients' write latency. */
async function measure({ leader, follower, session }, front, moves) {
  await front.bringToFront();
  // Headless Chromium keeps drawing hidden pages, so the square moves only while it is measured.
  if (moves) await front.evaluate(moveSquare, true);
  await sleep(SETTLE_MS);
  for (const page of [leader, follower]) await page.evaluate(takePaced);
  const startMs = performance.now();
  const busyBefore = await busySeconds(session);
  const processorsBefore = processorSeconds();
  const drawn = await front.evaluate(watchFrames, MEASURE_MS);
  const processors = processorSeconds();
  if (moves) await front.evaluate(moveSquare, false);
  const ofAll = (seconds) =>
    (seconds(processors) - seconds(processorsBefore)) / (processors.all - processorsBefore.all);
  const busy = (await busySeconds(session)) - busyBefore;
  const [own, other] = await Promise.all(
    [leader, follower].map((page) => page.evaluate(takePaced)),
  );
  const seconds = (performance.now() - startMs) / 1000;
  const messages =
    own.tookMs.length * MESSAGES_PER_WRITE.leader +
    other.tookMs.length * MESSAGES_PER_WRITE.follower;
  return {
    own: own.tookMs,
    other: other.tookMs,
    failedCount: own.failedCount + other.failedCount,
    drawn,
    busyFraction: busy / seconds,
    idleFraction: ofAll(({ idle }) => idle),
    othersFraction: ofAll(({ all, idle, ours }) => all - idle - ours),
    note: await leader.getByTestId('drawn').textContent(),
    messagesPerSecond: messages / seconds,
    load: loadavg()[0],
  };
}

/** CPU time of the page's main thread, without the server's Worker. */
async function busySeconds(session) {
  const { metrics } = await session.send('Performance.getMetrics');
  return metrics.find(({ name }) => name === 'ThreadTime').value;
}

const server = await startServer();
const browser = await openBrowser();
const pages = await openTabs(browser.context, server.url + newRoomFragment());
await waitForSteadyState(pages);
const {
  leader,
  followers: [follower],
} = await splitByLeader(pages);
const session = await browser.context.newCDPSession(leader);
await session.send('Performance.enable');
const room = { leader, follower, session };
const front = {
  shown: leader,
  hidden: await openOther(browser.context),
  moving: await openOther(browser.context),
};
await leader.setViewportSize(WINDOW);
await leader.evaluate(() => globalThis.tabkeeper.client.create('/bench', 'warm'));
await openViews(leader);
const quiet = await leader.evaluate(watchFrames, MEASURE_MS);
for (const page of [leader, follower]) await page.evaluate(writeAtPace, WRITES_PER_SECOND);

/** Summarizes a round with the leader's tab visible, so that outliers can be recognized. */
function describeRound({ drawn, own, othersFraction, load }) {
  const drawnCounts = drawn.notes.flatMap(
    ({ text = '' }) => /^Showing (\d+) of \d+ messages/.exec(text)?.[1] ?? [],
  );
  const messages = drawnCounts.length === 0 ? 'all' : spread(drawnCounts.map(Number));
  const shortCount = drawn.notes.filter(({ text = '' }) => text.includes('busy')).length;
  return [
    `${drawn.perSecond.toFixed(1)} frames per second in front, a write ${quantile(own, 0.5)?.toFixed(1)} ms`,
    `${messages} messages drawn per second, "busy" in ${shortCount} of ${drawn.notes.length} samples`,
    `other processes used ${(100 * othersFraction).toFixed(0)} % of all cores, load average ${load.toFixed(1)}`,
  ].join('; ');
}

const rounds = [];
for (let index = 0; index < roundCount; index++) {
  const order = ['shown', 'hidden', 'moving'];
  if (index % 2 === 1) order.reverse();
  const round = {};
  for (const name of order) round[name] = await measure(room, front[name], name === 'moving');
  rounds.push(round);
  console.log(`round ${index + 1} of ${roundCount}: ${describeRound(round.shown)}`);
}
const version = await browser.version();
await browser.close();
server.stop();

const of = (name, figure) => rounds.map((round) => figure(round[name]));
const parts = rounds.flatMap((round) => Object.values(round));
const failedCount = parts.reduce((sum, part) => sum + part.failedCount, 0);
const loads = parts.map(({ load }) => load);

console.log(`
Three tabs, ${roundCount} rounds of ${MEASURE_MS / 1000} s each with the leader's tab in front, behind an empty one, and behind one that moves a
square; median (min-max). A window of ${WINDOW.width} x ${WINDOW.height}.
${cpus().length} cores, ${version}, Node ${process.version}. IndexedDB on ${browser.disk}.
Load average: ${spread(loads, 1)}. Writes that failed: ${failedCount}. The leader's tab shows the cluster, the logs
and the messages, and says: ${rounds.at(-1).shown.note.replace(/\s+/g, ' ').trim()}
`);
const NAMES = ['shown', 'hidden', 'moving'];
const row = (label, figure, digits = 0, unit = '') => [
  label,
  ...NAMES.map((name) => `${spread(of(name, figure), digits)}${unit}`),
];
const percent = (label, fraction) => row(label, (part) => 100 * fraction(part), 0, ' %');
printTable(
  ['', "the leader's tab in front", 'behind an empty tab', 'behind a moving square'],
  [
    row('messages per second (target: 1000)', (part) => part.messagesPerSecond),
    row('frames per second in front (target: 60)', ({ drawn }) => drawn.perSecond, 1),
    row('a frame, p50, ms', ({ drawn }) => quantile(drawn.frames, 0.5), 1),
    row('a frame, p99, ms', ({ drawn }) => quantile(drawn.frames, 0.99), 1),
    row('tasks of more than 50 ms in front (target: 0)', ({ drawn }) => drawn.longTasks.length),
    row('the longest of them, ms', ({ drawn }) => Math.max(0, ...drawn.longTasks)),
    percent("CPU use of the leader's main thread", ({ busyFraction }) => busyFraction),
    percent('idle CPU', ({ idleFraction }) => idleFraction),
    percent('CPU use of other processes', ({ othersFraction }) => othersFraction),
  ],
);
console.log(`\nWithout writes, in front: ${quiet.perSecond.toFixed(1)} frames per second.`);

/** The rounds in which this client completed writes in all three situations. */
const completeRounds = (client) =>
  rounds.filter((round) => NAMES.every((name) => round[name][client].length > 0));
function latencyRow(label, client, q) {
  const usable = completeRounds(client);
  if (usable.length === 0) return [label, 'no write completed'];
  const times = NAMES.map((name) => usable.map((round) => quantile(round[name][client], q)));
  const [, hidden] = times;
  const ratio = (values) =>
    spread(
      values.map((value, index) => value / hidden[index]),
      2,
    );
  const cells = times.map((values) => `${spread(values, 1)} ms`);
  return [`${label}, p${q * 100}`, ...cells, ratio(times[0]), ratio(times[2])];
}
console.log('');
printTable(
  [
    'write latency at a steady rate',
    'in front',
    'behind an empty tab',
    'behind a moving square',
    'in front : behind (target: 1.10)',
    'square : behind',
  ],
  [
    latencyRow("from the leader's own page", 'own', 0.5),
    latencyRow("from the leader's own page", 'own', 0.99),
    latencyRow("from a follower's page, always behind", 'other', 0.5),
    latencyRow("from a follower's page, always behind", 'other', 0.99),
  ],
);
