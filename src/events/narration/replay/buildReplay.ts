/** Builds the narrated replay of an election, a join or a write from a timeline's events. Pure. */

import type { VoteView } from '../../../core/ports/probe.ts';
import type { Zxid } from '../../../core/wire/ids.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import { lateLearnerMs, listElections, startsLooking } from '../../model/elections/elections.ts';
import { REPLAYABLE_TXN_COUNT } from '../../recording/past/past.ts';
import { isSlowed } from '../../recording/slowMotion.ts';
import { serverList, slowedSuffix } from '../words/sentence.ts';
import type { Timeline } from '../../model/timeline/timeline.ts';
import { formatTxnLabel } from '../words/writeText.ts';
import { zxidText } from '../words/zxidText.ts';
import { findCause, MIN_WAIT_MS } from '../../model/elections/causes.ts';
import { findMissedWrite } from '../../model/elections/missedWrite.ts';
import { mergeEarlyOutages, missedWriteKey } from './openingSteps.ts';
import { buildFateStep, findNextEpoch, summarizeWrite } from './fateSteps.ts';
import { findFaultKeys, findLossKeys, stepsDown, withWaitStep } from './faultSteps.ts';
import { withClient } from './clientSteps.ts';
import { findOutages, type Outages } from '../../model/servers/outages.ts';
import type { Replay, ReplayStep, ReplaySubject } from './replay.ts';
import { ReplayState } from './replayState.ts';
import { findLeaderFoundKeys, findNoQuorumKeys, findWinKeys } from './resultSteps.ts';
import { findConnectionKeys, findLoadKeys, selectStarts } from './startSteps.ts';
import { buildSteps, type Excerpt, type KeyEvent } from './stepBuilder.ts';
import { type EntryOf, select, sidOf } from '../../model/timeline/select.ts';
import { durationText, note } from './stepText.ts';
import { epochKey, joinedKey, reportKey, servingKey, syncKey } from './syncSteps.ts';
import { findFirstVoteKeys, findRoundKeys, findSwitchKeys } from './voteSteps.ts';
import { findWriteEvents, findWriteKeys } from './writeSteps.ts';
import { chooseWriteWords } from './writeWords.ts';

/** A longer replay keeps its first `OPENING_STEP_COUNT` steps and its last ones. */
const MAX_STEP_COUNT = 16;
const OPENING_STEP_COUNT = 4;
const MAX_OBSERVER_COUNT = 2;

type Recording = Pick<Excerpt, 'timeline' | 'entries' | 'outages'>;

/** Events after `seenMs` are left out, because the lab simulates ahead of what it has shown. */
export function buildReplay(timeline: Timeline, subject: ReplaySubject, seenMs = Infinity): Replay {
  const seen = timeline.entries.slice(0, timeline.countAt(seenMs));
  const actor = findActor(seen, subject);
  const entries = seen.filter((entry) => !timeline.seats.concernsWatcher(entry, actor));
  const recording = { timeline, entries, outages: findOutages(entries) };
  const replay =
    subject.kind === 'write'
      ? replayWrite(recording, subject.zxid, subject.atMs)
      : subject.kind === 'join'
        ? replayJoin(recording, subject.sid, subject.fromMs)
        : replayElection(recording, subject.fromMs);
  if (replay === null || replay.steps.length === 0)
    return notRecorded(timeline, recording.outages, subject);
  const caveats = [...replay.caveats];
  if (timeline.disabledRule !== null) {
    caveats.push(
      'This run has a rule or a bug fix switched off, so it may break the rules described here.',
    );
  }
  const [fromMs, untilMs] = [replay.steps[0]?.atMs ?? 0, replay.steps.at(-1)?.atMs ?? 0];
  const wasSlowed =
    subject.kind !== 'write' &&
    between(entries, fromMs, untilMs).some(({ record }) => isSlowed(record.event));
  return {
    ...replay,
    summary: replay.summary + slowedSuffix(wasSlowed),
    steps: shorten(replay.steps),
    caveats,
  };
}

/** The server that joins, or that received the write from its client. It is drawn even if it is a watcher. 0 if there is none. */
function findActor(entries: readonly Entry[], subject: ReplaySubject): number {
  if (subject.kind !== 'write') return subject.kind === 'join' ? subject.sid : 0;
  const proposed = findProposal(entries, subject.zxid, subject.atMs);
  const [start] = proposed === undefined ? [] : findWriteEvents(entries, proposed);
  return start === undefined ? 0 : sidOf(start);
}

