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
import type { ZooKeeper } from '../../../src/platform/node/client.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { serversByEnsemble } from '../../../src/testing/ensembleServers.ts';
import { checkClientName, SessionLabels } from '../../../src/testing/shared/sessionLabels.ts';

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
  const connect = async (): Promise<ZooKeeper> => {
    const client = await ensemble.connect({ name: '$& billing' });
    clients.push(client);
    return client;
  };
  const member = joinGroup(connect, '/group', 'a');
  const ids: string[] = [];
  for (const index of [0, 1, 2]) {
    const { sessionId: id } = await vi.waitUntil(() => clients[index], 10_000);
    ids.push(sessionIdToString(id));
    await ensemble.expire(id);
  }
  const sessions = [ids[0], `${ids[1]} "$& billing"`, `${ids[2]} "$& billing (2)"`];
  const history = serversByEnsemble.get(ensemble)?.film.describe();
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
    "a client's name must be one line of plain text with 1 to 40 characters, such as 'billing', not 'a\\nb'",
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
});
