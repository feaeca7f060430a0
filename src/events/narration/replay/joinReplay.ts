/** The replay of a server that finds the leader and catches up. Pure. */

import { PacketType } from '../../../core/wire/quorumPackets.ts';
import { listElections } from '../../model/elections/elections.ts';
import { findCause } from '../../model/elections/causes.ts';
import { findFaultKeys, findLossKeys, withWaitStep } from './faultSteps.ts';
import type { Replay, ReplayStep } from './replay.ts';
import { findLeaderFoundKeys, findNoQuorumKeys } from './resultSteps.ts';
import { findConnectionKeys, findLoadKeys } from './startSteps.ts';
import { buildSteps } from './stepBuilder.ts';
import { select, sidOf } from '../../model/timeline/select.ts';
import { durationText } from './stepText.ts';
import { joinedKey, reportKey, syncKey } from './syncSteps.ts';
import { findFirstVoteKeys } from './voteSteps.ts';
import {
  cutExcerpt,
  describeMissing,
  findChanges,
  hasWaited,
  nearest,
  type Recording,
} from './excerpt.ts';

export function replayJoin(recording: Recording, sid: number, nearMs: number): Replay | null {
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
  // An election among the other servers has its own replay, so the replay of the join starts after that election.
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
    identity: [last.record],
    steps: withWaitStep(keepSyncedInView(steps), excerpt, first),
    caveats: describeMissing(sync === undefined ? [leader] : []),
  };
}

/**
 * Makes the last step of a join show the same transactions as its sync step, so that the user sees
 * what became of them.
 */
function keepSyncedInView(steps: readonly ReplayStep[]): readonly ReplayStep[] {
  const synced = steps.findLast(({ kind }) => kind === 'sync')?.evidence;
  return steps.map((step) =>
    step.kind === 'joined' && step.evidence.kind === 'logs' && synced?.kind === 'logs'
      ? { ...step, evidence: { ...step.evidence, zxids: synced.zxids } }
      : step,
  );
}
