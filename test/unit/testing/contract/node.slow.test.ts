/** Runs the contract of events and failpoints against `Ensemble`, directly and over HTTP. Tabs are in `test/browser/api`. */

import { describe, expect, onTestFinished, test } from 'vitest';
import { serveFaults } from '../../../../src/cli/faultServer.ts';
import { Ensemble } from '../../../../src/testing/ensemble.ts';
import { reportOf } from '../reportOf.ts';
import { type Armed, CASES, type Subject, TOPICS } from './cases.ts';

async function start(topics: typeof TOPICS | readonly []): Promise<Ensemble> {
  const ensemble = await Ensemble.start({ servers: 3, topics });
  onTestFinished(() => ensemble.close());
  return ensemble;
}

async function inProcess(): Promise<Subject> {
  const ensemble = await start(TOPICS);
  return {
    leader: () => ensemble.leader(),
    followers: () => ensemble.followers(),
    waitForQuorum: () => ensemble.waitForQuorum(),
    connect: (server) => ensemble.connect(server === undefined ? {} : { server }),
    fault: (line) => ensemble.fault(line),
    events: (name, filter) => ensemble.events(name as never, filter as never),
    waitForEvent: (name, filter, options) => ensemble.waitForEvent(name as never, filter, options),
    clearEvents: () => ensemble.clearEvents(),
    failpoint: (server, step, options) => ensemble.failpoint(server, step as never, options),
    lose: (method, options) => ensemble[method](options),
    connectStringFor: (name, options) => ensemble.connectStringFor(name, options),
    note: (client, text) => ensemble.note(client, text),
    report: () => reportOf(ensemble).fullText,
  };
}

/** `{ cause: { kind } }` becomes `cause.kind`, and an array a list with commas. */
const toParameters = (fields: object, prefix = ''): [string, string][] =>
  Object.entries(fields).flatMap(([name, value]): [string, string][] =>
    typeof value === 'object' && !Array.isArray(value)
      ? toParameters(value, `${prefix}${name}.`)
      : [[prefix + name, String(value)]],
  );

async function startHttp() {
  const ensemble = await start([]);
  const address = await serveFaults(ensemble, 'dist/app');
  const ask = async (method: string, path: string, query: object = {}, body?: string) => {
    const url = new URL(path, address);
    url.search = String(new URLSearchParams(toParameters(query)));
    const response = await fetch(url, { method, ...(body !== undefined && { body }) });
    const json = await response.json();
    if (response.ok) return json;
    throw new Error(`${response.status}: ${json.error}`);
  };
  return { ensemble, ask };
}

async function overHttp(): Promise<Subject> {
  const { ensemble, ask } = await startHttp();
  await ask('PUT', '/topics', {}, TOPICS.join(' '));
  const arm = async (path: string, options?: object): Promise<Armed> => {
    const { failpoint } = await ask('POST', path, options);
    return {
      reached: (wait) => ask('GET', failpoint, wait),
      disarm: () => ask('DELETE', failpoint),
    };
  };
  return {
    leader: async () => (await ask('GET', '/serving')).leader,
    followers: async () =>
      (await ask('GET', '/serving')).servers.flatMap((each: { server: number; state: string }) =>
        each.state === 'FOLLOWING' ? [each.server] : [],
      ),
    waitForQuorum: () => ask('GET', '/serving'),
    connect: (server) => ensemble.connect(server === undefined ? {} : { server }),
    fault: (line) => ask('POST', '/faults', {}, line),
    events: (name, filter) => ask('GET', `/events/${name}`, filter),
    waitForEvent: (name, filter, options) =>
      ask('GET', `/events/${name}/first`, { ...filter, ...options }),
    clearEvents: () => ask('DELETE', '/events'),
    failpoint: (server, step, options) => arm(`/servers/${server}/failpoint/${step}`, options),
    lose: (method, options) => arm(`/${method}`, options),
    connectStringFor: async (name, options) =>
      (await ask('POST', `/clients/${name}`, options)).connectString,
    note: (client, text) => ask('POST', `/clients/${client}/notes`, {}, text),
    report: async () => (await ask('GET', '/report')).report,
  };
}

describe.each([
  ['Ensemble', inProcess],
  ['HTTP', overHttp],
])('%s', (_, open) => {
  test.each(Object.entries(CASES))('%s', async (_title, run) => run(await open()));
});

test('over HTTP, zxids and session ids are text, and a filter takes them back', async () => {
  const { ensemble, ask } = await startHttp();
  const { sessionId } = await ensemble.connect();
  for (const id of [`0x${sessionId.toString(16)}`, String(sessionId)]) {
    const opened = await ask('GET', '/events/session.opened/first', { sessionId: id });
    expect(opened.sessionId).toBe(`0x${sessionId.toString(16)}`);
  }
  expect(await ask('GET', '/events', { name: 'election.roundStarted', server: 1 })).toContainEqual(
    expect.objectContaining({ round: 1, vote: { leader: 1, zxid: '0x0', peerEpoch: 0 } }),
  );
});

test('over HTTP, new topics clear the events, and a mistake is a bad request', async () => {
  const { ask } = await startHttp();
  await expect(ask('GET', '/events/txn.committed')).rejects.toThrow(
    '400: these events are recorded only after PUT /topics with the body "txn"',
  );
  expect(await ask('GET', '/events/zab.established')).toHaveLength(1);
  await ask('PUT', '/topics', {}, 'txn,\r\nrequest\n');
  expect(await ask('GET', '/events/zab.established')).toEqual([]);
  expect(await ask('POST', '/servers/leader/failpoint/beforeCommit')).toEqual({
    server: (await ask('GET', '/')).leader,
    failpoint: '/failpoints/1',
  });
  for (const [message, request] of [
    ['400: there is no topic "packets"', () => ask('PUT', '/topics', {}, 'packets')],
    ['400: there is no failpoint 2', () => ask('GET', '/failpoints/2')],
    ['400: timeout must be', () => ask('GET', '/failpoints/1', { timeout: '1s' })],
    ['400: a wait has no option "timeoutMs"', () => ask('GET', '/failpoints/1', { timeoutMs: 1 })],
    ['400: DELETE /events takes no filter', () => ask('DELETE', '/events', { server: 1 })],
    ['404: there is no GET', () => ask('GET', '/events/zab.established/last')],
  ] as const) {
    await expect(request()).rejects.toThrow(message);
  }
});

test('over HTTP, a path in the body is refused, instead of arming a failpoint for every write', async () => {
  const { ensemble, ask } = await startHttp();
  await expect(ask('POST', '/servers/1/failpoint/beforeAck', {}, 'path=/jobs')).rejects.toThrow(
    '400: a failpoint takes no body',
  );
  await (await ensemble.connect({ server: 1 })).create('/other');
});

test('over HTTP, a filter finds a null and a path with a comma', async () => {
  const { ensemble, ask } = await startHttp();
  expect(await ask('GET', '/events/storage.loaded', { snapshot: 'null' })).toHaveLength(3);
  await ask('PUT', '/topics', {}, 'txn');
  await (await ensemble.connect()).transaction().create('/a,b').create('/c').commit();
  expect(await ask('GET', '/events/txn.proposed', { paths: '/a,b,/c' })).toHaveLength(1);
});
