/**
 * Selects the rows of a test's film for the chart of clients: the clients' steps, with the faults
 * and elections between them. Pure.
 */

import type { ClientNote } from '../../../core/ports/probe.ts';
import { sessionIdToString } from '../../../core/wire/ids.ts';
import type { MarkRow, TimelineRow } from '../../../events/model/index.ts';

/** How a film's player counts time. */
export interface TestClock {
  /** Rows before this time belong to other tests in a shared room. */
  readonly startMs: number;
  readonly timeText: (atMs: number) => string;
}

export const findClientNote = (row: TimelineRow): ClientNote | undefined =>
  row.type === 'mark' && row.record.event.type === 'note' ? row.record.event.client : undefined;

/**
 * Lists the rows of the chart. The servers' expiry events are left out, because a test client's
 * expiry is already one of its steps. As a result, the expiries of closed tabs' own sessions are
 * not shown either.
 */
export function listClientRows(rows: readonly TimelineRow[], startMs: number): readonly MarkRow[] {
  const departed = new Set<bigint>();
  return rows.filter((row): row is MarkRow => {
    if (row.type !== 'mark' || row.atMs < startMs) return false;
    const { event } = row.record;
    if (event.type !== 'presence') return ['note', 'deed', 'established'].includes(event.type);
    // A server's first start is not shown, only its return after a departure.
    if (event.state === 'here') return departed.delete(event.peer);
    departed.add(event.peer);
    return true;
  });
}

/** In the order of their first steps. */
export const listClientNames = (rows: readonly TimelineRow[]): readonly string[] => [
  ...new Set(rows.flatMap((row) => findClientNote(row)?.name || [])),
];

interface ClientFilter {
  /** A part of a step's text. */
  readonly query: string;
  /** The start of a client's name, or of a session's id in hex. */
  readonly session: string;
  /** Whether to include the steps that the test's report leaves out. A search includes them anyway. */
  readonly details: boolean;
}

export function filterClientRows(
  rows: readonly MarkRow[],
  { query, session, details }: ClientFilter,
): readonly MarkRow[] {
  if (query === '' && session === '') return details ? rows : withGaps(rows);
  const id = `0x${session.toLowerCase().replace(/^0x/, '')}`;
  return rows.filter(({ record: { event } }) => {
    if (event.type !== 'note' || event.client === undefined) return true;
    const { client, text } = event;
    const isOwn =
      client.name.startsWith(session) || sessionIdToString(client.session).startsWith(id);
    return isOwn && text.includes(query);
  });
}

/**
 * Replaces each run of minor steps with a row such as "… 3 steps". Without that row, a lock whose
 * delete is among the hidden steps would look as if it was never released.
 */
function withGaps(rows: readonly MarkRow[]): readonly MarkRow[] {
  let hiddenCount = 0;
  return rows.flatMap((row, at) => {
    const { event } = row.record;
    if (event.type !== 'note' || event.client?.isMinor !== true) return row;
    hiddenCount++;
    const next = rows[at + 1];
    if (next !== undefined && findClientNote(next)?.isMinor === true) return [];
    const text = `… ${hiddenCount} ${hiddenCount === 1 ? 'step' : 'steps'}`;
    hiddenCount = 0;
    const client = { name: '', session: event.client.session, kind: 'state' } as const;
    return { ...row, record: { ...row.record, event: { ...event, text, client } } };
  });
}
