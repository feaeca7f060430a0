/** `diagnose` finds no trouble in a rolling restart beside Apache ZooKeeper, with TLS or SASL between the servers. */

import { expect, test } from 'vitest';
import { IncidentHost } from '../../src/extras/diagnose/incidentHost.ts';
import { issue } from '../unit/platform/node/tls/certificates.ts';
import { mixedEnsemble, type ServerOptions } from './frame/ensemble.ts';
import { writeQuorumStores } from './frame/quorumStores.ts';
import { jaasFlags, temporaryFolder } from './sasl/jaasFiles.ts';

const SECURITY: Readonly<Record<string, () => ServerOptions>> = {
  TLS: () => ({ config: writeQuorumStores(temporaryFolder(), issue('Test CA', { isCa: true })) }),
  SASL: () => ({
    config: ['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map(
      (key) => `quorum.auth.${key}=true`,
    ),
    jvmFlags: jaasFlags({
      QuorumServer: 'user_zk="secret"',
      QuorumLearner: 'username="zk" password="secret"',
    }),
  }),
};

test.each(Object.entries(SECURITY))(
  'a rolling restart with %s gets the all-clear',
  async (_, secure) => {
    const ensemble = await mixedEnsemble(
      { 1: 'tabkeeper', 2: 'tabkeeper', 3: 'apache' },
      { ...secure(), startOrder: [] },
    );
    await ensemble.gather([3, 2, 1]);
    for (const server of ensemble.servers) {
      await server.stop();
      await ensemble.waitForServing();
      server.start();
      await ensemble.waitForServing();
    }
    const files = ensemble.servers.map((server) => ({
      path: `zk${server.sid}.log`,
      content: new Blob([server.log()]),
    }));
    const { finding } = await new IncidentHost().read(files, () => {});
    expect(finding).toMatchObject({ outcome: 'nothingWrong', causes: [], unexplained: [] });
  },
);