function findProposal(
  entries: readonly Entry[],
  zxid: Zxid,
  byMs: number,
): EntryOf<'proposed'> | undefined {
  const proposals = select(entries, 'proposed').filter(({ record }) => record.event.zxid === zxid);
  // A follower's event of the write can be dated before the leader's.
  return proposals.findLast(({ atMs }) => atMs <= byMs) ?? proposals[0];
}

const nearest = <Span extends { readonly fromMs: number }>(
  spans: readonly Span[],
  fromMs: number,
): Span | undefined =>
  spans.toSorted(
    (one, other) => Math.abs(one.fromMs - fromMs) - Math.abs(other.fromMs - fromMs),
  )[0];

const between = (entries: readonly Entry[], fromMs: number, untilMs: number): readonly Entry[] =>
  entries.filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs);

/** Draws the voters at `votersMs`, the `needed` servers, and a few others that took part. */
function cutExcerpt(
  recording: Recording,
  fromMs: number,
  untilMs: number,
  votersMs: number,
  needed: readonly number[],
): Excerpt {
  const entries = between(recording.entries, fromMs, untilMs);
  const { membership } = recording.timeline.pictureAt(votersMs);
  const active = entries.filter(({ record }) => record.event.topic !== 'room').map(sidOf);
  const count = Math.max(
    new Set([...membership.allVoters, ...needed]).size,
    membership.allVoters.length + MAX_OBSERVER_COUNT,
  );
  const sids = [...new Set([...membership.allVoters, ...needed, ...active])].slice(0, count);
  return { ...recording, entries, membership, sids: sids.sort((a, b) => a - b) };
}

/** The times at which a server that has no majority might get one. */
const findChanges = ({ entries }: Excerpt, faults: readonly KeyEvent[]): readonly number[] => [
  ...faults.map(({ entry }) => entry.atMs),
  ...selectStarts(entries).map(({ atMs }) => atMs),
];

