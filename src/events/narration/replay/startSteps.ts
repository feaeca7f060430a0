/** The steps of a server that starts: it loads its data, and opens its election connections. Pure. */

import { isCounted } from '../../model/elections/ballotBox.ts';
import { counted, serverList } from '../words/sentence.ts';
import { zxidText } from '../words/zxidText.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import type { StepText } from './replay.ts';
import type { Excerpt, KeyEvent, StepContext } from './stepBuilder.ts';
import { select, sidOf } from '../../model/timeline/select.ts';
import { NOTES, plural } from './stepText.ts';

export const selectStarts = (entries: readonly Entry[]): readonly Entry[] =>
  select(entries, 'state').filter(({ record }) => record.event.cause.kind === 'started');

/**
 * Returns a key event for each server that loads its data. `own` are the events of the narrated servers. A text log
 * does not say what was loaded, so its replay has no such step.
 */
export function findLoadKeys({ timeline }: Excerpt, own: readonly Entry[]): readonly KeyEvent[] {
  const loads = selectStarts(own).flatMap((start) => {
    const sid = sidOf(start);
    const loaded = timeline.entries.findLast(
      (entry) =>
        entry.atMs < start.atMs &&
        sidOf(entry) === sid &&
        ['loaded', 'state'].includes(entry.record.event.type),
    )?.record.event;
    const vote = select(own, 'roundStarted', sid).find(({ atMs }) => atMs > start.atMs)?.record
      .event.vote;
    return loaded?.type === 'loaded'
      ? { ...loaded, start, sid, vote: vote && isCounted(vote) ? vote : null }
      : [];
  });
  return loads.map(({ start, snapshot, vote }) => ({
    entry: start,
    kind: 'load',
    variant: `${snapshot === null} ${vote === null}`,
    describe: ({ sids, entries }) => ({
      title:
        snapshot === null
          ? plural(sids, '{Servers} starts with an empty disk', '{Servers} start with empty disks')
          : plural(
              sids,
              '{Servers} starts and loads its data',
              '{Servers} start and load their data',
            ),
      detail:
        snapshot === null
          ? 'There is no snapshot or log to load yet.'
          : 'A server reads its newest snapshot, then replays the log after it.',
      sids,
      method: 'QuorumPeer.loadDataBase',
      evidence: {
        kind: 'facts',
        heading: plural(sids, 'What it found on its disk', 'What they found on their disks'),
        columns: [
          { name: 'Server' },
          { name: 'Snapshot' },
          { name: 'From the log' },
          { name: 'Last zxid', isResult: true },
          ...(vote === null ? [] : [{ name: 'Epoch', isResult: true }]),
        ],
        rows: mergeEqualRows(
          loads
            .filter((each) => entries.includes(each.start))
            .sort((one, other) => one.sid - other.sid)
            .map((each) => [
              String(each.sid),
              each.snapshot ?? 'none',
              counted(each.replayedCount, 'transaction'),
              zxidText(each.vote?.zxid ?? each.zxid),
              ...(each.vote === null ? [] : [String(each.vote.peerEpoch)]),
            ]),
        ),
        text: vote === null ? '' : 'A server’s first vote carries this zxid and this epoch.',
      },
    }),
  }));
}

/** Merges the rows of servers that found the same data on their disks. The first cell lists those servers. */
function mergeEqualRows(rows: readonly (readonly string[])[]): readonly (readonly string[])[] {
  const merged = new Map<string, readonly string[]>();
  for (const [name = '', ...cells] of rows) {
    const others = merged.get(cells.join())?.[0];
    merged.set(cells.join(), [others === undefined ? name : `${others}, ${name}`, ...cells]);
  }
  return [...merged.values()];
}

interface Dial {
  readonly entry: Entry;
  readonly from: number;
  readonly to: number;
}

/**
 * Finds the election connections that show the sid rule: those that the higher id opened, and those
 * that the lower id opened and then dropped.
 */
const findDials = ({ entries, sids }: Excerpt): readonly Dial[] =>
  entries.flatMap((entry) => {
    const { event } = entry.record;
    if (event.topic !== 'connection' || event.port !== 'election') return [];
    const [from, to] = [sidOf(entry), Number(event.peer)];
    const isDial =
      event.type === 'closed'
        ? event.cause === 'lowerSid'
        : event.direction === 'dialled' && from > to;
    return isDial && sids.includes(from) && sids.includes(to) ? { entry, from, to } : [];
  });

/**
 * Returns the step about election connections. There is at most one, because the sid rule is the
 * same for every pair. A dropped connection is preferred. A connection that stays open gets the
 * step only if its server has just started.
 */
