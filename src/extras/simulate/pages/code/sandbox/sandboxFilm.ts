/**
 * Reads the film that a sandbox sent. The film format allows any number of servers, but the sandbox runs untrusted
 * code, so their number is limited here.
 */

import { isObject } from '../../../../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../../../../core/base/json.ts';
import { type Film, readFilm } from '../../../../../events/recording/index.ts';
import { MAX_SERVER_COUNT } from './limits.ts';

const SERVER_FIELD = /^(sid|peer|voters|servers?|learner)$/;

/** The values of every field that names a server, at any depth. */
function listServers(value: unknown, field = ''): number[] {
  if (Array.isArray(value)) return value.flatMap((each) => listServers(each, field));
  if (value instanceof Uint8Array) return [];
  if (isObject(value))
    return Object.entries(value).flatMap(([key, each]) => listServers(each, key));
  return SERVER_FIELD.test(field) ? [Number(value)] : [];
}

/** @throws Error if the film is invalid */
export function readSandboxFilm(text: string): Film {
  const header = tryParseJson(text.split('\n', 1)[0] ?? '');
  if (!isObject(header) || !(Number(header['voterCount']) <= MAX_SERVER_COUNT)) {
    throw new Error('The recording has no valid header.');
  }
  const film = readFilm(text);
  const servers = new Set(listServers(film.records));
  if (servers.size > MAX_SERVER_COUNT) throw new Error('The recording has too many servers.');
  return film;
}