function replayElection(recording: Recording, nearMs: number): Replay | null {
  const { entries, outages } = recording;
  const span = nearest(listElections(entries.filter(({ why }) => why !== null)).elections, nearMs);
  const first = entries.find(({ atMs }) => atMs === span?.fromMs);
  if (span === undefined || first === undefined) return null;
  const { leader } = span;
  const endMs = span.untilMs ?? Infinity;
  const fault = findCause(entries, outages, first);
  const fromMs = fault.atMs;
  const during = between(entries, fromMs, endMs);
  const decision = leader === null ? undefined : select(during, 'state', leader).at(-1);
  const decidedMs = decision?.record.event.state === 'LEADING' ? decision.atMs : endMs;
  // The followers finish just after the leader, unless the next fault comes first.
  const after = between(
    entries,
    endMs,
    endMs + lateLearnerMs(during.some(({ record }) => isSlowed(record.event))),
  );
  const nextFault = after.findIndex((entry) => outages.has(entry));
  const established = select(during, 'established').find(({ atMs }) => atMs === endMs);
  const finished = select(nextFault < 0 ? after : after.slice(0, nextFault), 'upToDate').filter(
    (entry) => span.synced.includes(entry),
  );
  const needed = [sidOf(first), leader ?? sidOf(first)];
  const missed = findMissedWrite(recording.timeline, span);
  const excerpt = cutExcerpt(
    recording,
    Math.min(fromMs, missed?.commit.atMs ?? fromMs),
    finished.at(-1)?.atMs ?? endMs,
    Math.min(decidedMs, during.at(-1)?.atMs ?? fromMs),
    needed,
  );
  const { membership, sids } = excerpt;
  const isVoter = (sid: number): boolean => membership.allVoters.includes(sid) || sid === leader;
  const voting = between(during, fromMs, decidedMs).filter(
    (entry) => isVoter(sidOf(entry)) || (leader === null && sidOf(entry) === sidOf(first)),
  );
  const leading = between(during, decidedMs, endMs).filter((entry) => sidOf(entry) === leader);
  const syncs = select(leading, 'syncChosen').filter(({ record }) =>
    isVoter(Number(record.event.learner)),
  );
  const isEarly = (entry: Entry): boolean =>
    syncs.some(({ record }) => record.event.learner === entry.record.sid);
  const faults = findFaultKeys(excerpt).filter(({ entry }) => entry.atMs < endMs);
  const allSteps = buildSteps(excerpt, [
    ...(missed === null ? [] : [missedWriteKey(excerpt, missed)]),
    ...mergeEarlyOutages(excerpt, faults, fromMs),
    ...findLossKeys(voting),
    ...findFirstVoteKeys(excerpt, voting),
    ...findLoadKeys(excerpt, voting),
    ...findConnectionKeys(excerpt, voting),
    ...findRoundKeys(excerpt, voting),
    ...findSwitchKeys(excerpt, voting),
    ...findNoQuorumKeys(excerpt, voting, [...findChanges(excerpt, faults), Infinity]),
    ...findWinKeys(excerpt, voting, span.result),
    ...select(leading, 'epochProposed').map((entry) => epochKey(excerpt, entry)),
    ...syncs.map((entry) => syncKey(excerpt, entry)),
    ...(established === undefined
      ? []
      : [servingKey(excerpt, established, finished.filter(isEarly))]),
    ...finished
      .filter((entry) => !isEarly(entry) && sids.includes(sidOf(entry)))
      .map((entry) => joinedKey(excerpt, entry)),
  ]);

  // Durations count from the cause.
  const opening = allSteps.filter(({ atMs }) => atMs < fromMs);
  const steps = allSteps.slice(opening.length);
  const cause = decision?.record.event.cause;
  const won = steps.findLast(({ kind }) => kind === 'won');
  const supporters =
    cause !== undefined && 'supporters' in cause ? cause.supporters.map(Number) : [];
  const unreported = supporters.filter(
    (sid) =>
      sid !== leader &&
      won?.servers.find((server) => server.sid === sid)?.votes.at(-1) !== leader &&
      !select(during, 'voteChanged', sid).some(
        ({ record }) => Number(record.event.vote.leader) === leader,
      ) &&
      !faults.some((fault) => fault.sid === sid),
  );
  const isLeaderReported =
    leader === null || (won !== undefined && steps.some(({ kind }) => kind === 'epoch'));
  const hasGap =
    cause !== undefined && 'vote' in cause && mayHideLeader(recording, first, cause.vote);
  const hasLookedBy = (sid: number, byMs: number): boolean =>
    entries.some(
      (entry) => entry.atMs < byMs && sidOf(entry) === sid && startsLooking(entry.record.event),
    );
  // Without a fault to count from, a voter whose events are missing may have been looking for much longer, or serving
  // until it left.
  const isStartKnown =
    fromMs < first.atMs ||
    (supporters.every((sid) => hasLookedBy(sid, endMs)) &&
      faults.every(
        ({ sid, entry }) => sid === undefined || !isVoter(sid) || hasLookedBy(sid, entry.atMs),
      ));
  return {
    title:
      leader === null
        ? 'An election without a winner so far'
        : `How server ${leader} became the leader`,
    summary:
      leader === null
        ? 'An unfinished election'
        : isStartKnown && !hasGap && startsLooking(first.record.event)
          ? summarizeElection(
              steps,
              outages.get(fault)?.absence === 'silent' ? null : fromMs,
              first,
              endMs,
            )
          : 'A partly recorded election',
    voters: membership.allVoters,
    steps: [...opening, ...withWaitStep(steps, excerpt, first)],
    caveats: describeMissing(
      isLeaderReported && !(hasGap && fault !== first)
        ? unreported
        : [...unreported, leader ?? []].flat(),
    ),
  };
}

/** Whether the winner has been in an epoch that no event up to `first` knows. Its leader may have served since then. */
function mayHideLeader({ entries, timeline }: Recording, first: Entry, winner: VoteView): boolean {
  if (timeline.isLab) return false;
  const own = select(entries, 'roundStarted', sidOf(first)).find(({ atMs }) => atMs >= first.atMs);
  const isKnown = ({ atMs, record: { event } }: Entry): boolean =>
    atMs < first.atMs &&
    (event.type === 'established' || event.type === 'upToDate') &&
    event.epoch >= winner.peerEpoch;
  return winner.peerEpoch > (own?.record.event.vote.peerEpoch ?? 0n) && !entries.some(isKnown);
}

/** `faultMs` is null if the recording shows only when a silence was noticed, and not when it began. */
function summarizeElection(
  steps: readonly ReplayStep[],
  faultMs: number | null,
  looking: Entry,
  endMs: number,
): string {
  const lookingMs = looking.atMs;
  if (faultMs !== null && lookingMs - faultMs < MIN_WAIT_MS)
    return `${durationText(endMs - (steps[0]?.atMs ?? faultMs))} until a leader was serving`;
  const took = durationText(endMs - lookingMs);
  const election = hasWaited(steps, lookingMs)
    ? `${took} without a leader`
    : `${took} to elect and sync`;
  if (faultMs === null) return election;
  const wait = durationText(lookingMs - faultMs);
  return stepsDown(looking)
    ? `${wait} to step down, ${election}`
    : `${wait} to notice, ${election}`;
}

