/** The events that a test sees. */

import { expect, it, onTestFinished } from 'vitest';
import { sid } from '../../../src/core/wire/ids.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { EnsembleEvents } from '../../../src/testing/shared/ensembleEvents.ts';

async function start(timeoutMs = 30_000, servers = 3): Promise<Ensemble> {
  const ensemble = await Ensemble.start({ servers, timeoutMs });
  onTestFinished(() => ensemble.close());
  return ensemble;
}

it('a wait finds an event that has passed, with numbers for ids and epochs', async () => {
  const ensemble = await start();
  const leader = await ensemble.leader();
  const { epoch } = ensemble.status(leader);
  const { server, supporters } = await ensemble.waitForEvent('zab.established', { epoch });
  expect(server).toBe(leader);
  expect(supporters).toContain(leader);
  expect(ensemble.events('election.decided', { server }).at(-1)?.vote.leader).toBe(leader);
  expect(ensemble.events().map(({ name }) => name)).toContain('storage.loaded');
});

it('after clearEvents, a wait finds only a later event', async () => {
  const ensemble = await start();
  const leader = await ensemble.leader();
  ensemble.clearEvents();
  expect(ensemble.events('zab.established')).toEqual([]);
  const next = ensemble.waitForEvent('zab.established', ({ supporters }) => supporters.length > 1);
  await ensemble.kill(leader);
  expect((await next).server).toBe(await ensemble.leader());
});

it('a filter that throws rejects its wait', async () => {
  const ensemble = await start();
  ensemble.clearEvents();
  const waiting = ensemble.waitForEvent('session.opened', () => expect.unreachable('my mistake'));
  await Promise.all([expect(waiting).rejects.toThrow('my mistake'), ensemble.connect()]);
});

it('a wait that times out points at the line of the test', async () => {
  const ensemble = await start(30_000, 1);
  const error = await ensemble
    .waitForEvent('zab.syncChosen', { timeout: 1 })
    .catch((e: Error) => e);
  expect(error).toMatchObject({
    stack: expect.stringMatching(/^Error: timed out after 1 ms[^]*\n +at .*events.slow.test.ts/),
  });
});

it('a mistake that only JavaScript allows is refused, even before there is an event', () => {
  const events = new EnsembleEvents(['txn']);
  const mistakes: readonly (readonly [unknown, string])[] = [
    [async () => true, 'must not be async'],
    [Promise.resolve({}), 'is an await missing?'],
    [[{ server: 1 }], 'fields such as { server: 2 }'],
    [{ server: Promise.resolve(1) }, 'server must be a server, not a promise'],
    [{ server: undefined }, 'server must be a server, not undefined'],
    [{ zxid: 2 ** 60 }, 'zxid must be a bigint or text'],
    [{ path: /a/ }, 'path must be a string'],
    [{ name: 'txn.committed' }, 'name must be one of txn.applied'],
  ];
  for (const [filter, message] of mistakes) {
    expect(() => events.list('txn.applied', filter as never)).toThrow(message);
  }
  expect(events.list('txn.applied', { path: null })).toEqual([]);
});

it('the objects of a list match partly, a missing field is undefined, and a promise is no match', async () => {
  const ensemble = await start();
  const [decided] = ensemble.events('election.decided');
  const { recvset = [], server = 0 } = decided ?? {};
  const voters = recvset.map(({ voter }) => ({ voter }));
  expect(ensemble.events('election.decided', { server, recvset: voters })).toContain(decided);
  expect(ensemble.events('election.decided', { server, recvset: voters.slice(1) })).toEqual([]);
  expect(ensemble.events('peer.serving', { readOnly: undefined } as never)).not.toEqual([]);
  expect(() => ensemble.events('peer.state', (() => Promise.resolve(false)) as never)).toThrow(
    'must not be async',
  );
});

it('an event that cannot come is an error at once', () => {
  const events = new EnsembleEvents([]);
  expect(() => events.list('txn.committed')).toThrow("only with the option topics: ['txn']");
  // @ts-expect-error
  expect(() => events.list('zab.sync')).toThrow('try zab.learnerRegistered');
  // @ts-expect-error
  expect(() => events.list('syncChosen')).toThrow('a name is like "zab.syncChosen"');
  // @ts-expect-error
  expect(() => events.list('zab.syncChosen', 2)).toThrow('fields such as { server: 2 }');
});

it('a list that has lost events gives no answer until it is cleared', () => {
  const events = new EnsembleEvents([]);
  const event = { topic: 'peer', type: 'warning', message: '' } as const;
  const record = { sid: sid(1), timeMs: 0, wallTimeMs: 0, sequence: 1, event };
  for (let count = 0; count < 100_000; count++) events.add(record);
  expect(events.list().length).toBe(100_000);
  events.add(record);
  expect(() => events.list()).toThrow('call clearEvents()');
  events.clear();
  events.add(record);
  expect(events.list()).toEqual([{ name: 'peer.warning', server: 1, wallTimeMs: 0, message: '' }]);
});

it('a filter takes back the empty vote with which an observer starts', async () => {
  const ensemble = await Ensemble.start({ servers: 3, observers: 1 });
  onTestFinished(() => ensemble.close());
  const { vote } = await ensemble.waitForEvent('election.roundStarted', { server: 4 });
  expect(ensemble.events('election.roundStarted', { vote })).toMatchObject([{ server: 4 }]);
});
