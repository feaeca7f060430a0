/** Puts an application's own events into the steps of its clients. */

import { wrongArgument } from '../../client/optionChecks.ts';
import { sessionId } from '../../core/wire/ids.ts';
import type { ClientLog } from './clientLog.ts';
import { findSessionIds, isClientName } from './namedFaults.ts';
import type { SessionLabels } from './sessionLabels.ts';
import { readSessionId, type SessionRef } from './sessionRef.ts';

const MAX_NOTE_LENGTH = 500;

/** A name means its newest session. A backend may also have something to note before it has one. */
export function addNote(
  log: ClientLog,
  labels: SessionLabels,
  client: SessionRef,
  text: string,
): void {
  if (typeof text !== 'string' || text.trim() === '' || text.length > MAX_NOTE_LENGTH)
    throw wrongArgument('a note', `text with 1 to ${MAX_NOTE_LENGTH} characters`, text);
  const note = { kind: 'noted', timeMs: log.now(), text, at: log.next } as const;
  const isEarly =
    isClientName(client) && labels.names.includes(client) && labels.sessionsOf(client).length === 0;
  if (isEarly) log.add({ ...note, session: sessionId(0n), actor: client });
  else log.add({ ...note, session: readSessionId(findSessionIds(client, labels)[0]) });
}
