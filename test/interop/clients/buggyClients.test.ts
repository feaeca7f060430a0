/** A client's bug that always shows on Apache ZooKeeper also shows on a production-like test ensemble. */

import { expect, test } from 'vitest';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { mixedEnsemble } from '../frame/ensemble.ts';
import { BUGGY_CLIENTS, listHiddenBugs } from './buggyClients.ts';

/** `zoo_sample.cfg`, and the defaults of what the other suites override. */
const SAMPLE_CONFIG = [
  'tickTime=2000',
  'initLimit=10',
  'syncLimit=5',
  'maxSessionTimeout=40000',
  'leaderConnectDelayDuringRetryMs=100',
  '4lw.commands.whitelist=srvr',
];

test('on Apache ZooKeeper, each bug shows that is said always to', async () => {
  const kinds = { 1: 'apache', 2: 'apache', 3: 'apache' } as const;
  const ensemble = await mixedEnsemble(kinds, { config: SAMPLE_CONFIG });
  const leader = await ensemble.waitForServing();
  const servers = {
    addresses: [...new Set([leader.clientAddress, ...ensemble.addresses()])],
    killLeader: () => leader.kill(),
  };
  const certain = BUGGY_CLIENTS.filter(({ onApache }) => onApache === 'always');
  expect(await listHiddenBugs(servers, certain)).toEqual([]);
});

test('with productionLike, every bug shows', async () => {
  await using ensemble = await Ensemble.start({ productionLike: true });
  const leader = await ensemble.leader();
  const servers = {
    addresses: [leader, ...(await ensemble.followers())].map((id) => ensemble.clientAddress(id)),
    killLeader: () => ensemble.kill(leader),
  };
  expect(await listHiddenBugs(servers, BUGGY_CLIENTS)).toEqual([]);
});
