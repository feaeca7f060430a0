/** `simulate()` as a test in Node sees it. */

import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { readFilm } from '../../../../src/events/recording/film/film.ts';
import { simulate, SimulationError } from '../../../../src/entries/testing.ts';
import { counter } from './programs.ts';

let folder = '';

beforeEach(() => {
  folder = realpathSync.native(mkdtempSync(join(tmpdir(), 'tabkeeper-simulate-')));
  vi.spyOn(process, 'cwd').mockReturnValue(folder);
});

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

async function errorOfBuggyCounter(): Promise<SimulationError> {
  const error: unknown = await simulate(counter('blind')).catch((thrown: unknown) => thrown);
  if (error instanceof SimulationError) return error;
  throw new Error('expected a SimulationError', { cause: error });
}

test('a failure rejects with the account, the replay option and a saved film', async () => {
  const { message, failure, filmFile } = await errorOfBuggyCounter();
  expect(message).toMatch(
    /^Assertion failed: .*\nFound in run \d+, with 1 fault\.\n\n {2}1\. .*programs\.ts:\d+\)\n/,
  );
  expect(message).toContain(`{ replay: '${failure.replay}' }`);
  expect(message).toMatch(/npx --no-install tabkeeper show tabkeeper-films.[\w-]+\.film\.gz$/);
  const film = readFilm(gunzipSync(readFileSync(filmFile ?? '')).toString());
  expect(film.title).toBe(failure.message);
});

test('a film that cannot be saved does not hide the failure', async () => {
  writeFileSync(join(folder, 'tabkeeper-films'), 'a file where the folder should be');
  const { message, filmFile } = await errorOfBuggyCounter();
  expect(message).toMatch(/^Assertion failed: [^]*The recording could not be saved: .*EEXIST/);
  expect(filmFile).toBeNull();
});
