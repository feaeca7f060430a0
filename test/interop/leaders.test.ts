import { expect, test } from 'vitest';
import { withClient } from './frame/client.ts';
import { mixedEnsemble } from './frame/ensemble.ts';
import { RecordedLoad } from './frame/load.ts';
import { expectConsistent } from './frame/finalChecks.ts';
import { rejoin } from './frame/rejoin.ts';
import type { Kind } from './frame/serverProcess.ts';

const A: Kind = 'apache';
const T: Kind = 'tabkeeper';

/** Enough to keep the servers busy when a leader dies. */
const BUSY_COUNT = 300;
const KILLS = 2;

for (const kinds of [
  { 1: A, 2: A, 3: T },
  { 1: T, 2: T, 3: A },
]) {
  const names = Object.values(kinds).join(', ');
  test(
    `leaders killed under load, one after another, lose no acknowledged write (${names})`,
    { retry: 0 },
    async () => {
      const ensemble = await mixedEnsemble(kinds, { startOrder: [3, 1, 2] });
      await ensemble.waitForServing();
      const killed = new Set<Kind>();
      for (let i = 0; i < KILLS; i++) {
        const load = new RecordedLoad(ensemble.servers.map(() => ensemble.addresses()));
        await load.acknowledge(BUSY_COUNT);
        const leader = await ensemble.waitForServing();
        await leader.kill();
        killed.add(leader.kind);
        await load.acknowledge(BUSY_COUNT);
        await rejoin(ensemble, leader, leader.kind, load);
        await load.acknowledge(BUSY_COUNT);
        await load.stop();
        await expectConsistent(ensemble, load);
        // The histories are now equal, so the higher id of the first two leads, which is the other
        // implementation.
        await ensemble.stopAll();
        await ensemble.gather([1, 2, 3]);
      }
      expect(killed).toEqual(new Set([A, T]));
    },
  );
}

for (const kinds of [
  { 1: T, 2: A, 3: A },
  { 1: A, 2: T, 3: T },
]) {
  test(
    `the ${kinds[1]} server with the newest log leads, although the ${kinds[3]} one has the higher id`,
    { retry: 0 },
    async () => {
      const ensemble = await mixedEnsemble(kinds, { startOrder: [1, 2] });
      await ensemble.waitForServing();
      ensemble.server(3).start();
      await ensemble.waitForServing();
      await withClient(ensemble.addresses(1), (client) => client.create('/seen-by-all', 's'));
      await ensemble.server(3).kill();
      await withClient(ensemble.addresses(1), (client) => client.create('/missed-by-3', 'm'));
      await ensemble.server(2).kill();
      await ensemble.server(1).kill();
      await ensemble.startInOrder([1, 3]);
      const leader = await ensemble.waitForServing(1, 3);
      expect(leader.sid).toBe(1);
      ensemble.server(2).start();
      await ensemble.waitForServing();
      const tree = await expectConsistent(ensemble);
      expect(tree.has('/missed-by-3')).toBe(true);
    },
  );
}

for (const [voter, observer] of [
  [A, T],
  [T, A],
] as const) {
  test(
    `a ${observer} observer of ${voter} voters sees their writes, forwards its own and survives their failures`,
    { retry: 0 },
    async () => {
      const kinds = { 1: observer, 2: voter, 3: voter, 4: observer };
      const ensemble = await mixedEnsemble(kinds, { observers: [4], startOrder: [3, 2, 1, 4] });
      expect((await ensemble.waitForServing()).kind).toBe(voter);
      expect(await ensemble.server(4).mode()).toBe('observer');
      const load = new RecordedLoad([
        ensemble.addresses(4),
        ensemble.addresses(4),
        ensemble.addresses(2),
      ]);
      await load.acknowledge(BUSY_COUNT);
      await ensemble.server(3).kill();
      await load.acknowledge(BUSY_COUNT);
      await rejoin(ensemble, ensemble.server(3), voter, load);
      await ensemble.server(4).kill();
      await ensemble.waitForServing(1, 2, 3);
      ensemble.server(4).start();
      await ensemble.waitForServing();
      await load.acknowledge(BUSY_COUNT);
      await load.stop();
      await expectConsistent(ensemble, load);
    },
  );
}
