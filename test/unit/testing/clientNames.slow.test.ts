/** A test names its clients, and its reports use those names. */

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test, vi } from 'vitest';
import { joinGroup } from '../../../src/client/recipes/recipes.ts';
import { sessionId, sessionIdToString } from '../../../src/core/wire/ids.ts';
import { readFilm } from '../../../src/events/recording/film/film.ts';
import { narrate } from '../../../src/events/narration/sentences/narrator.ts';
import { connect, type ZooKeeper } from '../../../src/platform/node/client.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { checkClientName, SessionLabels } from '../../../src/testing/shared/sessionLabels.ts';
import { reportOf } from './reportOf.ts';

async function start(): Promise<Ensemble> {
  const ensemble = await Ensemble.start({ servers: 1 });
  onTestFinished(() => ensemble.close());
  return ensemble;
}

async function narrateFilm(ensemble: Ensemble): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'film-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'a.film.gz');
  await ensemble.saveFilm(file);
  const { records } = readFilm(gunzipSync(await readFile(file)).toString());
  return records.flatMap((record) => narrate(record)?.text ?? []).join('\n');
}

test('the history and the film name each session of a recipe, and no other', async () => {
  const ensemble = await start();
  const clients: ZooKeeper[] = [await ensemble.connect()];
  const open = async (): Promise<ZooKeeper> => {
    const client = await ensemble.connect({ name: '$& billing' });
    clients.push(client);
    return client;
  };
  const member = joinGroup(open, '/group', 'a');
  const ids: string[] = [];
  for (const index of [0, 1, 2]) {
    const { sessionId: id } = await vi.waitUntil(() => clients[index], 10_000);
    ids.push(sessionIdToString(id));
    await ensemble.expire(id);
  }
  const sessions = [ids[0], `${ids[1]} "$& billing"`, `${ids[2]} "$& billing (2)"`];
  const history = reportOf(ensemble).text;
  const film = await narrateFilm(ensemble);
  for (const session of sessions) {
    expect(history).toContain(`expire ${session}\n`);
    expect(history).toContain(`session ${session} expired`);
    expect(film).toContain(`opened session ${session} with`);
    expect(film).toContain(`You expired the session of ${session}.`);
  }
  await ensemble.close();
  await member;
});

test('a wrong name opens no session', async () => {
  const ensemble = await start();
  await expect(ensemble.connect({ name: 'a\nb' })).rejects.toThrow(
    "a client's name must be one line of plain text with 1 to 40 characters, such as 'billing', not 'a\\u000ab'",
  );
  expect(ensemble.sessions.size).toBe(0);
});

test.each([
  '',
  ' ',
  '\u200b',
  'x'.repeat(41),
  '\u001b[31mred',
  'a\u202eb',
  '\ud83d',
  7,
  null,
  ['a'],
])('the name %j is refused', (name) => expect(() => checkClientName(name)).toThrow(TypeError));

test.each(['x'.repeat(40), '🦓'.repeat(40), 'Zoë’s <b>"worker"</b>'])(
  'the name %s is accepted',
  (name) => expect(() => checkClientName(name)).not.toThrow(),
);

test('a resumed session keeps its label, and the next test counts anew', () => {
  const labels = new SessionLabels();
  for (const id of [1n, 1n, 2n]) labels.add(sessionId(id), 'a');
  labels.restartNumbering();
  labels.add(sessionId(3n), 'a');
  expect([...labels.all.values()]).toEqual(['a', 'a (2)', 'a']);
  expect(labels.sessionsOf('a')).toEqual([3n]);
});

async function connectAs(ensemble: Ensemble, name: string): Promise<ZooKeeper> {
  const zk = await connect(await ensemble.connectStringFor(name), { maxReconnectPauseMs: 50 });
  onTestFinished(() => zk.close());
  return zk;
}

test('a name has ports of its own, and a fault means its newest session', async () => {
  const ensemble = await start();
  const hosts = await ensemble.connectStringFor('my worker');
  expect([await ensemble.connectStringFor('w2'), ensemble.connectString]).not.toContain(hosts);
  expect(await ensemble.connectStringFor('my worker')).toBe(hosts);
  const [older, newer] = [
    await connectAs(ensemble, 'my worker'),
    await connectAs(ensemble, 'my worker'),
  ];
  await ensemble.fault('expire "my worker"');
  expect([...ensemble.sessions.keys()]).toEqual([sessionIdToString(older.sessionId)]);
  expect(reportOf(ensemble).text).toContain(
    `expire ${sessionIdToString(newer.sessionId)} "my worker (2)"`,
  );
});

test.each(['hold w1', 'slow w1 60000'])(
  'a release by name ends "%s", although the client has a newer session',
  async (line) => {
    const ensemble = await start();
    const held = await connectAs(ensemble, 'w1');
    await ensemble.fault(line);
    const created = held.create('/late');
    expect(await (await connectAs(ensemble, 'w1')).exists('/late')).toBeNull();
    ensemble.releaseClient('w1');
    expect(await created).toBe('/late');
  },
);

test.each(['loseReply', 'loseRequest'] as const)(
  '%s for a name spares other clients, and waits for its session',
  async (lose) => {
    const ensemble = await start();
    const loss = await ensemble[lose]({ client: 'w1' });
    await (await connectAs(ensemble, 'w2')).create('/a');
    await (await ensemble.connect()).create('/b');
    await expect(loss.reached({ timeout: 1 })).rejects.toThrow(/of "w1"[^]*Named clients: w2/);
    await expect((await connectAs(ensemble, 'w1')).create('/c')).rejects.toThrow('ConnectionLoss');
    await loss.reached();
  },
);

test('a fault for an unknown name lists the names', async () => {
  const ensemble = await start();
  await ensemble.connectStringFor('w1');
  expect(() => ensemble.cut('w1')).toThrow('"w1" has not opened a session yet');
  expect(() => ensemble.holdClient('w2')).toThrow('No client is named "w2". Named clients: w1.');
  await expect(ensemble.fault('hold 1')).rejects.toThrow('Write it as: hold 1 2');
  await expect(ensemble.connectStringFor('17')).rejects.toThrow('text that is no session id');
});

test('closing the ensemble closes a name’s ports', async () => {
  const ensemble = await start();
  const hosts = await ensemble.connectStringFor('w1');
  const opening = expect(ensemble.connectStringFor('w2')).rejects.toThrow('closed');
  await Promise.all([ensemble.close(), opening]);
  await expect(connect(hosts, { connectTimeoutMs: 200 })).rejects.toThrow('ECONNREFUSED');
  await expect(ensemble.connectStringFor('w1')).rejects.toThrow('the ensemble was closed');
});
