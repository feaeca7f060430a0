import { expect, test } from 'vitest';
import { readEnsembleSettings } from '../../../src/cli/ensembleSettings.ts';

test('settings come from --set and from the environment, and --set wins', () => {
  const flags = [
    ['snapCount', '100'],
    ['tickTime', '50'],
  ] as const;
  const environment = { zookeeper_extendedTypesEnabled: 'true', zookeeper_snapCount: '7', A: 'b' };
  expect(readEnsembleSettings(flags, environment)).toEqual({
    settings: { extendedTypesEnabled: true, snapCount: 100, tickTimeMs: 50 },
    warnings: [],
  });
});

test('a variable without effect and an overridden --set are reported', () => {
  const flags = [
    ['snapCount', '5'],
    ['snapCount', '6'],
  ] as const;
  expect(readEnsembleSettings(flags, { zookeeper_tickTime: '5', zookeeper_home: '/zk' })).toEqual({
    settings: { snapCount: 6 },
    warnings: [
      'tickTime in the environment has no effect on this ensemble.',
      'home in the environment has no effect on this ensemble.',
      '--set snapCount is given more than once; the last one is used.',
    ],
  });
});

test.each([
  ['extendedTypesEnabled', 'yes', '--set extendedTypesEnabled=yes: expected true or false'],
  ['snapCount', '0', '--set snapCount=0: expected an integer from 2'],
  ['zookeeper.extendedtypesenabled', 'true', 'write extendedTypesEnabled.'],
  ['clientPort', '2181', 'use --port instead'],
  ['dataDir', '/data', '--set dataDir: this ensemble has no such setting'],
  ['sslQuorum', 'true', '--set sslQuorum: this ensemble has no such setting'],
])('--set %s=%s is refused with the reason', (key, value, message) => {
  expect(() => readEnsembleSettings([[key, value]], {})).toThrow(message);
});

test.each([
  { zookeeper_secureClientPort: '2281' },
  { JVMFLAGS: '-Dzookeeper.sslQuorum=true' },
  { SERVER_JVMFLAGS: '-Dzookeeper.ssl.keyStore.password=hunter2' },
])('a TLS setting in the environment is refused: %j', (environment) => {
  expect(() => readEnsembleSettings([], environment)).toThrow(/^(?!.*hunter2).*has no TLS/);
});

test('settings that ask for no TLS only cause warnings', () => {
  const { warnings } = readEnsembleSettings([], {
    zookeeper_sslQuorum: 'false',
    zookeeper_serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
  });
  expect(warnings).toHaveLength(2);
});
