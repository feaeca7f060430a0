/** Workers and phones under faults. */

import { expect, it, vi } from 'vitest';
import { withLock } from '../../../../src/client/recipes/lock.ts';
import { ErrorCode, KeeperError } from '../../../../src/core/wire/errorCodes.ts';
import { createDemo } from '../../../../src/room/demo/director.ts';
import { findJobProblem, readJobs } from '../../../../src/room/demo/jobs.ts';
import { TestDemo } from './testDemo.ts';

it.each([1, 2, 3])(
  'the lock stays through an election and a long loss of the quorum (seed %i)',
  async (seed) => {
    const demo = await TestDemo.open(seed);
    await demo.start();
    const { ensemble, holder } = demo;
    const former = Number(ensemble.leader());
    ensemble.crash(former);
    await demo.moreJobs();
    ensemble.crash(Number(ensemble.leader()));
    await ensemble.simulation.sleep(60_000);
    ensemble.start(former);
    await demo.moreJobs();
    expect([demo.holder?.path, demo.snapshot?.problem]).toEqual([holder?.path, null]);
  },
);

it.each(['session', 'znode'])(
  'a holder that loses its %s does no more jobs, and queues again',
  async (lost) => {
    const demo = await TestDemo.open();
    await demo.start();
    const [holder = expect.fail(), next] = demo.snapshot?.queue ?? [];
    const zk = demo.client();
    const lastJob = async () =>
      readJobs((await demo.settle(zk.getData('/demo/jobs'))).data).last[holder.name];
    if (lost === 'session') demo.ensemble.expireSession(holder.session);
    else await demo.settle(zk.delete(holder.path));
    await demo.until(() => demo.holder?.name === next?.name);
    const before = await lastJob();
    await demo.moreJobs();
    expect(await lastJob()).toBe(before);
    expect(demo.snapshot).toMatchObject({ problem: null, queue: [{}, {}, { name: holder.name }] });
  },
);

it('a job whose reply is lost is not repeated', async () => {
  const demo = await TestDemo.open();
  await demo.start();
  const zk =
    demo.workerClients.find(({ sessionId }) => sessionId === demo.holder?.session) ?? expect.fail();
  const multi = zk.multi.bind(zk);
  const spy = vi.spyOn(zk, 'multi').mockImplementationOnce(async (ops) => {
    await multi(ops);
    throw new KeeperError(ErrorCode.ConnectionLoss, null);
  });
  const before = demo.jobCount;
  await demo.moreJobs();
  expect([demo.jobCount - before, demo.snapshot?.problem]).toEqual([spy.mock.calls.length, null]);
});

it('a job that commits only after the worker has read again is not repeated', async () => {
  const demo = await TestDemo.open();
  await demo.start();
  const zk =
    demo.workerClients.find(({ sessionId }) => sessionId === demo.holder?.session) ?? expect.fail();
  const multi = zk.multi.bind(zk);
  vi.spyOn(zk, 'multi').mockImplementationOnce(async (ops) => {
    await multi(ops);
    return multi(ops);
  });
  await demo.moreJobs();
  expect(demo.snapshot?.problem).toBeNull();
});

it('an acknowledged job that was never stored is reported as lost', async () => {
  const demo = await TestDemo.open();
  await demo.start();
  for (const zk of demo.workerClients) vi.spyOn(zk, 'multi').mockResolvedValueOnce([]);
  await demo.moreJobs();
  expect(demo.snapshot?.problem).toBe('lost');
});

it('a job that is stored twice, or acknowledged to two workers, is reported as repeated', async () => {
  const demo = await TestDemo.open();
  await demo.start();
  const zk = demo.client();
  const stored = await demo.settle(zk.getData('/demo/jobs'));
  expect(findJobProblem(stored, { worker: 'Dave', job: 1, counter: stored.stat.czxid })).toBe(
    'repeated',
  );
  expect(findJobProblem(stored, { worker: 'Dave', job: 1, counter: 1n })).toBeNull();
  await demo.settle(zk.setData('/demo/jobs', stored.data));
  await demo.moreJobs();
  expect(demo.snapshot?.problem).toBe('repeated');
});

it('phones get different names and the colour', async () => {
  const demo = await TestDemo.open();
  const director = await demo.start();
  const phones = [await demo.phone()];
  while (phones.length < 40) phones.push(await demo.phone());
  await demo.settle(director.setColour('teal'));
  await demo.until(() => phones.every(({ colour }) => colour === 'teal'), 1_000);
  await demo.until(
    () => demo.snapshot?.queue.every(({ status }) => status?.colour === 'teal') === true,
  );
  expect(new Set(phones.map(({ name }) => name)).size).toBe(40);
});

it('workers pass the lock to waiting phones, which do no jobs and give it up after 15 s', async () => {
  const demo = await TestDemo.open();
  await demo.start(false);
  const [one, two] = [await demo.phone(), await demo.phone()];
  one.queue();
  await demo.until(() => one.turn === 'holding', 500);
  two.queue();
  await demo.until(() => demo.snapshot?.queue.length === 5);
  const { jobCount } = demo;
  one.leave();
  await demo.until(() => two.turn === 'holding', 500);
  await demo.ensemble.simulation.sleep(14_900);
  expect([demo.holder?.name, demo.jobCount]).toEqual([two.name, jobCount]);
  await demo.until(() => two.turn === 'none' && demo.jobCount > jobCount, 500);
});

it('a phone that keeps the lock loses it after 15 s', async () => {
  const demo = await TestDemo.open();
  await demo.start();
  void withLock(demo.client(true), '/demo/lock', () => new Promise(() => {}));
  await demo.until(() => demo.holder?.isPhone === true);
  await demo.until(() => demo.holder?.isPhone === false, 15_500);
  await demo.moreJobs();
  expect(demo.snapshot?.queue).toHaveLength(3);
});

it('stopping ends workers and phones, and removes the znodes although one client stays', async () => {
  const demo = await TestDemo.open();
  const director = await demo.start();
  const phone = await demo.phone();
  phone.queue();
  const zk = demo.client();
  await demo.settle(zk.create('/demo/workers/Dave', '', { mode: 1 }));
  await demo.settle(director.stop());
  await demo.until(
    () => [...demo.workers, phone.participant].every(({ isStopped }) => isStopped),
    1_000,
  );
  await demo.ensemble.simulation.sleep(4_000);
  expect((await demo.settle(zk.getChildren('/'))).children).toEqual(['zookeeper']);
});

it('a user’s own /demo is never overwritten', async () => {
  const demo = await TestDemo.open();
  const zk = demo.client();
  await demo.settle(zk.create('/demo', 'mine'));
  await expect(demo.settle(createDemo(zk))).rejects.toThrow('its own /demo');
  expect(await demo.settle(zk.exists('/demo'))).toMatchObject({ version: 0, numChildren: 0 });
});
