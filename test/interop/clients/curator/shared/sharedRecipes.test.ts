/** `tabkeeper/recipes` on an Apache ZooKeeper server, alone and together with Curator's recipes. */

import { expect, test } from 'vitest';
import { getLeader, runForLeader, withLock } from '../../../../../src/client/recipes/recipes.ts';
import {
  eventually,
  SCENARIOS,
  Sessions,
  whenAborted,
} from '../../../../unit/client/recipes/scenarios.ts';
import { mixedEnsemble } from '../../../frame/ensemble.ts';
import { until } from '../../../frame/until.ts';
import { missingForCurator } from '../curatorSession.ts';
import { startCurator } from './contender.ts';

async function startApache(): Promise<string> {
  const ensemble = await mixedEnsemble({ 1: 'apache' });
  await until('the server serves', () => ensemble.server(1).mode());
  return ensemble.addresses(1).join();
}

test('every recipe works on Apache ZooKeeper', async () => {
  const address = await startApache();
  for (const [name, scenario] of SCENARIOS) {
    await expect(scenario(await Sessions.start(address)), name).resolves.toBeUndefined();
  }
});

test('a lock and an election can be shared with Curator', async (context) => {
  const missing = missingForCurator();
  context.skip(missing.length > 0, `these programs are missing: ${missing.join(', ')}`);
  const sessions = await Sessions.start(await startApache());
  const curator = startCurator(sessions.connectString);
  const zk = await sessions.connect();
  const queueHas = (path: string, count: number) =>
    eventually(async () => expect((await zk.getChildren(path)).children).toHaveLength(count));
  const steps: string[] = [];

  // Several rounds, because a wrong order would depend on the random part of the names.
  for (let round = 0; round < 5; round++) {
    const { acquired } = await withLock(zk, '/lock', async () => {
      expect(await curator('try')).toBe('false');
      const acquired = curator('acquire');
      await queueHas('/lock', 2);
      return { acquired };
    });
    await acquired;
    const waiting = withLock(zk, '/lock', () => steps.push('Node holds'));
    await queueHas('/lock', 2);
    await zk.sync();
    steps.push('Java releases');
    await curator('release');
    await waiting;
    expect(steps.splice(0)).toEqual(['Java releases', 'Node holds']);
  }

  const stand = (id: string, signal: AbortSignal): Promise<void> =>
    runForLeader(
      sessions.connect,
      '/election',
      (term) => {
        steps.push(id);
        return whenAborted(term.signal);
      },
      { id, signal },
    );
  const [first, last] = [new AbortController(), new AbortController()];
  const candidates = [stand('first', first.signal)];
  await queueHas('/election', 1);
  await curator('stand');
  await queueHas('/election', 2);
  candidates.push(stand('last', last.signal));
  await queueHas('/election', 3);
  expect(await curator('leader')).toBe('first false');

  first.abort();
  await curator('await');
  expect(await getLeader(zk, '/election')).toBe('java');
  expect(steps).toEqual(['first']);
  await curator('resign');
  await eventually(() => expect(steps).toEqual(['first', 'last']));
  last.abort();
  await Promise.all(candidates);
});
