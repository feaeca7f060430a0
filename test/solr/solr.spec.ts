/** SolrCloud on three tabs, through the bridge. No node is ever paused, which loses documents on Apache ZooKeeper too. */

import { connect as connectSocket } from 'node:net';
import type { Page } from '@playwright/test';
import { connect } from '../../src/platform/node/client.ts';
import { leaderLeaves, openAtFollower } from '../browser/harness/ensemble.ts';
import { Program } from '../browser/harness/program.ts';
import { readLink } from '../browser/harness/room.ts';
import { expect, test } from '../browser/harness/servers.ts';
import { reservePorts } from '../interop/frame/ports.ts';
import { CONFIG_SET, SolrCloud } from './solrCloud.ts';

const SIDS = [1, 2, 3];
/** Documents that must be acknowledged before the leader's tab closes, and again after the election. */
const BATCH_COUNT = 20;
const MAX_DOCUMENT_COUNT = 100_000;

test.use({ viewport: { width: 1920, height: 1080 } });

let solr: SolrCloud | undefined;
test.afterEach(async () => {
  await solr?.kill();
  if (test.info().status !== test.info().expectedStatus) console.log(solr?.log);
});

async function ask<Reply>(url: string): Promise<Reply> {
  const response = await fetch(url);
  const text = await response.text();
  expect(response.status, text).toBe(200);
  return JSON.parse(text) as Reply;
}

/** The number of sessions in `cons` that are not a page's. */
async function countSessions(port: number): Promise<number> {
  const socket = connectSocket(port, '127.0.0.1');
  socket.write('cons');
  const text = (await socket.toArray()).join('');
  return text.split('\n').filter((line) => /^ \/(?!page|tab-).*,sid=0x/.test(line)).length;
}

async function shownCount(page: Page, sid: number): Promise<number> {
  const pill = page.locator(`[data-testid=client-count][data-sid="${sid}"]`);
  return Number.parseInt((await pill.allTextContents())[0] ?? '0', 10);
}

test('Solr keeps every acknowledged document when the leader’s tab closes, and the page shows its sessions', async ({
  context,
  appUrl,
}) => {
  test.setTimeout(480_000);
  const { leader, page, other } = await openAtFollower(context, appUrl);
  const block = await reservePorts();
  const ports = block.ports.slice(0, SIDS.length);
  const bridge = new Program('bridge', await readLink(page), '--port', String(ports[0]));
  for (const sid of SIDS) await bridge.prints(`Server ${sid} is here.`);
  const connectString = ports.map((port) => `127.0.0.1:${port}`).join(',');
  const zk = await connect(connectString);
  for (const path of ['/configs', '/configs/numbers']) await zk.create(path, '');
  for (const [name, text] of Object.entries(CONFIG_SET)) {
    await zk.create(`/configs/numbers/${name}`, text);
  }
  await zk.close();

  solr = new SolrCloud(connectString);
  const nodes = await solr.started();
  await ask(
    `${nodes[0]}/admin/collections?action=CREATE&name=numbers&collection.configName=numbers&numShards=1&replicationFactor=2&waitForFinalState=true`,
  );

  const expectCountsOfCons = () =>
    expect(async () => {
      const counts = await Promise.all(ports.map(countSessions));
      expect(counts.reduce((sum, count) => sum + count)).toBeGreaterThanOrEqual(nodes.length);
      expect(await Promise.all(SIDS.map((sid) => shownCount(page, sid)))).toEqual(counts);
      await expect(page.getByTestId('client-mark')).toHaveCount(0, { timeout: 1 });
    }).toPass({ timeout: 60_000 });
  const row = (path: string) => page.locator(`[data-testid=znode][data-path${path}]`);
  const screenshot = (name: string) => page.screenshot({ path: test.info().outputPath(name) });

  await expectCountsOfCons();
  for (const path of ['/live_nodes', '/collections', '/collections/numbers']) {
    // While the tree was small, it may have revealed the new znodes by itself.
    const parent = row(`="${path}"`);
    if ((await parent.getAttribute('aria-expanded')) !== 'true')
      await parent.locator('button').click();
  }
  await expect(row('^="/live_nodes/"')).toHaveText([/session 0x/, /session 0x/]);
  await row('="/collections/numbers/state.json"').click();
  await expect(page.getByTestId('data')).toHaveValue(/"replicas"/);
  const countLines = (field: HTMLElement): number =>
    field.clientHeight / Number.parseFloat(getComputedStyle(field).lineHeight);
  await expect.poll(() => page.getByTestId('data').evaluate(countLines)).toBeGreaterThan(16);
  await screenshot('running.png');

  const acknowledged: string[] = [];
  let isIndexing = true;
  const index = async (): Promise<void> => {
    for (let number = 0; number < MAX_DOCUMENT_COUNT; number++) {
      if (!isIndexing) return;
      const response = await fetch(`${nodes[number % nodes.length]}/numbers/update`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify([{ id: String(number) }]),
      });
      await response.text();
      // Solr may refuse updates while it is disconnected from ZooKeeper.
      if (response.ok) acknowledged.push(String(number));
    }
  };
  const indexBatch = (count = acknowledged.length + BATCH_COUNT) =>
    expect.poll(() => acknowledged.length).toBeGreaterThanOrEqual(count);
  const closeLeader = async (): Promise<void> => {
    await indexBatch();
    await leaderLeaves(leader, [page, other]);
    await indexBatch();
  };
  await Promise.all([index(), closeLeader().finally(() => (isIndexing = false))]);

  await ask(`${nodes[0]}/numbers/update?commit=true`);
  for (const node of nodes) {
    const { response } = await ask<{ response: { docs: { id: string }[] } }>(
      `${node}/numbers/select?q=*:*&fl=id&distrib=false&rows=${MAX_DOCUMENT_COUNT}`,
    );
    const found = new Set(response.docs.map(({ id }) => id));
    expect(acknowledged.filter((id) => !found.has(id))).toEqual([]);
  }
  await expectCountsOfCons();
  const { zkStatus } = await ask<{ zkStatus: { status: string } }>(
    `${nodes[0]}/admin/zookeeper/status`,
  );
  expect(zkStatus.status).toBe('yellow');
  await screenshot('new-leader.png');

  await solr.kill();
  await expect(page.getByTestId('client-count')).toHaveCount(0);
  await expect(page.getByRole('timer', { name: 'Session timeout' })).toHaveCount(nodes.length);
  await screenshot('disconnected.png');

  expect(await bridge.stop()).toBe(0);
  await block.release();
});
