/** The demonstration of docs/patroni.md: two PostgreSQL servers whose ZooKeeper is three tabs. */

import { REQUIREMENTS } from '../../../scripts/setup/systemPackages.mjs';
import { reservePorts } from '../../interop/frame/ports.ts';
import { leaderLeaves, openRoom, read, splitByLeader } from '../harness/ensemble.ts';
import { PatroniDemo } from '../harness/patroniDemo.ts';
import { Program } from '../harness/program.ts';
import { expect, test } from '../harness/servers.ts';
import { REQUESTED_SESSIONS } from '../harness/sessions.ts';

const INSERTED = 'INSERT 0 1\n';
const POLLING = { intervals: [500], timeout: 60_000 };

const problem = REQUIREMENTS.patroni();
test.beforeEach(() => {
  if (problem === undefined) return;
  // The list reporter does not print why a test is skipped.
  console.log(`Patroni is skipped: ${problem}`);
  test.skip(true, problem);
});

let demo: PatroniDemo | undefined;
test.afterEach(async () => {
  await demo?.close();
  if (test.info().status !== test.info().expectedStatus) console.log(demo?.log);
});

test('PostgreSQL accepts writes while the tabs have a quorum, and only then', async ({
  context,
  appUrl,
}) => {
  // Patroni's session timeout is its lease, and decides when the primary steps down.
  const { url, pages } = await openRoom(context, appUrl, 3, REQUESTED_SESSIONS);
  const block = await reservePorts();
  const bridge = new Program('bridge', url, '--port', String(block.ports[0]));
  for (const sid of [1, 2, 3]) await bridge.prints(`Server ${sid} is here.`);
  const patroni = new PatroniDemo(block.ports);
  demo = patroni;
  patroni.startServer(1);
  patroni.startServer(2);
  const members = () => patroni.run('patronictl');
  await expect.poll(members, POLLING).toMatch(/Replica +\| (running|streaming)/);
  expect(await patroni.run('create table')).toBe('CREATE TABLE\n');
  let rowCount = 0;
  const insert = async (): Promise<string> => {
    const output = await patroni.run('insert into');
    if (output === INSERTED) rowCount += 1;
    return output;
  };
  expect(await insert()).toBe(INSERTED);

  const { leader, others } = await splitByLeader(pages);
  const [second, last] = others;
  if (second === undefined || last === undefined) throw new Error('the room has no followers');
  const primary = await read(last, '/service/demo/leader');
  await leaderLeaves(leader, others);
  // Each Patroni logs this line in every round in which it has reached ZooKeeper.
  const logLength = patroni.log.length;
  await expect
    .poll(async () => {
      expect(await insert()).toBe(INSERTED);
      return patroni.log.slice(logLength).split('the leader with the lock').length - 1;
    }, POLLING)
    .toBeGreaterThanOrEqual(2);
  expect(await read(last, '/service/demo/leader')).toBe(primary);
  expect(patroni.log).not.toMatch(/demot/i);

  await second.close({ runBeforeUnload: true });
  await expect.poll(insert, POLLING).toMatch(/session is read-only[^]*session is read-only/);
  expect(await patroni.run('select count')).toContain('(1 row)');

  await (await context.newPage()).goto(url);
  await expect.poll(insert, POLLING).toBe(INSERTED);
  // An insert that the demotion interrupts may still commit.
  const counted = /(\d+)\n\(1 row\)/;
  await expect
    .poll(async () => Number(counted.exec(await patroni.run('select count'))?.[1]), POLLING)
    .toBeGreaterThanOrEqual(rowCount);

  await patroni.close();
  expect(await bridge.stop()).toBe(0);
  await block.release();
});
