/** The rows of writes, and of ephemeral znodes that expired. Pure. */

import { epochOf, sessionIdToString, type Zxid } from '../../../core/wire/ids.ts';
import type { Commit } from '../../model/timeline/timelineTracks.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import { ExpiryCauses } from '../../model/servers/sessionEnd.ts';
import { type Explained, isExplained } from '../../model/timeline/select.ts';
import { findIndexAtTime } from '../../model/timeline/rows.ts';
import { isPageRefusal } from '../../model/writes/pageWrites.ts';
import type { Timeline } from '../../model/timeline/timeline.ts';
import type { TxnLabel } from '../../model/writes/txnLabels.ts';
import type { Write, Writes } from '../../model/writes/writes.ts';
import { EVENTS_PER_WRITE_COUNT, WriteEvents } from '../../model/writes/writeEvents.ts';
import { CAUSE_SENTENCES, formatFate, formatTxnLabel } from '../words/writeText.ts';
import { counted, serverList } from '../words/sentence.ts';
import { pathText } from '../words/pathText.ts';
import { sessionEndText } from '../words/sessionText.ts';
import { wordExplanation } from '../sentences/explanationText.ts';
import { zxidText } from '../words/zxidText.ts';
import {
  type EventGroup,
  type EventLine,
  listInvolved,
  summarize,
  type WriteName,
} from './eventGroup.ts';

/** What the demo calls its writes and its sessions. */
export interface Names {
  readonly nameWrite: ((label: TxnLabel) => WriteName | null) | null;
  readonly clientNames: ReadonlyMap<string, string>;
}

interface Run {
  readonly writes: Commit[];
  readonly isDemo: boolean;
  /**
   * The number of transactions directly after `writes` that were not recorded, as under load. Some may be session
   * transactions.
   */
  skippedCount: number;
}

/** A row lists this many of its newest writes. */
const LISTED_WRITE_COUNT = 6;
const LISTED_NAME_COUNT = 3;

export class WriteGroups {
  readonly #timeline: Timeline;
  readonly #names: Names;
  readonly #events: WriteEvents;
  readonly #writes: Writes;
  readonly #expiryCauses = new ExpiryCauses();
  readonly #syncs: Explained[] = [];
  /** The writes whose time is known. */
  readonly #commits: Commit[] = [];
  /** The writes whose time is unknown, because this tab learned of them only from a server's catch-up. */
  readonly #caughtUp: { readonly commit: Commit; readonly sid: number }[] = [];
  /** The first report of each session that expired with ephemeral znodes. */
  readonly #expiries = new Map<bigint, Explained>();

