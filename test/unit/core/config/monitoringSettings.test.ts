import { expect, test } from 'vitest';
import { parseZooCfg } from '../../../../src/core/config/zooCfg.ts';

const PROMETHEUS =
  'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider';

const parse = (...lines: readonly string[]) =>
  parseZooCfg(['dataDir=/data', 'clientPort=2181', ...lines].join('\n'));

test.for([
  [[], undefined],
  [['admin.serverAddress=127.0.0.1'], undefined],
  [['admin.serverPort=9090'], undefined],
  [['admin.enableServer=false', 'admin.serverPort=9090', 'admin.forceHttps=true'], undefined],
  [['admin.enableServer=TRUE'], 8080],
  [['admin.enableServer=true', 'admin.serverPort=9090'], 9090],
] as const)('with %j the AdminServer’s port is %s', ([lines, port]) => {
  const { monitoring, warnings } = parse(...lines);
  expect(monitoring.admin?.port).toBe(port);
  expect(warnings).toEqual([]);
});

test('only the Prometheus provider opens a metrics port', () => {
  expect(parse('metricsProvider.httpPort=7001').monitoring.prometheus).toBeNull();
  expect(parse(PROMETHEUS).monitoring.prometheus).toMatchObject({ host: '0.0.0.0', port: 7000 });
  const other = parse('metricsProvider.className=com.example.Metrics');
  expect(other.monitoring.prometheus).toBeNull();
  expect(other.warnings[0]?.message).toContain('Java classes cannot be loaded');
});

test.for([
  ['admin.serverPort=http', 'expected an integer from 0 to 65535'],
  ['admin.commandURL=commands', 'expected a path such as /commands'],
  ['admin.forceHttps=yes', 'expected true or false'],
  ['admin.forceHttps=true', 'ssl.quorum.keyStore.location is not set'],
  ['admin.forcehttps=true', 'did you mean admin.forceHttps?'],
  ['zookeeper.admin.enableServer=false', 'did you mean admin.enableServer?'],
  ['admin.snapshot.Enabled=false', 'did you mean admin.snapshot.enabled?'],
  ['metricsProvider.httphost=127.0.0.1', 'did you mean metricsProvider.httpHost?'],
  ['admin.needClientAuth=true', 'protects nothing without HTTPS'],
  ['metricsProvider.httpsPort=7443', 'does not support HTTPS'],
  ['metricsProvider.ssl.keyStore.password=hunter2', /^(?!.*hunter2).*does not support HTTPS/],
] as const)('%s stops the server', ([line, message]) => {
  expect(() => parse('admin.enableServer=true', PROMETHEUS, line)).toThrow(message);
});

test.for([
  ['zookeeper.admin.enableServer=false'],
  ['metricsProvider.httphost=127.0.0.1'],
  ['admin.enableServer=true', 'zookeeper.admin.snapshot.enabled=true'],
])('a misspelt key that leaves nothing open only causes a warning: %j', (lines) => {
  expect(parse(...lines).warnings).toHaveLength(1);
});
