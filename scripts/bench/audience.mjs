/**
 * `npm run bench -- audience [members]`: connects an audience of clients to three tabs. Measures how long a write
 * takes to reach all of them, the tabs' CPU use, and the recovery after the leader's tab closes, and a follower's.
 * Then the members join the demo, and it measures a change of colour, passing the lock, and the sessions that a closed
 * tab costs.
 *
 * The members share one page in a second browser, each with its own connection and session, because hundreds of
 * pages would overload one machine.
 */
import { cpSync, rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { countFromCommandLine, newRoomFragment, openBrowser, openTabs } from './roomTabs.mjs';
import { splitByLeader, startServer } from './roomTabs.mjs';
import { printTable, spread } from './table.mjs';

const WRITE_COUNT = 20;
/** The room server accepts only pages that it serves, so the members' page is copied next to the app. */
const FOLDER = 'dist/audience';

const memberCount = countFromCommandLine(200, 'npm run bench -- audience [members]');

const now = () => performance.timeOrigin + performance.now();

/** A tab's CPU seconds, including its server's Worker. */
async function processorSeconds(context, page) {
  const session = await context.newCDPSession(page);
  await session.send('Performance.enable');
  const { metrics } = await session.send('Performance.getMetrics');
  await session.detach();
  return metrics.find(({ name }) => name === 'ProcessTime').value;
}

const secondsOf = (context, pages) =>
  Promise.all(pages.map((page) => processorSeconds(context, page)));

const write = (page, text) =>
  page.evaluate((data) => globalThis.tabkeeper.client.setData('/bench', data), text);

const allRead = (audiencePage, text) =>
  audiencePage.evaluate((wanted) => globalThis.tabkeeperClients.allRead('/bench', wanted), text);

/** Closes a tab, and returns the ms until `survivor` has written and until all members have read that. */
async function measureClosing(tab, survivor, audiencePage, text) {
  const read = allRead(audiencePage, text);
  const closedMs = now();
  await tab.close({ runBeforeUnload: true });
  for (;;) {
    try {
      await write(survivor, text);
      break;
    } catch (error) {
      if (!/connection/i.test(String(error))) throw error;
    }
  }
  return { writtenMs: now() - closedMs, readMs: (await read) - closedMs };
}

const countsOf = async (audiencePage) => {
  const sids = await audiencePage.evaluate(() => globalThis.tabkeeperClients.servers());
  const counts = new Map();
  for (const sid of sids) counts.set(sid, (counts.get(sid) ?? 0) + 1);
  return [...counts].map(([sid, count]) => `${count} at server ${sid}`).join(', ');
};

for (const part of ['acceptance', 'app'])
  cpSync(`dist/${part}`, `${FOLDER}/app`, { recursive: true });
cpSync('dist/node', `${FOLDER}/node`, { recursive: true });
const server = await startServer(`${FOLDER}/node/tabkeeper.js`);
const [servers, audience] = await Promise.all([openBrowser(), openBrowser()]);
try {
  const link = newRoomFragment();
  const tabs = await openTabs(servers.context, server.url + link);
  const { leader, followers } = await splitByLeader(tabs);
  await followers[0].evaluate(() => globalThis.tabkeeper.client.create('/bench', 'first'));

  const audiencePage = await audience.context.newPage();
  await audiencePage.goto(`${server.url}clients.html`);
  const before = await secondsOf(servers.context, tabs);
  const joinedFromMs = now();
  await audiencePage.evaluate(
    ([to, count]) => globalThis.tabkeeperClients.open(to, count),
    [link, memberCount],
  );
  const joinedMs = now() - joinedFromMs;
  const spreadOver = await countsOf(audiencePage);
  const joining = await secondsOf(servers.context, tabs);

  const readMs = [];
  const writesFromMs = now();
  for (let count = 0; count < WRITE_COUNT; count++) {
    const text = `write ${count}`;
    const read = allRead(audiencePage, text);
    const fromMs = now();
    await write(followers[0], text);
    readMs.push((await read) - fromMs);
  }
  const writesMs = now() - writesFromMs;
  const reading = await secondsOf(servers.context, tabs);

  const failover = await measureClosing(leader, followers[0], audiencePage, 'next leader');
  const afterFailover = await countsOf(audiencePage);

  const [reopened] = await openTabs(servers.context, server.url + link, 1);
  const [follower] = (await splitByLeader(followers)).followers;
  const move = await measureClosing(follower, reopened, audiencePage, 'other followers');

  console.log(`${memberCount} members, ${spreadOver}; load ${loadavg()[0].toFixed(1)}\n`);
  const used = (from, to) => to.map((seconds, index) => seconds - from[index]);
  const busy = used(joining, reading).map((seconds) => (100_000 * seconds) / writesMs);
  printTable(
    ['metric', 'measured'],
    [
      ['all have a session, ms', joinedMs.toFixed(0)],
      ['CPU time per server tab while they join, s', spread(used(before, joining), 1)],
      [`a write until all have read it, ms (${WRITE_COUNT} writes)`, spread(readMs)],
      ['CPU use per server tab during the writes, %', spread(busy)],
      ['leader’s tab closed until the next write, ms', failover.writtenMs.toFixed(0)],
      ['leader’s tab closed until all have read it, ms', failover.readMs.toFixed(0)],
      ['members after the failover', afterFailover],
      ['a follower’s tab closed until all have read a write, ms', move.readMs.toFixed(0)],
    ],
  );

  const demo = (name, argument) =>
    audiencePage.evaluate(
      ([method, value]) => globalThis.tabkeeperClients.demo[method](value),
      [name, argument],
    );
  await openTabs(servers.context, server.url + link, 1);
  const demoJoinMs = await demo('join');
  const colourMs = [];
  for (const colour of ['teal', 'blue', 'green', 'purple', 'teal'])
    colourMs.push(await demo('timeColour', colour));
  const passMs = await demo('timePasses', Math.min(10, memberCount - 1));
  const sessions = await demo('sessions');
  await measureClosing(
    reopened,
    followers.find((tab) => tab !== follower),
    audiencePage,
    'in the demo',
  );
  const expiredCount = (await demo('sessions')).filter((id) => !sessions.includes(id)).length;

  console.log();
  printTable(
    ['with the demo', 'measured'],
    [
      ['all have joined the demo, ms', demoJoinMs.toFixed(0)],
      ['a colour until all have it, ms', spread(colourMs)],
      ['passing the lock while all queue, ms', spread(passMs)],
      ['demo sessions that expire when a follower’s tab closes', String(expiredCount)],
    ],
  );
} finally {
  await Promise.all([servers.close(), audience.close()]);
  server.stop();
  rmSync(FOLDER, { recursive: true });
}