/** Whether some of the time since `lookingMs` went by waiting for another server or for a repair. */
const hasWaited = (steps: readonly ReplayStep[], lookingMs: number): boolean =>
  steps.some(
    ({ kind, atMs }) =>
      atMs > lookingMs && (kind === 'noQuorum' || kind === 'fault' || kind === 'load'),
  );

function replayJoin(recording: Recording, sid: number, nearMs: number): Replay | null {
  const { entries, outages } = recording;
  const span = nearest(
    listElections(entries.filter(({ why }) => why !== null)).joins.filter(
      (each) => each.sid === sid,
    ),
    nearMs,
  );
  const first = entries.find(({ atMs }) => atMs === span?.fromMs);
  const last = select(entries, 'upToDate', sid).find(({ atMs }) => atMs === span?.untilMs);
  if (first === undefined || last === undefined) return null;
  const leader = Number(last.record.event.leader);
  // An election among the others has a replay of its own, so this one starts after it.
  const electedMs =
    select(entries, 'established').findLast(({ atMs }) => atMs < last.atMs)?.atMs ?? -Infinity;
  const causeMs = findCause(entries, outages, first).atMs;
  const excerpt = cutExcerpt(
    recording,
    causeMs > electedMs ? causeMs : first.atMs,
    last.atMs,
    last.atMs,
    [sid, leader],
  );
  const own = excerpt.entries.filter((entry) => sidOf(entry) === sid);
  const sync = select(excerpt.entries, 'syncChosen').findLast(
    ({ record }) => Number(record.event.learner) === sid,
  );
  const faults = findFaultKeys(excerpt);
  const steps = buildSteps(excerpt, [
    ...faults,
    ...findLossKeys(own),
    ...findFirstVoteKeys(excerpt, own),
    ...findLoadKeys(excerpt, own),
    ...findConnectionKeys(excerpt, own),
    ...findNoQuorumKeys(excerpt, own, findChanges(excerpt, faults)),
    ...findLeaderFoundKeys(excerpt, own),
    ...select(own, 'sent')
      .filter(({ record }) => record.event.packetType === PacketType.ACKEPOCH)
      .map(reportKey),
    ...(sync === undefined ? [] : [syncKey(excerpt, sync)]),
    joinedKey(excerpt, last),
  ]);
  return {
    title: `How server ${sid} caught up`,
    summary: hasWaited(steps, first.atMs)
      ? `Server ${sid} was without a leader for ${durationText(last.atMs - first.atMs)}`
      : `Server ${sid} joined in ${durationText(last.atMs - first.atMs)}`,
    voters: excerpt.membership.allVoters,
    steps: withWaitStep(keepSyncedInView(steps), excerpt, first),
    caveats: describeMissing(sync === undefined ? [leader] : []),
  };
}

/** The last step of a join shows what became of the transactions that were sent or dropped. */
function keepSyncedInView(steps: readonly ReplayStep[]): readonly ReplayStep[] {
  const synced = steps.findLast(({ kind }) => kind === 'sync')?.evidence;
  return steps.map((step) =>
    step.kind === 'joined' && step.evidence.kind === 'logs' && synced?.kind === 'logs'
      ? { ...step, evidence: { ...step.evidence, zxids: synced.zxids } }
      : step,
  );
}

