/**
 * A test can name its clients. This file adds a client's name to the events of its session. Pure.
 */

import type { ProbeEvent, ProbeRecord } from '../../../core/ports/probe.ts';
import type { SessionId } from '../../../core/wire/ids.ts';
import { tryParseSessionId } from '../../../faults/sessionNames.ts';

export type ClientNames = ReadonlyMap<SessionId, string>;

/**
 * A record in a recording. If its event is about the session of a named client, it carries that
 * client's name.
 */
export interface NamedRecord extends ProbeRecord {
  readonly clientName?: string;
}

export function nameRecord(record: ProbeRecord, names: ClientNames): NamedRecord {
  const session = findSessionOf(record.event);
  const clientName = session === null ? undefined : names.get(session);
  return clientName === undefined ? record : { ...record, clientName };
}

function findSessionOf(event: ProbeEvent): SessionId | null {
  if (event.topic === 'session' || event.type === 'watchFired') return event.sessionId;
  const command = event.type === 'deed' ? event.parsed : undefined;
  return command !== undefined && 'client' in command ? tryParseSessionId(command.client) : null;
}
