/** Decides which transactions get a column of the logs. Pure. */

import { epochOf, type Zxid } from '../../../core/wire/ids.ts';
import {
  findRun,
  isInSync,
  isPageRefusal,
  lastZxid,
  maxZxid,
  NO_ZXID,
  type Runs,
  type TxnKind,
  type TxnLabel,
  type TxnLabels,
} from '../../../events/model/index.ts';
import type { PageSnapshot } from '../../snapshot/roomSnapshot.ts';
import type { WriteName } from '../../../events/narration/index.ts';
import { findHiddenDifferences } from './hiddenDifferences.ts';
import { listLogs, type LogRow } from './logRows.ts';

export interface TxnNames {
  readonly labels: TxnLabels;
  /** Set while the demo runs. */
  readonly nameWrite: ((label: TxnLabel) => WriteName | null) | null;
}

/** The moment whose rows are compared. */
interface Comparison {
  readonly snapshot: PageSnapshot;
  readonly isPaused: boolean;
}

export class TxnKinds {
  readonly names: TxnNames;
  /** The hidden transactions without which two different rows would look the same. */
  readonly differences: ReadonlySet<Zxid>;
  readonly #newestEpoch: bigint;
  readonly #runs: Runs;

  /** Without `comparison`, hidden transactions stay hidden even if the rows differ in nothing else. */
  constructor(rows: readonly LogRow[], names: TxnNames, comparison: Comparison | null) {
    this.names = names;
    this.#runs = listLogs(rows)
      .flatMap(({ runs, removed }) => [...removed, ...runs])
      .sort((one, other) => one.writtenMs - other.writtenMs || 0);
    const ends = listLogs(rows).map(({ runs }) => lastZxid(runs));
    this.#newestEpoch = epochOf(ends.reduce(maxZxid, NO_ZXID));
    this.differences = comparison === null ? new Set() : this.#compare(rows, comparison);
  }

  /** The label of the newest transaction with that zxid in these rows. */
  labelOf(zxid: Zxid): TxnLabel | null {
    return this.names.labels.find(zxid, findRun(this.#runs, zxid)?.writtenMs ?? Infinity);
  }

  of(zxid: Zxid): TxnKind {
    if (!this.differences.has(zxid)) return this.#findUsualKind(zxid);
    // This hidden transaction must be shown. Session transactions can share a column, but a
    // program's minor write gets its own.
    return this.names.labels.isSession(zxid) ? 'extraSessions' : 'write';
  }

  #findUsualKind(zxid: Zxid): TxnKind {
    const { labels, nameWrite } = this.names;
    const label = this.labelOf(zxid);
    if (label === null) {
      // The labels of the newest transactions may still arrive, so those transactions keep their
      // columns.
      const isOld = epochOf(zxid) < this.#newestEpoch || zxid < labels.reportedZxid;
      return isOld ? 'unlabelled' : 'write';
    }
    const isHidden =
      (label.session !== null && label.path === null) ||
      label.isAttempt === true ||
      isPageRefusal(label) ||
      nameWrite?.(label)?.isMinor === true;
    return isHidden ? 'hidden' : 'write';
  }

  #compare(rows: readonly LogRow[], { snapshot, isPaused }: Comparison): ReadonlySet<Zxid> {
    // The shared row of the observers has no sid.
    const isFollowing = ({ sid, isStale }: LogRow): boolean =>
      sid === null
        ? !isStale
        : snapshot.servers.some((one) => one.sid === sid && isInSync(one, snapshot));
    const compared = rows.flatMap((row) =>
      row.log === null ? [] : { log: row.log, isInSync: isFollowing(row) },
    );
    // While playback is paused, compare the rows up to their ends, because no further report will
    // arrive.
    const due = isPaused
      ? compared.map(({ log }) => log.hasUpTo).reduce(maxZxid, NO_ZXID)
      : (snapshot.room?.commits.due ?? NO_ZXID);
    return findHiddenDifferences(compared, due, (zxid) => this.#findUsualKind(zxid) === 'hidden');
  }
}