function replayWrite(recording: Recording, zxid: Zxid, byMs: number): Replay | null {
  const { timeline, entries, outages } = recording;
  const proposed = findProposal(entries, zxid, byMs);
  if (proposed === undefined) return null;
  const leader = sidOf(proposed);
  const own = findWriteEvents(entries, proposed);
  const [commit] = select(own, 'committed', leader);
  const write = timeline
    .writesAt(entries.at(-1)?.atMs ?? byMs)
    .writeAt(zxid, proposed.record.timeMs);
  const { label, fate } = write;
  const isCommitted = 'isInherited' in fate && !fate.isInherited;
  const leaderEnd = entries.find(
    (entry) =>
      !isCommitted &&
      entry.atMs > proposed.atMs &&
      (outages.get(entry)?.sid === leader || select([entry], 'state', leader).length > 0),
  );
  const [start = proposed] = own;
  // The replay ends with the next epoch, which can start before the old leader steps down.
  const decidedMs = findNextEpoch(entries, zxid)?.atMs ?? Infinity;
  const endMs = Math.min(leaderEnd?.atMs ?? -Infinity, decidedMs);
  const untilMs = Math.max((own.at(-1) ?? proposed).atMs, endMs);

  // The leader reports the new configuration apart from its proposal.
  const joint = select(entries, 'membership').find(
    ({ record }) => record.event.next?.version === zxid,
  );
  const votersMs = joint?.atMs ?? proposed.atMs;
  const excerpt = cutExcerpt(recording, start.atMs, untilMs, votersMs, [leader, sidOf(start)]);
  const words = chooseWriteWords(label, zxid, excerpt.membership);
  const ownSteps = buildSteps(excerpt, [
    ...findFaultKeys(excerpt),
    ...findLossKeys(leaderEnd === undefined || leaderEnd.atMs > decidedMs ? [] : [leaderEnd]),
    ...findWriteKeys(excerpt, own, leader, zxid, words),
  ]);
  const steps = withClient(ownSteps, entries, own, proposed, words);
  const last = steps.at(-1);
  const ending = last === undefined ? null : buildFateStep(excerpt, entries, last, write);
  const acked = steps.flatMap(({ kind, sids }) => (kind === 'ack' ? sids : []));
  const unreported = commit?.record.event.supporters
    .map(Number)
    .filter((sid) => !acked.includes(sid));
  return {
    title: `The path of “${label === null ? zxidText(zxid) : formatTxnLabel(label)}”`,
    summary: summarizeWrite(write, commit === undefined ? null : commit.atMs - start.atMs),
    voters: excerpt.membership.allVoters,
    steps: ending === null ? steps : [...steps, ending],
    caveats:
      fate.kind === 'open'
        ? [
            `No commit by server ${leader} is recorded. A later leader commits the write only if it is in that leader’s log.`,
          ]
        : describeMissing(unreported ?? (ending === null ? [leader] : [])),
  };
}

const describeMissing = (sids: readonly number[]): readonly string[] =>
  sids.length === 0
    ? []
    : [`Some events of ${serverList(sids)} were not recorded here, so steps are missing.`];

function shorten(all: readonly ReplayStep[]): readonly ReplayStep[] {
  let steps = all;
  // Servers that start one by one repeat these steps, which would crowd out those that occur only once.
  for (const repeated of ['noQuorum', 'load']) {
    if (steps.length <= MAX_STEP_COUNT) break;
    const kept = [steps.find(({ kind }) => kind === repeated), steps.at(-1)];
    steps = steps.filter((step) => step.kind !== repeated || kept.includes(step));
  }
  const count = steps.length - MAX_STEP_COUNT + 1;
  const last = steps[OPENING_STEP_COUNT + count - 1];
  if (count <= 1 || last === undefined) return steps;
  return steps.toSpliced(OPENING_STEP_COUNT, count, {
    ...last,
    kind: 'gap',
    title: `${count} steps are left out`,
    detail: 'This is the state after them.',
    sids: [],
    method: undefined,
    dials: [],
    messages: [],
    evidence: note('To see everything', 'Close the replay and step through the timeline.'),
  });
}

function notRecorded(timeline: Timeline, outages: Outages, subject: ReplaySubject): Replay {
  const isWrite = subject.kind === 'write';
  const atMs = Math.min(isWrite ? subject.atMs : subject.fromMs, timeline.span?.toMs ?? 0);
  const voters = timeline.pictureAt(atMs).membership.allVoters;
  const state = new ReplayState(timeline, outages, atMs);
  const step: ReplayStep = {
    kind: 'gap',
    title: isWrite
      ? `The messages of ${zxidText(subject.zxid)} were not recorded`
      : 'These events were not recorded',
    detail: 'There are no steps to show.',
    evidence: note(
      'What is recorded',
      `A new tab inherits the messages of the last ${REPLAYABLE_TXN_COUNT} transactions from an older voter’s tab. Under load, tabs record only a sample and drop their oldest events.`,
    ),
    atMs,
    sids: [],
    servers: voters.map((sid) => state.server(sid)),
    messages: [],
    cutLinks: [],
    connections: new Map(),
    logs: state.logs,
  };
  return {
    title: 'Nothing to replay',
    summary: 'Events are missing',
    voters,
    steps: [step],
    caveats: [],
  };
}
