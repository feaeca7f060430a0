import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { ConfigError } from '../../../../src/core/config/configError.ts';
import { isDistributed, makePeerConfig } from '../../../../src/core/config/makePeerConfig.ts';
import { findDynamicConfigFile, parseZooCfg } from '../../../../src/core/config/zooCfg.ts';
import { VALUE_KEYS } from '../../../../src/core/config/zooCfgKeys.ts';
import { sid } from '../../../../src/core/wire/ids.ts';

const ENSEMBLE = `tickTime=2000
initLimit=10
syncLimit=5
dataDir=/var/zk
clientPort=2181
server.1=a:2888:3888
server.2=b:2888:3888
server.3=c:2888:3888
`;
const MEMBER = { myid: '2\n', dynamicConfig: null };

const parse = (extra = '', files = MEMBER) => parseZooCfg(ENSEMBLE + extra, files);
const warnings = (extra: string): string[] =>
  parse(extra).warnings.map(({ line, message }) => `${line ?? '-'}: ${message}`);

describe('the zoo.cfg of an ensemble', () => {
  it('selects gzip snapshots, and warns about any other compression', () => {
    expect(parse('snapshot.compression.method=GZ')).toMatchObject({
      config: { gzipSnapshots: true },
      warnings: [],
    });
    expect(parse('snapshot.compression.method=snappy').config.gzipSnapshots).toBe(false);
    expect(warnings('snapshot.compression.method=snappy')).toEqual([
      '9: snapshot.compression.method=snappy is not supported, so snapshots are not compressed; use gz',
    ]);
  });

  it('is parsed, with ZooKeeper’s defaults for missing keys', () => {
    const { config, warnings: none } = parse();
    expect(none).toEqual([]);
    expect(config).toMatchObject({
      sid: 2n,
      learnerType: 'participant',
      tickTimeMs: 2000,
      initLimit: 10,
      syncLimit: 5,
      dataDir: '/var/zk',
      dataLogDir: '/var/zk',
      clientAddress: '0.0.0.0:2181',
      minSessionTimeoutMs: 4_000,
      maxSessionTimeoutMs: 40_000,
      quorumCnxnTimeoutMs: 10_000,
      maxClientCnxns: 60,
      snapCount: 100_000,
      preAllocSizeBytes: 64 * 1024 * 1024,
      commitLogCount: 500,
      cnxTimeoutMs: 5_000,
      minNotificationIntervalMs: 200,
      maxNotificationIntervalMs: 60_000,
      juteMaxBufferBytes: 0xfffff,
      fourLetterWordWhitelist: ['srvr'],
      superDigest: null,
    });
    expect(isDistributed(config)).toBe(true);
  });

  it('may use every known key', () => {
    const { config, warnings: none } = parse(`dataLogDir=/log
maxClientCnxns=0
minSessionTimeout=100
maxSessionTimeout=-1
electionAlg=3
peerType=participant
standaloneEnabled=false
reconfigEnabled=true
quorumListenOnAllIPs=true
syncEnabled=false
autopurge.snapRetainCount=5
autopurge.purgeInterval=24
snapCount=10
preAllocSize=16
commitLogCount=600
snapshotSizeFactor=-1
forceSync=no
leaderServes=no
skipACL=yes
globalOutstandingLimit=7
cnxTimeout=100
fastleader.minNotificationInterval=10
fastleader.maxNotificationInterval=20
observer.election.DelayMs=0
observer.reconnectDelayMs=30
observerMasterPort=2191
oraclePath=/oracle
leaderConnectDelayDuringRetryMs=1
leader.maxTimeToWaitForEpoch=3000
testingonly.initialZxid=4294967290
jute.maxbuffer=4096
extendedTypesEnabled=true
4lw.commands.whitelist=stat, ruok,*
DigestAuthenticationProvider.superDigest=super:xQJmxLMiHGwaqBvst5y6rkB6HQs=
tabkeeper.finalizeEarly=false
`);
    expect(none).toEqual([]);
    expect(config).toMatchObject({
      dataLogDir: '/log',
      maxClientCnxns: 0,
      minSessionTimeoutMs: 100,
      maxSessionTimeoutMs: 40_000,
      standaloneEnabled: false,
      reconfigEnabled: true,
      quorumListenOnAllIPs: true,
      syncEnabled: false,
      snapRetainCount: 5,
      purgeIntervalHours: 24,
      snapCount: 10,
      preAllocSizeBytes: 16_384,
      commitLogCount: 600,
      snapshotSizeFactor: -1,
      forceSync: false,
      leaderServes: false,
      skipACL: true,
      globalOutstandingLimit: 7,
      cnxTimeoutMs: 100,
      minNotificationIntervalMs: 10,
      maxNotificationIntervalMs: 20,
      observerElectionDelayMs: 0,
      observerReconnectDelayMs: 30,
      observerMasterPort: 2_191,
      oraclePath: '/oracle',
      leaderConnectDelayDuringRetryMs: 1,
      maxTimeToWaitForEpochMs: 3_000,
      initialZxidCounter: 4_294_967_290n,
      juteMaxBufferBytes: 4_096,
      extendedTypesEnabled: true,
      fourLetterWordWhitelist: ['stat', 'ruok', '*'],
      superDigest: 'super:xQJmxLMiHGwaqBvst5y6rkB6HQs=',
      finalizeEarly: false,
    });
  });

  it.each([
    ['tickTime=0', /line 9: tickTime=0: expected an integer from 1/],
    ['tickTime=fast', /line 9: tickTime=fast: expected an integer/],
    ['initLimit=', /line 9: initLimit=: expected an integer/],
    ['snapCount=99999999999', /line 9: snapCount=/],
    ['electionAlg=0', /line 9: electionAlg=0: only 3/],
    ['peerType=boss', /line 9: peerType=boss: expected participant or observer/],
    ['syncEnabled=maybe', /line 9: syncEnabled=maybe: expected true or false/],
    ['forceSync=false', /line 9: forceSync=false: expected yes or no/],
    ['snapshotSizeFactor=big', /line 9: .*decimal number/],
    ['observerMasterPort=65536', /line 9: .*to 65535/],
    ['oraclePath=/oracle\ngroup.1=1:2:3', /line 9: oraclePath requires majority quorums/],
    ['testingonly.initialZxid=4294967296', /line 9: .*from 0 to 4294967295/],
    ['testingonly.initialZxid=-1', /line 9: .*from 0 to 4294967295/],
    ['DigestAuthenticationProvider.superDigest=secret', /line 9: .*user:base64/],
    ['minSessionTimeout=50000', /line 9: minSessionTimeout \(50000 ms\) must not be larger/],
    ['fastleader.minNotificationInterval=90000', /line 9: fastleader/],
    ['server.4=d:2888', /line 9: server\.4=d:2888: .*expected host:quorumPort/],
    ['server.x=d:1:2', /line 9: "server\.x" is not a valid key/],
    ['group.1=1:2', /server 3 is not in a group/],
    ['server.4=d:1:2|e:1:2', /line 9: server\.4 has several addresses/],
    ['dynamicConfigFile=zoo.dynamic', /line 6: server\.1 must be in zoo\.dynamic/],
    ['clientPort=x', /line 9: clientPort=x/],
    ['server.2=b:2888:3888;2182', /line 5: clientPort .*0\.0\.0\.0:2182/],
  ])('is rejected for %s, with the line number and the expected syntax', (line, reason) => {
    expect(() => parse(line)).toThrow(ConfigError);
    expect(() => parse(line)).toThrow(reason);
  });

  it.each([
    [ENSEMBLE.replace('initLimit=10\n', ''), '1', /initLimit is not set/],
    [ENSEMBLE.replace('syncLimit=5\n', ''), '1', /syncLimit is not set/],
    [ENSEMBLE.replace('dataDir=/var/zk\n', ''), '1', /dataDir is not set/],
    [ENSEMBLE, null, /myid file is missing/],
    [ENSEMBLE, 'one', /myid contains "one"/],
    [ENSEMBLE, '4', /there is no line server\.4/],
    [`${ENSEMBLE}server.1001=d:1:2\nextendedTypesEnabled=true`, '1001', /from 0 to 254/],
    [`${ENSEMBLE}server.255=d:1:2\nextendedTypesEnabled=true`, '255', /from 0 to 254/],
    [
      `${ENSEMBLE}server.128=d:1:2\nextendedTypesEnabled=true\nemulate353TTLNodes=true`,
      '128',
      /from 0 to 127/,
    ],
    [
      'dataDir=/d\nclientPortAddress=1.2.3.4',
      null,
      /line 2: clientPortAddress is set, but clientPort/,
    ],
    ['dataDir=/d\nstandaloneEnabled=false', null, /line 2: standaloneEnabled=false needs/],
    ['dataDir=/d\nserver.1=a:1:2\nserver.2=b:1:2:observer', '1', /observers need an ensemble/],
    ['dataDir=/d\nserver.1=a:1:2:observer', '1', /observers need an ensemble/],
  ])('is rejected if a required setting is missing: %#', (text, myid, reason) => {
    expect(() => parseZooCfg(text, { myid, dynamicConfig: null })).toThrow(reason);
  });

  it.each(['', 'observerMasterPort=0', 'observerMasterPort=-1'])(
    'has observers follow the leader unless observerMasterPort is set (%s)',
    (line) => {
      expect(parse(line).config.observerMasterPort).toBe(0);
      expect(warnings(line)).toEqual([]);
    },
  );

  it('warns about an unknown key and suggests the likely one', () => {
    expect(warnings('colour=red\nticktime=5\nzookeeper.snapCount=5\n')).toEqual([
      '9: colour is not a known key and has no effect',
      '10: ticktime is not a known key and has no effect; did you mean tickTime?',
      '11: zookeeper.snapCount is not a known key and has no effect; did you mean snapCount?',
    ]);
  });

  it('treats a trailing comment as part of the value, like ZooKeeper, and warns', () => {
    const parsed = parseZooCfg('dataDir=/x # data\n# a remark\nclientPort=2181');
    expect(parsed.config.dataDir).toBe('/x # data');
    expect(parsed.warnings).toEqual([
      {
        line: 1,
        key: 'dataDir',
        message:
          'dataDir is /x # data (everything after the =); a # comment must be on its own line',
      },
    ]);
    const advice = /comment must be on its own line/;
    expect(() => parseZooCfg('dataDir=/x\nclientPort=2181 # port')).toThrow(advice);
    expect(() => parseZooCfg('dataDir=/x\nserver.1=a:1:2 # one\nserver.2=b:1:2')).toThrow(advice);
    const dynamicConfig = 'server.1=a:1:2 # one';
    const pointer = 'dataDir=/x\ndynamicConfigFile=members';
    expect(() => parseZooCfg(pointer, { myid: '1', dynamicConfig })).toThrow(advice);
    expect(() => parseZooCfg('dataDir=/x#1\nclientPort=port')).not.toThrow(advice);
  });

  it('warns about quoted values and keys in the wrong case', () => {
    const { config, warnings: said } = parseZooCfg('dataDir="/x"\nclientPort=2181');
    expect(config.dataDir).toBe('"/x"');
    expect(said).toEqual([
      expect.objectContaining({
        line: 1,
        message: expect.stringContaining('remove the quotes'),
      }),
    ]);
    expect(() => parseZooCfg("dataDir=/x\ntickTime='2000'")).toThrow(/remove the quotes/);
    expect(() => parseZooCfg('clientPort=2181\ndatadir=/x')).toThrow(/line 2: dataDir is not set/);
  });

  it('warns about an empty membership list', () => {
    const around = { myid: '1', dynamicConfig: '' };
    const { warnings: said } = parseZooCfg('dataDir=/x\ndynamicConfigFile=members', around);
    expect(said.map(({ message }) => message)).toEqual([
      'members lists no servers, so this server runs standalone',
    ]);
  });

  it.each(['1', '0', '-5'])('raises a snapCount of %s to 2, like ZooKeeper', (count) => {
    expect(parse(`snapCount=${count}`).config.snapCount).toBe(2);
    expect(warnings(`snapCount=${count}`)).toEqual([
      `9: snapCount=${count} is too small; 2 is used`,
    ]);
  });

  it('accepts negative numbers where ZooKeeper does, with the same effect', () => {
    const negative = `maxClientCnxns=-1
autopurge.purgeInterval=-1
connectToLearnerMasterLimit=-1
observer.reconnectDelayMs=-1
observer.election.DelayMs=-1
electionPortBindRetry=-1
`;
    expect(parse(negative).config).toMatchObject({
      maxClientCnxns: -1,
      purgeIntervalHours: 0,
      connectToLearnerMasterLimit: 0,
      observerReconnectDelayMs: 0,
      observerElectionDelayMs: 0,
      electionPortBindRetryCount: 3,
    });
    expect(warnings(negative)).toEqual([]);
    expect(warnings('autopurge.snapRetainCount=-1\ncommitLogCount=-1')).toEqual([
      '9: autopurge.snapRetainCount=-1 is too small; 3 is used',
      '10: commitLogCount=-1 is too small; 500 is used',
    ]);
  });

  it('warns about each ignored key, with the reason', () => {
    expect(warnings('admin.httpVersion=11\nnio.numWorkerThreads=1')).toEqual([
      '9: admin.httpVersion has no effect: this server does not support that feature',
      '10: nio.numWorkerThreads has no effect: it only tunes the threads or memory of the Java server',
    ]);
  });

  it.each([
    ['maxCnxns', 'connection_throttle_tokens', 'request_throttle_max_requests', 'audit.impl.class'],
    ['request_throttler.shutdownTimeout', 'request_stale_latency_check', 'throttled_op_wait_time'],
    ['largeRequestMaxBytes', 'largeRequestThreshold', 'maxResponseCacheSize'],
    ['maxGetChildrenResponseCacheSize', 'bitHashCacheSize', 'watchManagerName'],
    ['watcherCleanThreadsNum', 'watcherCleanThreshold', 'watcherCleanIntervalInSeconds'],
    ['maxInProcessingDeadWatchers', 'intBufferStartingSizeBytes'],
    ['requireClientAuthScheme', 'sasl.client', 'log.dir', 'jmx.log4j.disable'],
    ['netty.advancedFlowControl.enabled', 'enableEagerACLCheck'],
    ['learner.asyncSending', 'learner.closeSocketAsync', 'leader.closeSocketAsync'],
    ['serializeLastProcessedZxid.enabled', 'messageTracker.Enabled', 'pathStats.enabled'],
    ['observer.syncEnabled', 'leader.ackLoggingFrequency'],
    ['clientPortListenBacklog', 'nio.numWorkerThreads'],
    ['commitProcessor.numWorkerThreads', 'jvm.pause.monitor', 'metricsProvider.className'],
    ['localSessionsUpgradingEnabled', 'flushDelay'],
  ])('explains why ZooKeeper keys are ignored: %s, ...', (...keys) => {
    const said = warnings(keys.map((key) => `${key}=1`).join('\n'));
    expect(said).toEqual(
      keys.map((key, index) => expect.stringMatching(`^${index + 9}: ${key} has no effect: .`)),
    );
  });

  it('supports only keys that are documented in docs/server.md', () => {
    const page = readFileSync(new URL('../../../../docs/server.md', import.meta.url), 'utf8');
    const named = new Set(
      [...page.matchAll(/`(?:-Dzookeeper\.)?([\w.]+)(?:=[^`]*)?`/g)].map(([, key]) => key),
    );
    expect([...VALUE_KEYS.keys()].filter((key) => !named.has(key))).toEqual([]);
  });

  it('warns about repeated keys, values below the minimum and a conflicting peerType', () => {
    expect(
      warnings('tickTime=100\nautopurge.snapRetainCount=1\ncommitLogCount=5\npeerType=observer'),
    ).toEqual([
      '1: tickTime is set again on line 9, which takes precedence',
      '10: autopurge.snapRetainCount=1 is too small; 3 is used',
      '11: commitLogCount=5 is too small; 500 is used',
      '12: peerType=observer, but the server.N line says participant, which takes precedence',
    ]);
    const { config } = parse('tickTime=100\nautopurge.snapRetainCount=1\ncommitLogCount=5');
    expect([config.tickTimeMs, config.snapRetainCount, config.commitLogCount]).toEqual([
      100, 3, 500,
    ]);
  });

  it('warns when an extra server adds no fault tolerance', () => {
    expect(warnings('server.4=d:1:2')).toEqual([
      '-: 4 participants tolerate no more failures than 3; an odd number is better',
    ]);
    const two = ENSEMBLE.replace(/server\.3.*\n/, '');
    expect(parseZooCfg(two, MEMBER).warnings[0]?.message).toMatch(/cannot tolerate a failure/);
    expect(parseZooCfg(`${two}\noraclePath=/oracle`, MEMBER).warnings).toEqual([]);
  });

  it('uses the client address from its own server.N line', () => {
    const text = ENSEMBLE.replace('clientPort=2181\n', '').replace(
      'server.2=b:2888:3888',
      'server.2=b:2888:3888:observer;10.0.0.2:2182',
    );
    const { config } = parseZooCfg(text, MEMBER);
    expect(config.clientAddress).toBe('10.0.0.2:2182');
    expect(config.learnerType).toBe('observer');
    expect(config.quorumVerifier?.toString()).toContain(
      'server.2=b:2888:3888:observer;10.0.0.2:2182',
    );
  });

  it('keeps a static client port out of the configuration text, like ZooKeeper', () => {
    expect(parse().config.quorumVerifier?.toString()).toBe(
      'server.1=a:2888:3888:participant\nserver.2=b:2888:3888:participant\nserver.3=c:2888:3888:participant\nversion=0',
    );
  });

  it('can read the members from dynamicConfigFile', () => {
    const text =
      'dataDir=/d\ninitLimit=1\nsyncLimit=1\ndynamicConfigFile=/etc/zoo.cfg.dynamic.1001';
    expect(findDynamicConfigFile(text)).toBe('/etc/zoo.cfg.dynamic.1001');
    expect(findDynamicConfigFile(ENSEMBLE)).toBeNull();
    const dynamicConfig = 'server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2';
    const { config } = parseZooCfg(text, { myid: '1', dynamicConfig });
    expect(config.quorumVerifier?.version).toBe(0x1001n);
    expect(config.quorumVerifier?.votingMembers.size).toBe(3);
    expect(() => parseZooCfg(text, { myid: '1', dynamicConfig: null })).toThrow(
      /there is no such file/,
    );
    expect(() => parseZooCfg(text, { myid: '1', dynamicConfig: 'version=5' })).toThrow(
      /is not allowed/,
    );
  });
});

describe('the zoo.cfg of a standalone server', () => {
  it('needs no myid, no limits and no server line', () => {
    const { config, warnings: none } = parseZooCfg(
      'dataDir=/d\nclientPort=2181\nclientPortAddress=::1',
    );
    expect(isDistributed(config)).toBe(false);
    expect(none).toEqual([]);
    expect(config).toMatchObject({
      sid: null,
      quorumVerifier: null,
      tickTimeMs: 3_000,
      clientAddress: '[0:0:0:0:0:0:0:1]:2181',
    });
  });

  it('may have one server line, unless standaloneEnabled=false', () => {
    const one = 'dataDir=/d\nserver.1=a:1:2\n';
    const alone = parseZooCfg(one, { myid: '1', dynamicConfig: null });
    expect(isDistributed(alone.config)).toBe(false);
    expect(alone.warnings[0]?.message).toMatch(/runs standalone/);
    const ensemble = parseZooCfg(`${one}standaloneEnabled=false\ninitLimit=5\nsyncLimit=2`, {
      myid: '1',
      dynamicConfig: null,
    });
    expect(isDistributed(ensemble.config)).toBe(true);
  });
});

describe('a configuration built from values', () => {
  it('gets the same checks as one from a file', () => {
    const { quorumVerifier } = parse().config;
    const values = { sid: sid(1), quorumVerifier, dataDir: 'd', initLimit: 10, syncLimit: 5 };
    expect(makePeerConfig(values)).toMatchObject({
      tickTimeMs: 3_000,
      quorumCnxnTimeoutMs: 15_000,
    });
    expect(() => makePeerConfig({ ...values, initLimit: 0 })).toThrow(/initLimit is not set/);
    expect(() => makePeerConfig({ ...values, sid: sid(9) })).toThrow(/no line server\.9/);
  });
});

describe('settings of ZooKeeper 3.10', () => {
  const configOf = (line: string) => parseZooCfg(`dataDir=/data\nclientPort=2181\n${line}`).config;

  it.each([
    ['2', 7_200_000],
    ['2H', 7_200_000],
    ['30m', 1_800_000],
    ['45s', 45_000],
    ['500MS', 500],
    ['30d', 2_592_000_000],
    ['-1h', 0],
  ])('autopurge.purgeInterval=%s is %d ms', (value, intervalMs) => {
    const { purgeIntervalHours } = configOf(`autopurge.purgeInterval=${value}`);
    expect(Math.round(purgeIntervalHours * 3_600_000)).toBe(intervalMs);
  });

  it.each(['1w', '1.5h', 'h', '', '1constructor'])(
    'autopurge.purgeInterval=%s is refused',
    (value) => {
      expect(() => configOf(`autopurge.purgeInterval=${value}`)).toThrow('as in 30m');
    },
  );

  it('has limits for multiRead, and keeps containers that never had a child', () => {
    expect(configOf('multiRead.maxOps=5\nmultiRead.maxResponseBytes=5000000000')).toMatchObject({
      multiReadMaxOps: 5,
      multiReadMaxResponseBytes: 5_000_000_000,
      maxNeverUsedIntervalMs: 0,
    });
  });
});