export function findConnectionKeys(excerpt: Excerpt, own: readonly Entry[]): readonly KeyEvent[] {
  const dials = findDials(excerpt);
  const narrated = dials.filter(({ entry }) => own.includes(entry));
  const starters = selectStarts(own).map(sidOf);
  const first =
    narrated.find(({ from, to }) => from < to) ??
    narrated.find(({ from }) => starters.includes(from));
  if (first === undefined) return [];
  const keptKey = (dial: Dial): KeyEvent => {
    const later = dials.filter(({ entry }) => entry.atMs >= dial.entry.atMs);
    return {
      entry: dial.entry,
      kind: 'kept',
      describe: (step) => describeKept(excerpt, dial, later, step),
    };
  };
  if (first.from > first.to) return [keptKey(first)];
  const kept = findKept(excerpt, first, own.at(-1)?.atMs ?? Infinity);
  // One step normally shows both the dropped connection and the one that stays open. But if the
  // open one has already carried a vote, that step would come after the vote. In that case, show
  // only the open connection.
  const hasCarriedVote = select(excerpt.entries, 'notificationReceived').some(
    ({ atMs, record }) =>
      atMs > (kept?.atMs ?? Infinity) &&
      atMs < first.entry.atMs &&
      Number(record.sid) === first.from &&
      Number(record.event.peer) === first.to,
  );
  if (hasCarriedVote) return narrated.filter(({ entry }) => entry === kept).map(keptKey);
  // Place the step at the later of its two connections, because votes may change between them.
  const entry = kept !== undefined && kept.atMs > first.entry.atMs ? kept : first.entry;
  return [{ entry, kind: 'dropped', describe: () => describeDropped(first, kept) }];
}

/**
 * Finds the event that opened the connection which replaces `dropped`. Either the server with the
 * higher id had just connected on its own, or it connects back before `endMs` and before the next
 * fault. That server's events may be missing, so the other server's `accepted` event counts too.
 */
function findKept({ entries, outages }: Excerpt, dropped: Dial, endMs: number): Entry | undefined {
  const {
    from: low,
    to: high,
    entry: { atMs: droppedMs },
  } = dropped;
  const faultTimes = entries
    .filter((entry) => [low, high].some((sid) => outages.get(entry)?.sid === sid))
    .map(({ atMs }) => atMs);
  const fromMs = faultTimes.findLast((atMs) => atMs < droppedMs) ?? -Infinity;
  const untilMs = Math.min(endMs, faultTimes.find((atMs) => atMs > droppedMs) ?? Infinity);
  const near = entries.filter(({ atMs }) => atMs > fromMs && atMs < untilMs);
  const findAt = (
    sid: number,
    peer: number,
    direction: 'dialled' | 'accepted',
  ): Entry | undefined => {
    const openings = select(near, 'opened', sid).filter(
      ({ record: { event } }) =>
        event.topic === 'connection' &&
        event.port === 'election' &&
        event.direction === direction &&
        Number(event.peer) === peer,
    );
    return (
      openings.find(({ atMs }) => atMs > droppedMs) ??
      openings.findLast((each) => !isClosed(each, near))
    );
  };
  return findAt(high, low, 'dialled') ?? findAt(low, high, 'accepted');
}

const isClosed = ({ record: { sid, event: opened } }: Entry, entries: readonly Entry[]): boolean =>
  select(entries, 'closed', Number(sid)).some(
    ({ record: { event } }) =>
      event.topic === 'connection' &&
      opened.topic === 'connection' &&
      event.connection === opened.connection,
  );

function describeDropped({ from: low, to: high, entry }: Dial, kept: Entry | undefined): StepText {
  const isBack = kept !== undefined && kept.atMs > entry.atMs;
  return {
    title: isBack
      ? `Server ${low}’s connection is dropped, and server ${high} connects back`
      : kept === undefined
        ? `Server ${low}’s connection to server ${high} is dropped`
        : `Server ${low}’s connection is dropped, and server ${high}’s is kept`,
    detail: `Server ${low} has the lower id.`,
    sids: [low, high],
    method: isBack ? 'QuorumCnxManager.handleConnection' : 'QuorumCnxManager.startConnection',
    dials: [{ from: low, to: high }, ...(kept === undefined ? [] : [{ from: high, to: low }])],
    evidence: NOTES.connection,
  };
}

function describeKept(
  { entries }: Excerpt,
  { from }: Dial,
  later: readonly Dial[],
  step: StepContext,
): StepText {
  const firsts = later
    .filter((dial) => dial.from === from && dial.to < from)
    .filter(({ to }, at, all) => all.findIndex((other) => other.to === to) === at);
  step.include(firsts.map(({ entry }) => entry));
  const peers = firsts.filter(({ entry }) => step.hasHappened(entry)).map(({ to }) => to);
  // Also draw the server's vote, because it was waiting in a queue until these connections opened.
  step.draw(
    select(entries, 'notificationSent', from).filter((entry) => {
      const { peer, vote, round } = entry.record.event;
      const own = step.server(from);
      const isCurrent = round === own.round && Number(vote.leader) === own.votes.at(-1);
      return (
        isCurrent &&
        peers.includes(Number(peer)) &&
        step.hasHappened(entry) &&
        !step.wasDrawn(entry)
      );
    }),
  );
  return {
    title: `Server ${from} connects to ${serverList(peers)}`,
    detail: plural(
      peers,
      'It has the higher id, so the connection is kept.',
      'It has the higher id, so the connections are kept.',
    ),
    sids: [from],
    method: 'QuorumCnxManager.startConnection',
    dials: peers.map((to) => ({ from, to })),
    evidence: NOTES.connection,
  };
}
