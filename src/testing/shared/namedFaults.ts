/** Lets a fault take a client's name in place of a session id. Only the test knows the names, so it replaces them. */

import { type SessionId, sessionIdToString } from '../../core/wire/ids.ts';
import { FaultError } from '../../faults/fault.ts';
import { describeWrongSessionId, tryParseSessionId } from '../../faults/sessionNames.ts';
import { joinWords, splitWords } from '../../faults/words.ts';
import type { SessionLabels } from './sessionLabels.ts';
import { formatSession, type SessionRef } from './sessionRef.ts';
import { listSome } from './testHistory.ts';

const MAX_LISTED_COUNT = 20;
/** The number of words in each fault that takes a session. */
const WORD_COUNTS: ReadonlyMap<string, number> = new Map([
  ['expire', 2],
  ['cut', 2],
  ['hold', 2],
  ['release', 2],
  ['slow', 3],
]);

/** Text that parses as a session id is always an id. */
export const isClientName = (client: unknown): client is string =>
  typeof client === 'string' && tryParseSessionId(client) === null;

/** A session's id or a client's name, as a word of a fault. */
export const formatClient = (client: SessionRef): string =>
  isClientName(client) ? joinWords([client]) : formatSession(client);

export const describeNames = ({ names }: SessionLabels): string =>
  `Named clients: ${listSome(names, MAX_LISTED_COUNT) || 'none'}.`;

/**
 * A name means its newest session. `isPreferred` selects others instead: a release is for the sessions that are held,
 * even if their client has opened a newer one.
 *
 * @throws FaultError that lists the known names
 */
export function findSessionIds(
  client: SessionRef,
  labels: SessionLabels,
  isPreferred: (id: SessionId) => boolean = () => false,
): readonly [string, ...string[]] {
  if (!isClientName(client)) return [formatSession(client)];
  const sessions = labels.sessionsOf(client);
  const [first = sessions.at(-1), ...more] = sessions.filter(isPreferred);
  if (first !== undefined) return [sessionIdToString(first), ...more.map(sessionIdToString)];
  throw new FaultError(
    labels.names.includes(client)
      ? `"${client}" has not opened a session yet. Wait until it has connected.`
      : `No client is named "${client}". ${describeNames(labels)} ${describeWrongSessionId(client)}`,
  );
}

/** Returns the line with a session id in place of a name, or one line for each session that it releases. */
export function replaceName(
  line: string,
  labels: SessionLabels,
  isDelayed: (id: SessionId) => boolean,
): readonly string[] {
  const words = splitWords(line) ?? [];
  const [verb = '', client, ...rest] = words;
  // `hold 1>2` is a mistake in a link, which the usage explains better.
  const isLink = /^\d/.test(client ?? '') && labels.sessionsOf(client ?? '').length === 0;
  if (words.length !== WORD_COUNTS.get(verb) || !isClientName(client) || isLink) return [line];
  const ids = findSessionIds(client, labels, verb === 'release' ? isDelayed : undefined);
  return ids.map((id) => joinWords([verb, id, ...rest]));
}
