import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { simulate } from '../../../src/extras/simulate/node/simulate.ts';
import { connect } from '../../../src/platform/node/client.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { resolveOptions } from '../../../src/testing/playwright/tabOptions.ts';
import { TEST_SEED } from '../seed.ts';

test.each([
  [{ server: 3 }, /no option "server"; try servers/],
  [3, /must be an object with servers, .*, not 3/],
  [{ settings: { tickTime: 5 } }, /settings has no option "tickTime"; try tickTimeMs/],
  [{ topics: ['packets'] }, /topics must be a list such as/],
])('an ensemble does not start with %o', async (options, message) => {
  await expect(Ensemble.start(options as never)).rejects.toThrow(message);
});

test.each<[string, (options: never) => unknown, string[]]>([
  ['Ensemble.start', (options) => Ensemble.start(options), ['servers', 'observers', 'clientPort']],
  ['openEnsemble', resolveOptions, ['servers', 'observers', 'timeoutMs', 'tickTimeMs']],
  ['simulate', (options) => simulate(async () => {}, options), ['runs', 'seed', 'servers']],
  [
    'connect',
    (options) => connect('127.0.0.1:1', options),
    ['sessionTimeoutMs', 'maxReconnectPauseMs'],
  ],
])('%s names a wrong or unknown option in a TypeError', async (_, call, numbers) => {
  const wrong = fc.oneof(
    fc.integer({ max: -1 }),
    fc.constantFrom(2 ** 40, Number.NaN, 'many', true, [3], {}),
  );
  const names = fc.constantFrom(...numbers, 'misspelt');
  const property = fc.property(names, wrong, async (name, value) => {
    const outcome = (async () => call({ [name]: value } as never))();
    await expect(outcome).rejects.toBeInstanceOf(TypeError);
    await expect(outcome).rejects.toThrow(
      name === 'misspelt' ? 'has no option "misspelt"; its options are' : `${name} must be`,
    );
  });
  await fc.assert(property, { seed: TEST_SEED });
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
  expect(() => ensemble.hold(1, 2, { oneway: true } as never)).toThrow('"oneway"; try oneWay');
  await expect(ensemble.addServer({ observe: true } as never)).rejects.toThrow(
    '"observe"; try observer',
  );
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
