/** Chooses the rows of the transaction log view: one for each server, or one for many observers. Pure. */

import { zxidText } from '../../../events/text/zxidText.ts';
import { findCell, type LogCell, type LogColumn } from '../../../events/txns/logGrid.ts';
import { lastZxid } from '../../../events/txns/logRuns.ts';
import type { ServerView } from '../../../events/state/serverViews.ts';
import type { ServerLog } from '../../../events/txns/txnLogs.ts';

/** More observers than this share a row. */
const MAX_OBSERVER_ROW_COUNT = 2;

export interface LogRow {
  /** Null for the row that observers share. */
  readonly sid: number | null;
  readonly name: string;
  readonly note: string | null;
  /** Null if nothing is known about it. */
  readonly log: ServerLog | null;
  /** Whether the server may have a log, although `log` is null. */
  readonly isUnknown?: boolean;
  /** The server is down or unreachable, so this is its last known log. */
  readonly isStale: boolean;
}

/** Null if the server has nothing in that column. `logs` are those of all rows. */
export function findRowCell(
  { log, isUnknown }: LogRow,
  column: LogColumn,
  logs: readonly ServerLog[],
): LogCell | null {
  if (log !== null) return findCell(log, column, logs);
  return isUnknown === true ? { state: 'unknown', count: 0, writtenMs: Infinity } : null;
}

export interface RowEnd {
  readonly text: string;
  readonly title: string;
  readonly isCurrent: boolean;
}

/** The server's last zxid, which may be that of a folded session. Null for a seat that has no disk. */
export function describeRowEnd({ log, isUnknown, isStale }: LogRow): RowEnd | null {
  if (log === null && isUnknown !== true) return null;
  if (log === null || (log.hasUpTo === 0n && (!log.isComplete || log.lacksAfter !== 0n)))
    return { text: '?', title: 'The last zxid is not known', isCurrent: false };
  const text = zxidText(log.hasUpTo);
  if (log.lacksAfter === null || log.lacksAfter > log.hasUpTo)
    return { text: `${text}?`, title: 'Last known zxid. The log may be longer', isCurrent: false };
  return isStale
    ? { text, title: 'Last known zxid', isCurrent: false }
    : { text, title: 'Last zxid, which votes compare after the epoch', isCurrent: true };
}

export function chooseRows(
  all: readonly ServerView[],
  logs: ReadonlyMap<number, ServerLog>,
): readonly LogRow[] {
  const servers = all.filter(({ isSelf, isWatcher }) => isSelf || !isWatcher);
  const toRow = ({ sid, presence, disk, isLastKnown }: ServerView): LogRow => {
    const isStale = presence !== 'here' || isLastKnown;
    const away =
      presence === 'here' ? 'This tab does not hear from this server.' : 'This server is away.';
    return {
      sid,
      name: `Server ${sid}`,
      note: isStale ? `${away} The row shows its last known log.` : null,
      log: logs.get(sid) ?? null,
      isUnknown: !logs.has(sid) && disk !== 'none',
      isStale,
    };
  };
  const observers = servers.filter(
    ({ standing, change }) => standing === 'observer' && change === null,
  );
  if (observers.length <= MAX_OBSERVER_ROW_COUNT) return servers.map(toRow);
  const others = observers.filter(({ isSelf }) => !isSelf);
  const [slowest] = others
    .map(toRow)
    .filter(({ log }) => log !== null)
    .sort(
      (one, other) =>
        Number(one.isStale) - Number(other.isStale) ||
        Number(lastZxid(one.log?.runs ?? []) - lastZxid(other.log?.runs ?? [])),
    );
  return [
    ...servers.filter((server) => !others.includes(server)).map(toRow),
    {
      sid: null,
      name: 'Observers',
      note: `Of ${others.length} observers, the row shows the one that is furthest behind.`,
      log: slowest?.log ?? null,
      isStale: slowest?.isStale ?? false,
    },
  ];
}
