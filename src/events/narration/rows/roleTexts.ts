/** The rows of an election, a join and an unfinished search for a leader. Pure. */

import type { StateCause } from '../../../core/ports/probe.ts';
import { counted, joinSentences, serverListTitle, slowedSuffix } from '../words/sentence.ts';
import { formatQuorum, victoryText } from '../words/quorumText.ts';
import { isSlowed } from '../../recording/slowMotion.ts';
import { type Election, leaderIn } from '../../model/elections/candidates.ts';
import type { ElectionSpan, JoinSpan } from '../../model/elections/elections.ts';
import type { Explained } from '../../model/timeline/select.ts';
import { methodOf, type SyncChosen } from '../../model/servers/serverFacts.ts';
import { type EventGroup, summarize } from './eventGroup.ts';
import { isFailover, listLeaderLosses } from '../../model/elections/electionTimes.ts';

const findLast = (entries: readonly Explained[], type: string): Explained | undefined =>
  entries.findLast(({ record }) => record.event.type === type);

const listCauses = (entries: readonly Explained[]): readonly StateCause[] =>
  entries.flatMap(({ record: { event } }) => (event.type === 'state' ? [event.cause] : []));

export const isStart = ({ record: { event } }: Explained): boolean =>
  event.type === 'state' && event.cause.kind === 'started';

const secondsText = (durationMs: number): string =>
  durationMs < 100 ? 'under 0.1 s' : `${Number((durationMs / 1_000).toFixed(1))} s`;

interface ElectionRecord {
  readonly spans: readonly ElectionSpan[];
  readonly election: Election | undefined;
  /** The times at which a cut link was healed. */
  readonly healsMs: readonly number[];
}

/** Builds an election's row from the `entries` that led to one epoch. */
export function describeElection(
  entries: readonly Explained[],
  { spans, election, healsMs }: ElectionRecord,
): EventGroup | null {
  const end = findLast(entries, 'established') ?? findLast(entries, 'upToDate');
  if (end === undefined || !('epoch' in end.record.event)) return null;
  const { epoch } = end.record.event;
  const leader = Number(leaderIn(end));
  const span = spans.find(({ untilMs }) => untilMs === end.atMs);
  const cause = listCauses(entries.filter(({ why }) => why.sid === leader)).at(-1);
  const group = {
    ...summarize(end, entries),
    kind: 'election',
    subject: { kind: 'election', leader, epoch, started: [] },
    messages: {
      fromMs: span?.fromMs ?? entries[0]?.atMs ?? end.atMs,
      untilMs: entries.at(-1)?.atMs ?? end.atMs,
    },
  } as const;
  if (span === undefined) {
    return {
      ...group,
      text: `Server ${leader} became the leader`,
      detail:
        cause?.kind === 'reconfigured'
          ? `The change of voters made it the leader of epoch ${epoch}, without an election.`
          : `It began epoch ${epoch}. The recording has only a part of that election’s events.`,
    };
  }
  const losses = listLeaderLosses(entries, span.fromMs, leader);
  const [loss] = losses;
  // Name the voters that started during the election, because a voter that restores the quorum has no row of its own.
  const started = (election?.voters ?? []).filter(
    (sid) =>
      epoch > 1 &&
      entries.some((entry) => entry.why.sid === sid && entry.atMs <= end.atMs && isStart(entry)),
  );
  const slowed = slowedSuffix(entries.some(({ record }) => isSlowed(record.event)));
  return {
    ...group,
    subject: { ...group.subject, started },
    text: isFailover(losses, span.fromMs, end, healsMs)
      ? `Server ${leader} took over in ${secondsText(end.atMs - span.fromMs)}${slowed}`
      : `Server ${leader} was elected`,
    detail: joinSentences(
      loss === undefined
        ? `It became the leader of epoch ${epoch}.`
        : loss.timeoutMs === undefined
          ? `It became the leader of epoch ${epoch}, in place of server ${loss.leader}.`
          : `It became the leader of epoch ${epoch}, after ${secondsText(loss.timeoutMs)} of silence from server ${loss.leader}.`,
      election && victoryText(election, end.why.membership.voters),
      started.length > 0 ? `${serverListTitle(started)} had started, and took part.` : null,
    ),
    deciding: election?.reasons[0] ?? end.why,
    replay: { kind: 'election', fromMs: span.fromMs },
  };
}

export function describeJoin(
  entries: readonly Explained[],
  { sid, fromMs, untilMs, isReturn }: JoinSpan,
): EventGroup | null {
  const end = findLast(entries, 'upToDate');
  if (end === undefined) return null;
  // If this tab has missed the end of the server's previous join, `entries` has that join's choice too.
  const chosen = findLast(
    entries.filter(({ atMs }) => atMs >= fromMs),
    'syncChosen',
  );
  const sync = chosen?.record.event.type === 'syncChosen' ? chosen.record.event : null;
  const leader = Number(leaderIn(end));
  return {
    ...summarize(end, entries),
    kind: 'recovery',
    subject: { kind: 'join', sid, method: sync && methodOf(sync) },
    text: !isReturn
      ? `Server ${sid} joined`
      : sync === null
        ? `Server ${sid} caught up`
        : `Server ${sid} caught up by ${methodOf(sync)}`,
    detail: sync === null ? `Server ${leader} was the leader.` : syncText(sync, leader),
    deciding: (chosen ?? end).why,
    replay: { kind: 'join', sid, fromMs },
    messages: { fromMs, untilMs, sid },
  };
}

function syncText({ sync, proposalCount }: SyncChosen, leader: number): string {
  const missing = counted(proposalCount, 'missing transaction');
  switch (sync) {
    case 'DIFF':
      return proposalCount === 0
        ? 'It had missed nothing.'
        : `Server ${leader} sent it ${missing}.`;
    case 'SNAP':
      return `Server ${leader} sent it a snapshot of the whole tree.`;
    case 'TRUNC':
      return 'It dropped transactions that the leader lacks.';
    case 'TRUNC+DIFF':
      return `It dropped transactions that the leader lacks, and received ${missing}.`;
  }
}

/**
 * Builds the row for servers that started LOOKING together, at the events `starts`. `span` is omitted if the other
 * servers have a leader.
 */
export function describeSearch(
  starts: readonly Explained[],
  entries: readonly Explained[],
  span?: ElectionSpan,
): EventGroup | null {
  const last = starts.at(-1);
  if (last === undefined) return null;
  const sids = starts.map(({ why }) => why.sid);
  return {
    ...summarize(last, entries),
    kind: 'election',
    subject: { kind: 'search', sids },
    text: `${serverListTitle(sids)} began looking for a leader`,
    ...(span && {
      detail: `A leader needs the votes of ${formatQuorum(last.why.membership)}.`,
      replay: { kind: 'election', fromMs: span.fromMs },
    }),
  };
}