  /** `notable` must end at `untilMs`. */
  constructor(timeline: Timeline, notable: readonly Entry[], untilMs: number, names: Names) {
    this.#timeline = timeline;
    this.#names = names;
    this.#events = new WriteEvents(timeline, untilMs);
    this.#writes = timeline.writesAt(untilMs);
    for (const commit of timeline.commits.filter(({ atMs }) => atMs <= untilMs)) {
      const sid = this.#events.findLateReporter(commit);
      if (sid === null) this.#commits.push(commit);
      else if (!timeline.labels.isSession(commit.zxid) && !isPageRefusal(this.#labelOf(commit)))
        this.#caughtUp.push({ commit, sid });
    }
    for (const entry of notable.filter(isExplained)) {
      const { event } = entry.record;
      this.#expiryCauses.read(event);
      if (event.type === 'syncChosen') this.#syncs.push(entry);
      if (event.topic !== 'session' || event.type !== 'closed' || event.expired !== true) continue;
      if (event.ephemerals.length > 0 && !this.#expiries.has(event.sessionId))
        this.#expiries.set(event.sessionId, entry);
    }
  }

  /**
   * Adds lines to the row of an election or a join: the writes that a server had missed and now
   * received, and the writes that it rolled back.
   */
  addCaughtUp(group: EventGroup): EventGroup {
    const { messages: span, sids } = group;
    if (span === undefined || !('fromMs' in span)) return group;
    const lines = this.#caughtUp
      .filter(({ commit: { atMs } }) => atMs >= span.fromMs && atMs <= span.untilMs)
      .filter(({ sid }) => sids.includes(sid))
      .slice(-LISTED_WRITE_COUNT)
      .map(({ commit, sid }) => ({
        text: `Server ${sid} had missed: ${this.#lineOf(commit).text}`,
      }));
    const rollbacks = this.#syncs
      .filter(({ atMs }) => atMs >= span.fromMs && atMs <= span.untilMs)
      .flatMap(({ atMs, record: { event } }) =>
        event.type === 'syncChosen' && event.sync !== 'DIFF' && Number(event.learner) === span.sid
          ? this.#describeRollback(event.learnerZxid, atMs)
          : [],
      );
    const detail = [group.detail, ...rollbacks.slice(-1)].join(' ');
    return { ...group, detail, lines: [...group.lines, ...lines] };
  }

  /** Names the lost writes in a log that ended at `logEnd`. Empty if there are none, or only sessions. */
  #describeRollback(logEnd: Zxid, atMs: number): readonly string[] {
    const { writes, isCounted } = this.#writes.listDropped(logEnd, atMs);
    const lost = writes.filter(({ label }) => label !== null);
    const [last] = lost;
    if (last === undefined) return [];
    return lost.length === 1
      ? [`It rolled back ${this.#nameOf(last)}.`]
      : [
          `It rolled back ${isCounted ? '' : 'at least '}${counted(lost.length, 'write')}, up to ${this.#nameOf(last)}.`,
        ];
  }

  listExpiries(): readonly EventGroup[] {
    const ends = new Map<bigint | null, Commit>();
    for (const commit of this.#commits)
      if (this.#labelOf(commit)?.session === 'close')
        ends.set(this.#writeOf(commit).sessionId, commit);
    return [...this.#expiries.values()].flatMap((entry): EventGroup[] => {
      const { event } = entry.record;
      if (event.topic !== 'session' || event.type !== 'closed') return [];
      const { ephemerals, sessionId } = event;
      const name = this.#names.clientNames.get(sessionIdToString(sessionId));
      const end = ends.get(sessionId);
      const ended = sessionEndText(event.expired, this.#expiryCauses.of(sessionId));
      const what =
        ephemerals.length > 1
          ? `${ephemerals.length} ephemeral znodes`
          : pathText(ephemerals[0] ?? '');
      return [
        {
          ...summarize(entry),
          ...(end && this.#lineOf(end)),
          kind: 'fault',
          text: name === undefined ? `${what} expired` : `${name}’s session expired`,
          detail:
            name === undefined
              ? `The owner’s session ${ended}.`
              : `It ${ended}, which deleted ${what}.`,
          sids: entry.why.membership.allVoters,
          lines: [{ text: wordExplanation(entry.why).sentence }],
        },
      ];
    });
  }

  /**
   * Groups the writes into rows. All writes between two consecutive rows of `others` share one row;
   * `others` must be sorted by time. The demo's writes get separate rows, so that they do not hide
   * the user's.
   */
  listRuns(others: readonly EventGroup[]): readonly EventGroup[] {
    const runs = new Map<number, Run>();
    let lastRun: Run | undefined;
    for (const [index, commit] of this.#commits.entries()) {
      const previous = this.#commits[index - 1];
      const place = findIndexAtTime(others, commit.atMs);
      // Count skipped zxids only within one row. If another row lies between two writes, such as this tab's freeze, the
      // skipped writes could be on either side of it.
      const isNext = previous !== undefined && findIndexAtTime(others, previous.atMs) === place;
      if (lastRun && isNext && epochOf(previous.zxid) === epochOf(commit.zxid))
        lastRun.skippedCount += Number(commit.zxid - previous.zxid) - 1;
      // Zxids skipped after a session transaction are probably session transactions too, so they are not counted as
      // writes.
      lastRun = undefined;
      const label = this.#labelOf(commit);
      if (label?.session && (label.path === null || this.#isExpiry(commit))) continue;
      // Skip reconfigurations, because a change of voters has a row of its own.
      if (label?.change !== undefined || label?.isAttempt === true) continue;
      if (isPageRefusal(label)) continue;
      const isDemo = label !== null && Boolean(this.#names.nameWrite?.(label));
      const key = 2 * place + Number(isDemo);
      const run = runs.get(key) ?? { writes: [], isDemo, skippedCount: 0 };
      runs.set(key, run);
      lastRun = run;
      run.writes.push(commit);
    }
    return [...runs.values()].flatMap((run) => this.#describe(run) ?? []);
  }

  #describe(run: Run): EventGroup | null {
    const { writes } = run;
    const [first] = writes;
    // Describe the last write that still has a label. A transaction whose label has been evicted
    // may have been a session transaction.
    const last = writes.findLast((commit) => this.#labelOf(commit) !== null);
    if (first === undefined || last === undefined) return null;
    const nearest = this.#timeline.entries[Math.max(0, this.#timeline.countAt(first.atMs) - 1)];
    if (nearest === undefined) return null;
    const committed = this.#events.findCommit(last);
    const lost = writes.findLast((commit) => this.#writeOf(commit).fate.kind === 'lost');
    const group = {
      id: `write ${this.#events.keyOf(first)}`,
      kind: 'write',
      subject: {
        kind: 'writes',
        first: first.zxid,
        listed: [...new Set([...writes.slice(-LISTED_WRITE_COUNT), last])].map((commit) =>
          this.#writeOf(commit),
        ),
      },
      atMs: first.atMs,
      momentMs: this.#events.findOutcomeMs(lost ?? first),
      record: nearest.record,
      sinceRecordMs: first.atMs - nearest.atMs,
      deciding: committed?.why ?? null,
      sids: this.#listServers(writes),
    } as const;
    const line = this.#lineOf(last);
    if (writes.length === 1) {
      const lines =
        committed === undefined ? [] : [{ text: wordExplanation(committed.why).sentence }];
      const cause = this.#labelOf(last)?.cause;
      const detail = [
        ...(cause === undefined ? [] : [CAUSE_SENTENCES[cause]]),
        this.#describeFate(last),
      ];
      return {
        ...group,
        ...line,
        text: this.#nameOf(this.#writeOf(last)),
        detail: detail.join(' '),
        lines,
      };
    }
    return {
      ...group,
      text: [this.#titleOf(run), ...this.#countFailures(writes)].join(', '),
      detail:
        run.skippedCount > 0
          ? `The recording has a sample of them, up to ${line.text}.`
          : this.#describeLast(last),
      replay: line.replay,
      messages: line.messages && { zxids: writes.map(({ zxid }) => zxid) },
      lines: writes.slice(-LISTED_WRITE_COUNT).map((commit) => this.#lineOf(commit)),
    };
  }

  /** Counts the writes that failed, as phrases such as `4 refused` and `1 lost`. */
  #countFailures(writes: readonly Commit[]): readonly string[] {
    const kinds = writes.map((commit) => this.#writeOf(commit).fate.kind);
    return (['refused', 'lost'] as const).flatMap((failure) => {
      const count = kinds.filter((kind) => kind === failure).length;
      return count === 0 ? [] : `${count.toLocaleString('en')} ${failure}`;
    });
  }

  #titleOf({ writes, isDemo, skippedCount }: Run): string {
    // Round the count of a sampled run, because the sample can miss the run's first and last writes.
    const precision = skippedCount > 0 ? { maximumSignificantDigits: 2 } : {};
    const total = (writes.length + skippedCount).toLocaleString('en', precision);
    if (isDemo) {
      const sessions = new Set(writes.map((commit) => this.#writeOf(commit).sessionId));
      const names = new Set(
        [...sessions].flatMap((id) =>
          id === null ? [] : (this.#names.clientNames.get(sessionIdToString(id)) ?? []),
        ),
      );
      const count = skippedCount > 0 ? `About ${total}` : total;
      return names.size === 0 || names.size > LISTED_NAME_COUNT
        ? `${count} demo writes`
        : `${count} demo writes (${[...names].join(', ')})`;
    }
    if (skippedCount > 0) return `About ${total} writes`;
    const paths = new Set(writes.map((commit) => this.#labelOf(commit)?.path ?? ''));
    const top = [...paths].reduce(findCommonAncestor);
    if (top === '') return `${total} writes`;
    return paths.size === 1
      ? `${total} writes to ${pathText(top)}`
      : `${total} writes under ${pathText(top)}`;
  }

  #writeOf({ zxid, atMs }: Commit): Write {
    return this.#writes.writeAt(zxid, atMs);
  }

  #describeFate(commit: Commit): string {
    const zxid = zxidText(commit.zxid);
    const fate = this.#writeOf(commit).fate;
    const event = this.#events.findCommit(commit)?.record.event;
    const error = this.#labelOf(commit)?.error;
    switch (fate.kind) {
      case 'committed':
        if (event?.type === 'committed')
          return `Committed as ${zxid} once ${serverList(event.supporters)} had it.`;
        return fate.isInherited
          ? `Committed as ${zxid}. The next leader took over with it in its log.`
          : `Committed as ${zxid}.`;
      case 'refused':
        return error === undefined
          ? `Refused. The error was logged as ${zxid}.`
          : `Refused with ${error}. The error was logged as ${zxid}.`;
      case 'lost':
        return fate.isRolledBack
          ? `Proposed as ${zxid}, and rolled back, because a later leader did not have it.`
          : `Proposed as ${zxid}, and lost, because a later leader did not have it.`;
      case 'open':
        return this.#events.firstEventOf(commit) === null
          ? `The events of ${zxid} are no longer kept.`
          : `Proposed as ${zxid}. No commit is known.`;
    }
  }

  #describeLast(commit: Commit): string {
    const { kind } = this.#writeOf(commit).fate;
    if (kind === 'open') return `Last proposed: ${this.#nameOf(this.#writeOf(commit))}`;
    const { text } = this.#lineOf(commit);
    return kind === 'committed' ? `Last committed: ${text}` : `Last: ${text}`;
  }

  #nameOf({ zxid, label }: Write): string {
    if (label === null) return zxidText(zxid);
    return this.#names.nameWrite?.(label)?.text ?? formatTxnLabel(label);
  }

  #lineOf(commit: Commit): EventLine {
    const { zxid, atMs } = commit;
    const [name, fate] = [this.#nameOf(this.#writeOf(commit)), this.#writeOf(commit).fate];
    const text =
      fate.kind === 'committed' ? name : `${name} (${formatFate(fate, this.#labelOf(commit))})`;
    if (atMs < this.#timeline.thinnedUntilMs) return { text };
    const isProposalKnown =
      this.#events.findCommit(commit) !== undefined ||
      this.#events.firstEventOf(commit)?.type === 'proposed';
    return {
      text,
      replay: isProposalKnown ? { kind: 'write', zxid, atMs } : undefined,
      messages: { zxids: [zxid] },
    };
  }

  /** The servers that logged or applied the newest writes. */
  #listServers(writes: readonly Commit[]): readonly number[] {
    const { entries } = this.#timeline;
    const sids = new Set<number>();
    for (const { zxid, atMs } of writes.slice(-LISTED_WRITE_COUNT)) {
      const committed = this.#events.findCommit({ zxid, atMs });
      for (const sid of committed ? listInvolved(committed) : []) sids.add(sid);
      const from = findIndexAtTime(entries, atMs);
      for (const { record } of entries.slice(from, from + EVENTS_PER_WRITE_COUNT))
        if (record.event.topic === 'txn' && record.event.zxid === zxid)
          sids.add(Number(record.sid));
    }
    return [...sids];
  }

  /** Returns only the label, which is cheaper than `#writeOf`. Use it in loops over all writes. */
  #labelOf({ zxid, atMs }: Commit): TxnLabel | null {
    return this.#writes.labels.find(zxid, atMs);
  }

  #isExpiry(commit: Commit): boolean {
    return this.#expiries.has(this.#writeOf(commit).sessionId ?? 0n);
  }
}

/** Returns the deepest path that contains both paths, or an empty string if that is the root. */
function findCommonAncestor(one: string, other: string): string {
  let top = one;
  while (top !== '' && other !== top && !other.startsWith(`${top}/`))
    top = top.slice(0, Math.max(0, top.lastIndexOf('/')));
  return top;
}
