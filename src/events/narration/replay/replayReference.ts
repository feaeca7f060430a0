/**
 * Names a replay and one of its steps for another tab, whose clock and events differ. A reference has no znode's path or
 * value. Pure.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import { listElections } from '../../model/elections/elections.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import type { Timeline } from '../../model/timeline/timeline.ts';
import { buildReplay } from './buildReplay.ts';
import type { Replay, ReplayReference, ReplaySubject } from './replay.ts';

type StepName = ReplayReference['steps'][number];

/** Builds a reference to the step at `index`. Returns null if the replay's events were not recorded. */
export function referToReplay(
  kind: ReplaySubject['kind'],
  { identity: [record], steps }: Replay,
  index: number,
): ReplayReference | null {
  if (record === undefined) return null;
  return {
    kind,
    event: { sid: Number(record.sid), sequence: record.sequence, timeMs: record.timeMs },
    steps: steps.slice(0, index + 1).map((step) => ({ kind: step.kind, sids: step.sids })),
  };
}

/**
 * Builds the replay that a reference points to. Returns null if this timeline lacks that election, join or write. The
 * match is by event, because epochs and zxids can be used twice.
 */
export function buildReferencedReplay(
  timeline: Timeline,
  { kind, event }: ReplayReference,
): { readonly subject: ReplaySubject; readonly replay: Replay } | null {
  // Allow a difference of 1 ms, because the time in a reference was rounded for sending.
  const isReferenced = ({ sid, sequence, timeMs }: ProbeRecord): boolean =>
    sequence === event.sequence && Number(sid) === event.sid && Math.abs(timeMs - event.timeMs) < 1;
  const entry = timeline.entries.findLast(({ record }) => isReferenced(record));
  const subject = entry && findSubject(timeline, kind, entry);
  if (subject === undefined) return null;
  const replay = buildReplay(timeline, subject);
  // `buildReplay` picks the election or join nearest to the subject's time, which may not be the referenced one.
  return replay.identity.some(isReferenced) ? { subject, replay } : null;
}

function findSubject(
  timeline: Timeline,
  kind: ReplaySubject['kind'],
  { atMs, record: { event } }: Entry,
): ReplaySubject | undefined {
  if (kind === 'write')
    return event.type === 'proposed' ? { kind, zxid: event.zxid, atMs } : undefined;
  const { elections, joins } = listElections(timeline.explained);
  if (kind === 'join') {
    const join = joins.find(({ untilMs }) => untilMs === atMs);
    return join && { kind, sid: join.sid, fromMs: join.fromMs };
  }
  const election = elections.find(({ untilMs }) => atMs <= (untilMs ?? Infinity));
  return election && { kind, fromMs: election.fromMs };
}

const isAlike = (one: StepName, other: StepName): boolean =>
  one.kind === other.kind &&
  (one.sids.length + other.sids.length === 0 || one.sids.some((sid) => other.sids.includes(sid)));

/**
 * Finds the referenced step. If the replay lacks that step, `index` is the nearest earlier step that the replay has.
 */
export function findReferencedStep(
  { steps }: Replay,
  reference: ReplayReference,
): { readonly index: number; readonly isExact: boolean } {
  for (const [at, wanted] of [...reference.steps.entries()].reverse()) {
    const earlierCount = reference.steps
      .slice(0, at)
      .filter((step) => isAlike(step, wanted)).length;
    const index = [...steps.keys()].filter((each) => steps[each] && isAlike(steps[each], wanted))[
      earlierCount
    ];
    if (index !== undefined) return { index, isExact: at === reference.steps.length - 1 };
  }
  return { index: 0, isExact: false };
}
