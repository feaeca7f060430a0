/** Ends the replay of a write with the write's fate, even if a later leader decided that fate. Pure. */

import { epochOf, type Zxid } from '../../../core/wire/ids.ts';
import { type Entry, MIN_EVENT_GAP_MS } from '../../model/timeline/causalOrder.ts';
import { formatRefusal } from '../words/writeText.ts';
import type { ReplayStep } from './replay.ts';
import { ReplayState } from './replayState.ts';
import { type EntryOf, select, sidOf } from '../../model/timeline/select.ts';
import { type Excerpt, findCutLinks } from './stepBuilder.ts';
import { durationText } from './stepText.ts';
import type { StepWords } from './stepWords.ts';
import type { Write } from '../../model/writes/writes.ts';

/** Summarizes the write's fate. `tookMs` is null unless a commit by the proposing leader is recorded. */
export function summarizeWrite({ label, fate }: Write, tookMs: number | null): string {
  switch (fate.kind) {
    case 'open':
      return 'A proposed write';
    case 'refused':
      return `A write that was ${formatRefusal(label)}`;
    case 'lost':
      return fate.isRolledBack ? 'A write that was lost and rolled back' : 'A write that was lost';
    case 'committed':
      if (tookMs !== null) return `A write that was committed in ${durationText(tookMs)}`;
      return fate.isInherited ? 'A write that the next leader committed' : 'A committed write';
  }
}

/**
 * Returns the first event of an epoch after that of `zxid`. `upToDate` counts too, because a tab can have a follower's
 * events without the leader's.
 */
export const findNextEpoch = (
  entries: readonly Entry[],
  zxid: Zxid,
): EntryOf<'established' | 'upToDate'> | undefined =>
  [...select(entries, 'established'), ...select(entries, 'upToDate')]
    .filter(({ record }) => record.event.epoch > epochOf(zxid))
    .sort((one, other) => one.atMs - other.atMs)[0];

/**
 * Builds the step that follows `last`, in which the next epoch starts and decides the write's fate.
 * Returns null if `entries` have no next epoch, or if that epoch did not decide the fate.
 */
export function buildFateStep(
  { timeline, outages, sids }: Excerpt,
  entries: readonly Entry[],
  last: ReplayStep,
  write: Write,
): ReplayStep | null {
  const next = findNextEpoch(entries, write.zxid);
  if (next === undefined) return null;
  const { event } = next.record;
  const leader = event.type === 'upToDate' ? Number(event.leader) : sidOf(next);
  // The next epoch can start before the last step, because the old leader may still work on the
  // write after its successor has taken over.
  const words = describeFate(write, leader, event.epoch, next.atMs < last.atMs);
  if (words === null) return null;
  const atMs = Math.max(next.atMs, last.atMs);
  const state = new ReplayState(timeline, outages, atMs + MIN_EVENT_GAP_MS);
  return {
    ...words,
    kind: 'serving',
    method: 'Leader.lead',
    atMs,
    sids: sids.filter((sid) => sid === leader),
    evidence: { kind: 'logs', sids, zxids: [write.zxid] },
    servers: sids.map((sid) => ({ ...state.server(sid), ballots: null })),
    messages: [],
    cutLinks: findCutLinks(timeline.pictureAt(atMs), sids),
    connections: state.connections(sids),
    logs: state.logs,
  };
}

const ROLLBACK = 'A server that has it rolls it back when it rejoins.';
const INHERITANCE = 'A new leader commits its whole log, even a write whose client got no reply.';

function describeFate(
  { fate }: Write,
  leader: number,
  epoch: bigint,
  isPast: boolean,
): StepWords | null {
  if (fate.kind === 'open') return null;
  const starts = `Server ${leader} starts epoch ${epoch}`;
  const started = `Server ${leader} had already started epoch ${epoch}`;
  if (fate.kind === 'lost')
    return isPast
      ? { title: 'The write is lost', detail: `${started} without it. ${ROLLBACK}` }
      : { title: `${starts} without the write`, detail: `So the write is lost. ${ROLLBACK}` };
  if (!fate.isInherited) return null;
  const subject = fate.kind === 'refused' ? 'error' : 'write';
  return isPast
    ? { title: `The ${subject} is committed`, detail: `${started} with it. ${INHERITANCE}` }
    : { title: `${starts}, and commits the ${subject}`, detail: INHERITANCE };
}
