import { expect, onTestFinished, test, vi } from 'vitest';
import { connect, type ZooKeeper } from '../../../../src/platform/node/client.ts';
import { Ensemble } from '../../../../src/testing/ensemble.ts';

/** `connect` as an untyped program may call it. */
const untyped = connect as (...args: unknown[]) => Promise<ZooKeeper>;

test('connect names missing and invalid arguments', async () => {
  await expect(untyped()).rejects.toThrow('undefined names no server: expected host:port');
  await expect(untyped('127.0.0.1:1', 30_000)).rejects.toThrow('the options must be an object');
  await expect(connect('127.0.0.1:1', { chroot: 'app' })).rejects.toThrow('must start with /');
  const twice = connect('127.0.0.1:1/app', { chroot: '/other' });
  await expect(twice).rejects.toThrow('names a chroot, and so does the option');
});

/** Collects the uncaught errors in place of Vitest, and the logged ones. */
function collectErrors(): { uncaught: string[]; logged: string[] } {
  const errors = { uncaught: [] as string[], logged: [] as string[] };
  const spy = vi
    .spyOn(console, 'error')
    .mockImplementation((_, error) => void errors.logged.push(String(error)));
  process.setUncaughtExceptionCaptureCallback((error) => errors.uncaught.push(String(error)));
  onTestFinished(() => {
    process.setUncaughtExceptionCaptureCallback(null);
    spy.mockRestore();
  });
  return errors;
}

test('errors of watchers and listeners are uncaught, and the client carries on', async () => {
  const { uncaught, logged } = collectErrors();
  const ensemble = await Ensemble.start();
  onTestFinished(() => ensemble.close());
  const zk = await ensemble.connect();
  const fail = (message: string) => (): never => {
    throw new Error(message);
  };
  const heard: string[] = [];
  zk.on('state', fail('state listener'));
  zk.on('watch', fail('watch listener'));
  await zk.exists('/a', fail('watcher'));
  await zk.exists('/a', true);
  // oxlint-disable-next-line typescript/no-misused-promises -- an async watcher is the case under test
  await zk.exists('/a', () => Promise.reject(new Error('async watcher')));
  await zk.exists('/a', ({ name }) => heard.push(name));

  await zk.create('/a');
  expect(await zk.exists('/a')).not.toBeNull();
  await zk.close();

  expect(heard).toEqual(['NodeCreated']);
  expect(logged).toEqual([]);
  expect(uncaught).toEqual([
    'Error: watcher',
    'Error: watch listener',
    'Error: async watcher',
    'Error: state listener',
  ]);
});

test('an error in an ensemble’s onEvent is uncaught, and the server keeps serving', async () => {
  const { uncaught } = collectErrors();
  const ensemble = await Ensemble.start({
    onEvent: () => {
      throw new Error('onEvent');
    },
  });
  const created = await (await ensemble.connect()).create('/a');
  await ensemble.close();
  expect(created).toBe('/a');
  expect(uncaught).toContain('Error: onEvent');
});

type Act = (ensemble: Ensemble, zk: ZooKeeper) => Promise<unknown>;

/** Runs `act` in a watcher of a client that the ensemble does not close, and returns how its error is reported. */
async function reportOf(act: Act): Promise<string> {
  const { uncaught, logged } = collectErrors();
  const ensemble = await Ensemble.start({ servers: 1 });
  onTestFinished(() => ensemble.close());
  const zk = await connect(ensemble.connectString, { maxReconnectPauseMs: 10 });
  onTestFinished(() => zk.close());
  // oxlint-disable-next-line typescript/no-misused-promises -- an async watcher is the case under test
  await zk.exists('/a', () => act(ensemble, zk));
  await Promise.allSettled([zk.create('/a')]);
  await vi.waitUntil(() => uncaught.length + logged.length > 0, 10_000);
  return uncaught.length > 0 ? 'uncaught' : 'logged';
}

test.each<[string, Act]>([
  ['its client', (_, zk) => zk.close().then(() => zk.getData('/a'))],
  ['its client, in a wait', (_, zk) => zk.close().then(() => zk.connected())],
  [
    'its client, as the cause of another error',
    (_, zk) =>
      zk
        .close()
        .then(() => zk.getData('/a'))
        .catch((cause: unknown) => Promise.reject(new Error('wrapped', { cause }))),
  ],
  ['its ensemble', (ensemble, zk) => ensemble.close().then(() => zk.getData('/a'))],
  ['its ensemble, in connect()', (ensemble) => ensemble.close().then(() => ensemble.connect())],
])('a watcher’s request is only logged after the close of %s', async (_, act) => {
  expect(await reportOf(act)).toBe('logged');
});

test.each<[string, Act]>([
  ['a crash', (ensemble, zk) => ensemble.kill(1).then(() => zk.getData('/a'))],
  ['a missing znode', (_, zk) => zk.getData('/missing')],
  ['its own assertion after a close', (_, zk) => zk.close().then(() => expect(1).toBe(2))],
])('a watcher that fails because of %s is uncaught', async (_, act) => {
  expect(await reportOf(act)).toBe('uncaught');
});
