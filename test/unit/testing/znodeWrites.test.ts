/** The list of writes in the message of a failed `toHaveZnode`, from the events of simulated servers. */

import { expect, test } from 'vitest';
import { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { CreateMode } from '../../../src/core/wire/createModes.ts';
import { describeLastWrites } from '../../../src/testing/shared/lastWrites.ts';
import { ScriptedEnsemble } from '../../sim/scriptedEnsemble.ts';

const INCOMPLETE = 'incomplete, because not every transaction was recorded';

async function recorded() {
  const ensemble = new ScriptedEnsemble({ seed: 1, participantCount: 3 });
  const { simulation } = ensemble;
  const records: ProbeRecord[] = [];
  simulation.subscribe(['txn', 'zab', 'storage'], (record) => void records.push(record));
  ensemble.startAll();
  await ensemble.untilServing();
  const connect = (sid: number): ZooKeeper =>
    new ZooKeeper(ensemble.clientMachine().boot(), {
      addresses: [ensemble.clientAddress(sid)],
      sessionTimeoutMs: 20_000,
    });
  const [alice, bob] = [connect(1), connect(3)];
  const run = <T>(request: Promise<T>): Promise<T> => simulation.settle(request);
  /** The heading and the lines of /a, without their times. `keeps` selects the records that were not lost. */
  const describe = async (keeps = (_: ProbeRecord): boolean => true): Promise<string[]> => {
    await run(alice.sync('/'));
    const stat = await run(alice.exists('/a'));
    const [heading = '', ...lines] = describeLastWrites({
      records: records.filter(keeps),
      startMs: 0,
      replies: { answered: [], isTrimmed: false, unanswered: [] },
      focus: { path: '/a', stat },
      describeOwner: (id) => (id === alice.sessionId ? 'alice' : 'bob'),
    }).split(/\n +[\d.]+ s {2}/);
    return [heading, ...lines.filter((line) => line.includes('/a'))];
  };
  return { ensemble, alice, bob, run, describe };
}

const without =
  (zxid: bigint) =>
  ({ event }: ProbeRecord): boolean =>
    event.topic !== 'txn' || event.zxid !== zxid;

test('names the client, the operation and the version of each write, but no refused one', async () => {
  const { alice, bob, run, describe } = await recorded();
  await run(alice.create('/a'));
  await run(alice.create('/other'));
  await run(bob.setData('/a', '1'));
  await expect(run(bob.setData('/a', '1', 0))).rejects.toThrow('BadVersion');
  await run(
    alice.transaction().setData('/other', '').setData('/a', '2').setData('/a', '3').commit(),
  );
  await run(bob.transaction().check('/a', 3).commit());
  await run(bob.setData('/a', '4'));
  expect(await describe()).toEqual([
    'Last writes:',
    'create /a, version 0 (alice)',
    'setData /a, version 1 (bob)',
    'multi /other, /a, version 3 (alice)',
    'setData /a, version 4 (bob)',
  ]);
});

test('lists only the last ten', async () => {
  const { alice, run, describe } = await recorded();
  await run(alice.create('/a'));
  for (let count = 0; count < 12; count++) await run(alice.setData('/a', ''));
  const lines = await describe();
  expect(lines.slice(0, 2)).toEqual([
    'Last writes (some earlier ones are left out):',
    'setData /a, version 3 (alice)',
  ]);
  expect(lines).toHaveLength(11);
});

test('shows what deleted a znode, and says if it was never written', async () => {
  const { alice, bob, run, describe } = await recorded();
  expect(await describe()).toEqual(['Last writes (none to /a): none']);
  await run(alice.create('/a'));
  await run(alice.setData('/a', ''));
  await run(alice.delete('/a'));
  await run(bob.create('/a', '', { mode: CreateMode.EPHEMERAL }));
  await run(bob.close());
  expect(await describe()).toEqual([
    'Last writes:',
    'create /a, version 0 (alice)',
    'setData /a, version 1 (alice)',
    'delete /a (alice)',
    'create /a, version 0 (bob)',
    'the session ended, which deleted /a (bob)',
  ]);
});

test('says if writes are missing, and gives only the versions that are certain', async () => {
  const { alice, run, describe } = await recorded();
  await run(alice.create('/a'));
  const zxids: bigint[] = [];
  for (let count = 0; count < 6; count++) zxids.push((await run(alice.setData('/a', ''))).mzxid);
  const lost = [zxids[1], zxids[3]].map((zxid = 0n) => without(zxid));
  const keeps = (record: ProbeRecord): boolean => lost.every((each) => each(record));
  expect(await describe(keeps)).toEqual([
    `Last writes (${INCOMPLETE}):`,
    'create /a, version 0 (alice)',
    'setData /a, version 1 (alice)',
    'setData /a (alice)',
    'setData /a, version 5 (alice)',
    'setData /a, version 6 (alice)',
  ]);
  await run(alice.delete('/a'));
  expect((await describe(keeps))[0]).toContain(INCOMPLETE);
  expect(await describe(() => false)).toEqual([`Last writes (${INCOMPLETE}): none`]);
});

test('is complete if only writes to other znodes are missing', async () => {
  const { alice, run, describe } = await recorded();
  await run(alice.create('/a'));
  const { mzxid } = await run(alice.setData('/', ''));
  await run(alice.setData('/a', ''));
  expect((await describe(without(mzxid)))[0]).toBe('Last writes:');
});

test('leaves out a write that only the old leader logged, and keeps those whose commit was not recorded', async () => {
  const { ensemble, alice, bob, run, describe } = await recorded();
  await run(bob.create('/a'));
  await ensemble.simulation.sleep(100);
  ensemble.partition([3], [1, 2]);
  const lost = expect(bob.setData('/a', 'lost')).rejects.toThrow('ConnectionLoss');
  await ensemble.simulation.sleep(100);
  ensemble.crash(3);
  await run(lost);
  await ensemble.until(() => ensemble.leader() === 2n, 'server 2 leads');
  ensemble.heal();
  ensemble.start(3);
  await ensemble.untilServing();
  await run(alice.setData('/a', ''));
  expect(await describe(({ sid, event }) => sid !== 3n || event.type !== 'committed')).toEqual([
    'Last writes:',
    'create /a, version 0 (bob)',
    'setData /a, version 1 (alice)',
  ]);
});

test('a right-to-left override in a path does not reverse its line', async () => {
  const { alice, run, describe } = await recorded();
  await run(alice.create('/a\u202e'));
  expect(await describe()).toContain(String.raw`create /a\u202e (alice)`);
});
