/** Correct clients under seeded faults: the report tells the truth about their writes, and says nothing about them but facts. */

import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import {
  increment,
  joinGroup,
  retry,
  runForLeader,
  UnknownOutcomeError,
  watchTree,
  withLock,
} from '../../../src/client/recipes/recipes.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { whenAborted } from '../client/recipes/scenarios.ts';
import { sampleSize, TEST_SEED } from '../seed.ts';
import { factsOf, reportOf } from './reportOf.ts';

const RUNS = { seed: TEST_SEED, numRuns: sampleSize(8, 200), endOnFailure: true };
const faults = fc.array(
  fc.record({
    fault: fc.constantFrom('loseReply', 'loseRequest', 'expire'),
    client: fc.constantFrom('lock', 'group', 'latch', 'counter', 'cache'),
  }),
  { minLength: 8, maxLength: 12 },
);

test('the recipes overwrite nothing unread, take no other session’s znode, and stop after an expiry', async () => {
  const property = fc.property(faults, async (schedule) => {
    await using ensemble = await Ensemble.start({ servers: 1, filmData: true });
    const as = (name: string) => () => ensemble.connect({ name });
    const admin = await as('admin')();
    await admin.create('/counter');
    const stop = new AbortController();
    const { signal } = stop;
    const background = ['a', 'b'].flatMap((id) => [
      joinGroup(as('group'), '/group', id, { signal }),
      runForLeader(as('latch'), '/latch', (term) => whenAborted(term.signal), { signal }),
      watchTree(as('cache'), '/', () => {}, { signal }),
    ]);
    const clients = { lock: await as('lock')(), counter: await as('counter')() };
    const rival = await as('rival')();
    for (const { fault, client } of schedule) {
      if (fault !== 'expire') await ensemble[fault]({ client });
      else await vi.waitFor(() => ensemble.expire(client), 10_000);
      for (const name of ['lock', 'counter'] as const)
        if (fault === 'expire' && client === name) clients[name] = await as(name)();
      await Promise.all([
        ...[clients.lock, rival].map((zk) => withLock(zk, '/lock', () => retry(() => zk.sync()))),
        increment(clients.counter, '/counter').catch((error: unknown) => {
          if (!(error instanceof UnknownOutcomeError)) throw error;
        }),
      ]);
    }
    const facts = factsOf(ensemble);
    stop.abort();
    await Promise.all(background);
    // A correct client also repeats a write, and is without a watch until it has set the next.
    expect(facts.filter((fact) => !/without a reply$|had no watch/.test(fact))).toEqual([]);
  });
  await fc.assert(property, RUNS);
});

test('a write that a crash has left without a reply is called applied only if it was', async () => {
  const steps = fc.constantFrom('afterProposal', 'beforeCommit');
  const property = fc.property(steps, fc.nat(5), fc.nat(2), async (step, doomed, server) => {
    await using ensemble = await Ensemble.start({ servers: 3, filmData: true });
    const zk = await ensemble.connect({ server: server + 1, sessionTimeoutMs: 30_000 });
    const leader = await ensemble.leader();
    const failpoint = await ensemble.failpoint(leader, step, { path: `/${doomed}` });
    const paths = Array.from({ length: 6 }, (_, index) => `/${index}`);
    await Promise.allSettled(paths.map((path) => zk.create(path)));
    await failpoint.reached();
    await ensemble.waitForQuorum();
    const reader = await ensemble.connect();
    await reader.sync();
    const { children } = await reader.getChildren('/');
    const claimed = reportOf(ensemble).notes.flatMap(({ event }) =>
      event.type === 'note' ? (/create \/(\d)(?:$|: applied)/.exec(event.text)?.[1] ?? []) : [],
    );
    expect(claimed).toEqual(children.filter((name) => name !== 'zookeeper').sort());
  });
  await fc.assert(property, RUNS);
});
