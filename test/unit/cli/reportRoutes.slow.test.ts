/** Each test on a shared `tabkeeper ensemble` gets a report and a recording of its own. */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { serveFaults } from '../../../src/cli/faultServer.ts';
import { readFilm } from '../../../src/events/recording/film/film.ts';
import { PLAYER_FILE, readRecording } from '../../../src/events/recording/film/recordingFile.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';

const DATA_TAG = '<script id="recording" type="application/json">';

async function start() {
  const appFolder = await mkdtemp(join(tmpdir(), 'app-'));
  onTestFinished(() => rm(appFolder, { recursive: true }));
  await writeFile(join(appFolder, PLAYER_FILE), `${DATA_TAG}</script>`);
  const ensemble = await Ensemble.start({ servers: 3 });
  onTestFinished(() => ensemble.close());
  const url = await serveFaults(ensemble, appFolder);
  const send = async (path: string, body?: string): Promise<Response> => {
    const response = await fetch(url + path, body === undefined ? {} : { method: 'POST', body });
    expect(response.status).toBe(200);
    return response;
  };
  return { ensemble, url, send };
}

const listNotes = (packed: Uint8Array): readonly string[] =>
  readFilm(gunzipSync(packed).toString()).records.flatMap(({ event }) =>
    event.type === 'note' ? event.text.replace(/ \((sent|answered) at.*/, '') : [],
  );

test('a new report has only the steps and the failure of its test', async () => {
  const { ensemble, send } = await start();
  const zk = await ensemble.connect({ name: 'app' });
  await send('/report', 'the first test');
  await zk.create('/first');
  await send('/report/failure', 'the first error');

  await send('/report', 'the second test');
  await zk.create('/second');
  await send('/report/failure', `assert 1 == 2\n${'a long stack\n'.repeat(1_000)}`);
  await zk.delete('/second');

  const text = await (await send('/report.txt')).text();
  expect(text).toMatch(
    /^What happened:\n.*create \/second.*\n.*The test failed\n.*delete \/second.*\n$/,
  );
  expect(await (await send('/report')).json()).toEqual({
    report: text.trimEnd(),
    excerpt: text.trimEnd(),
  });

  const notes = listNotes(await (await send('/report.film.gz')).bytes());
  expect(notes.slice(notes.indexOf('the second test'))).toEqual([
    'the second test',
    'app: create /second',
    expect.stringMatching(/^assert 1 == 2\n[^]{1,2000}$/),
    'app: delete /second',
  ]);
  expect(notes).not.toContain('the first error');

  const page = await (await send('/report.html')).text();
  const recording = readRecording(page.slice(DATA_TAG.length, -'</script>'.length));
  if (recording.kind !== 'test') expect.unreachable();
  expect(recording.title).toBe('the second test');
  expect(listNotes(Buffer.from(recording.film, 'base64url'))).toEqual(notes);
});

test('a started report knows the outcome of a write that a crash has left without a reply', async () => {
  const { ensemble, send } = await start();
  await send('/report', '');
  const zk = await ensemble.connect({ sessionTimeoutMs: 30_000 });
  await ensemble.failpoint(await ensemble.leader(), 'beforeCommit', { path: '/order' });
  await expect(zk.create('/order')).rejects.toThrow('ConnectionLoss');
  await ensemble.waitForQuorum();
  expect(await (await send('/report.txt')).text()).toContain('create /order: applied, but');
});

test('a title in the URL is refused', async () => {
  const { url } = await start();
  expect((await fetch(`${url}/report?title=a`, { method: 'POST' })).status).toBe(400);
});
