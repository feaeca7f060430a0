/** kazoo's and Curator's locks go through the faults that expose a careless client, and a test's report has their steps. */

import { fileURLToPath } from 'node:url';
import { expect, test, vi } from 'vitest';
import { withLock } from '../../../src/client/recipes/recipes.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { factsOf, reportOf } from '../../unit/testing/reportOf.ts';
import { missingForCurator } from './curator/curatorSession.ts';
import { type Contender, startContender, startCurator } from './curator/shared/contender.ts';
import { hasPip, installPackages, PYTHON } from './kazoo/pythonPackages.ts';

const LIMIT_MS = 60_000;

async function expectTrueReport(start: (hosts: string) => Contender): Promise<void> {
  // Curator asks for sessions of 60 s, and the report would say that they were shortened.
  const settings = { maxSessionTimeoutMs: 60_000 };
  await using ensemble = await Ensemble.start({ servers: 3, filmData: true, settings });
  const lock = start(await ensemble.connectStringFor('w1'));
  const zk = await ensemble.connect({ name: 'rival', sessionTimeoutMs: 40_000 });
  const turn = async (): Promise<void> => void [await lock('acquire'), await lock('release')];
  await turn();

  for (const lose of ['loseReply', 'loseRequest'] as const) {
    for (const command of ['acquire', 'release']) {
      const loss = await ensemble[lose]({ client: 'w1', path: '/lock' });
      await lock(command);
      await loss.reached();
    }
    await turn();
  }

  // It waits behind another contender, whose release fires its watch.
  const { waiting } = await withLock(zk, '/lock', async () => {
    const acquired = lock('acquire');
    const isQueued = async () => (await zk.getChildren('/lock')).children.length === 2;
    await vi.waitUntil(isQueued, LIMIT_MS);
    return { waiting: acquired };
  });
  await waiting;

  ensemble.cut('w1');
  await ensemble.expire('w1');
  ensemble.heal();
  await vi.waitUntil(() => ensemble.sessions.size === 2, LIMIT_MS);
  await lock('release');
  await turn();
  await withLock(zk, '/lock', () => {});

  const { fullText } = reportOf(ensemble);
  expect(fullText).toMatch(/loseReply dropped[^]*lost by loseRequest[^]*"w1" expired[^]*w1 \(2\)/);
  // A correct lock also repeats a write, and is without a watch until it has set the next.
  const facts = factsOf(ensemble).filter((fact) => !/without a reply$|had no watch/.test(fact));
  expect(facts, fullText).toEqual([]);
}

test('kazoo’s lock deletes no other session’s znode in its report', async (context) => {
  context.skip(!hasPip(), 'pip is missing');
  const program = fileURLToPath(new URL('kazoo_lock.py', import.meta.url));
  const env = { PYTHONPATH: await installPackages() };
  await expectTrueReport((hosts) => startContender(PYTHON, [program, hosts], env));
});

test('Curator’s lock deletes no other session’s znode in its report', async (context) => {
  const missing = missingForCurator();
  context.skip(missing.length > 0, `these programs are missing: ${missing.join(', ')}`);
  await expectTrueReport(startCurator);
});
