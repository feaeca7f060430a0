/** The replay of an election, from its cause until a leader serves. Pure. */

import type { VoteView } from '../../../core/ports/probe.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import { listElections, startsLooking } from '../../model/elections/elections.ts';
import { findCause, MIN_WAIT_MS } from '../../model/elections/causes.ts';
import { findMissedWrite } from '../../model/elections/missedWrite.ts';
import { mergeEarlyOutages, missedWriteKey } from './openingSteps.ts';
import { findFaultKeys, findLossKeys, stepsDown, withWaitStep } from './faultSteps.ts';
import type { Replay, ReplayStep } from './replay.ts';
import { findNoQuorumKeys, findWinKeys } from './resultSteps.ts';
import { findConnectionKeys, findLoadKeys } from './startSteps.ts';
import { buildSteps } from './stepBuilder.ts';
import { select, sidOf } from '../../model/timeline/select.ts';
import { durationText } from './stepText.ts';
import { epochKey, joinedKey, servingKey, syncKey } from './syncSteps.ts';
import { findFirstVoteKeys, findRoundKeys, findSwitchKeys } from './voteSteps.ts';
import {
  between,
  cutExcerpt,
  describeMissing,
  findChanges,
  hasWaited,
  nearest,
  type Recording,
} from './excerpt.ts';

export function replayElection(recording: Recording, nearMs: number): Replay | null {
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
  // The followers catch up after the leader is established. Include their events, up to the next fault.
  const after = between(entries, endMs, span.synced.at(-1)?.atMs ?? endMs);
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

  // Set the steps before the cause aside, because durations are measured from the cause.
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
  // If no fault marks the election's start, that start is known only if every voter's events were
  // recorded. A voter with missing events may have been LOOKING for much longer, or may have served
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
    identity: [established ?? [], first].flat().map(({ record }) => record),
    steps: [...opening, ...withWaitStep(steps, excerpt, first)],
    caveats: describeMissing(
      isLeaderReported && !(hasGap && fault !== first)
        ? unreported
        : [...unreported, leader ?? []].flat(),
    ),
  };
}

/**
 * Whether the recording may be missing a leader. That is the case if the winner has been in an
 * epoch that no event before `first` mentions. That epoch's leader may have served in the meantime.
 */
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
