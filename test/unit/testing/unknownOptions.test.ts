import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../../../src/platform/node/client.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';

test.each([
  [{ server: 3 }, /no option "server"; its options are servers,/],
  [3, /must be an object such as { servers: 3 }, not 3/],
  [{ settings: { tickTime: 5 } }, /unknown server setting "tickTime"; try tickTimeMs/],
  [{ topics: ['packets'] }, /topics must be a list such as/],
])('an ensemble does not start with %o', async (options, message) => {
  await expect(Ensemble.start(options as never)).rejects.toThrow(message);
});

test('a client with an unknown option opens no session', async () => {
  const ensemble = await Ensemble.start();
  onTestFinished(() => ensemble.close());
  const message = /no option "ssl"; its options are .*tls/;
  await expect(connect(ensemble.connectString, { ssl: true } as never)).rejects.toThrow(message);
  await expect(ensemble.connect({ ssl: true } as never)).rejects.toThrow(message);
  await expect(ensemble.connect(1 as never)).rejects.toThrow('such as { server: 2 }');
  expect(ensemble.sessions.size).toBe(0);
});

test('a fault method refuses an argument that it would ignore, and does nothing', async () => {
  const ensemble = await Ensemble.start({ servers: 2 });
  onTestFinished(() => ensemble.close());
  // @ts-expect-error -- it has no options
  expect(() => ensemble.freeze(1, { durationMs: 5 })).toThrow(
    'freeze() takes 1 argument, but argument 2 is { durationMs: 5 }',
  );
  // @ts-expect-error -- only a room's faults have a duration
  await expect(ensemble.fault('freeze 1', 500)).rejects.toThrow('argument 2 is 500');
  expect(ensemble.status(1).frozen).toBe(false);
  expect(() => ensemble.hold(1, 2, true as never)).toThrow('an object with oneWay, not true');
  expect(() => ensemble.hold(1, 2, { oneway: true } as never)).toThrow("oneWay, not 'oneway'");
  await expect(ensemble.addServer({ observe: true } as never)).rejects.toThrow("not 'observe'");
  await Promise.all(ensemble.servers.map(ensemble.kill, ensemble));
  expect(ensemble.status(2).running).toBe(false);
});

test('a delay that is given as text is applied', async () => {
  const ensemble = await Ensemble.start({ servers: 1 });
  onTestFinished(() => ensemble.close());
  const zk = await ensemble.connect();
  ensemble.slowClient(zk.sessionId, '50' as never);
  const startMs = performance.now();
  await zk.exists('/');
  expect(performance.now() - startMs).toBeGreaterThan(90);
});
