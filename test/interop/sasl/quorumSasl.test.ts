/** SASL between Tabkeeper and Apache servers. */

import { expect, test } from 'vitest';
import { withClient } from '../frame/client.ts';
import { mixedEnsemble } from '../frame/ensemble.ts';
import { until } from '../frame/until.ts';
import { expectEqualTrees } from '../frame/tree.ts';
import { jaasFlags } from './jaasFiles.ts';

/** Each stage of a rolling upgrade adds the next line. */
const STAGES = ['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map(
  (key) => `quorum.auth.${key}=true`,
);
const PASSWORD = 'hunter\\"2';

const flagsFor = (password: string): string[] =>
  jaasFlags({
    QuorumServer: `user_zk="${password}"`,
    QuorumLearner: `username="zk" password="${password}"`,
  });

test.each([
  ['apache', 'tabkeeper'],
  ['tabkeeper', 'apache'],
] as const)(
  '%s leads, %s follows, and a server with a wrong password stays out',
  async (leader, other) => {
    const ensemble = await mixedEnsemble(
      { 1: other, 2: leader, 3: other },
      {
        config: STAGES,
        perServer: (sid) => ({ jvmFlags: flagsFor(sid === 3 ? 'wrong' : PASSWORD) }),
        startOrder: [1, 2],
      },
    );
    expect((await ensemble.waitForServing(1, 2)).sid).toBe(2);
    await withClient(ensemble.addresses(1), (client) => client.create('/a'));
    await expectEqualTrees(ensemble.running);

    const outsider = ensemble.server(3);
    outsider.start();
    const refusal = /Failed to authenticate using SASL|wrong password for user zk/;
    await until('the leader refuses server 3', async () => refusal.test(ensemble.server(2).log()));
    await until('server 3 logs the refusal', async () =>
      /Authentication failed against server|the peer rejected user zk/.test(outsider.log()),
    );
    expect(await outsider.mode()).toBeNull();
    for (const server of ensemble.servers.filter(({ kind }) => kind === 'tabkeeper')) {
      expect(server.log()).not.toMatch(/hunter|response=/);
    }
  },
);

test('neighbouring stages of a rolling upgrade work together', async () => {
  const ensemble = await mixedEnsemble(
    { 1: 'tabkeeper', 2: 'apache', 3: 'tabkeeper' },
    { jvmFlags: flagsFor(PASSWORD) },
  );
  await ensemble.waitForServing(1, 2, 3);
  for (let stage = 1; stage <= STAGES.length; stage++) {
    for (const server of ensemble.servers) {
      await server.stop();
      server.start(server.kind, STAGES.slice(0, stage));
      await ensemble.waitForServing(1, 2, 3);
    }
  }
  await withClient(ensemble.addresses(2), (client) => client.create('/a'));
  await expectEqualTrees(ensemble.running);
});
