/** The replay of a write, from its client to its fate. Pure. */

import type { Zxid } from '../../../core/wire/ids.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import { formatTxnLabel } from '../words/writeText.ts';
import { zxidText } from '../words/zxidText.ts';
import { buildFateStep, findNextEpoch, summarizeWrite } from './fateSteps.ts';
import { findFaultKeys, findLossKeys } from './faultSteps.ts';
import { withClient } from './clientSteps.ts';
import type { Replay } from './replay.ts';
import { buildSteps } from './stepBuilder.ts';
import { type EntryOf, select, sidOf } from '../../model/timeline/select.ts';
import { findWriteEvents, findWriteKeys } from './writeSteps.ts';
import { chooseWriteWords } from './writeWords.ts';
import { cutExcerpt, describeMissing, type Recording } from './excerpt.ts';

export function findProposal(
  entries: readonly Entry[],
  zxid: Zxid,
  byMs: number,
): EntryOf<'proposed'> | undefined {
  const proposals = select(entries, 'proposed').filter(({ record }) => record.event.zxid === zxid);
  // `byMs` may come from a follower's event, which can be dated before the leader's proposal. Fall
  // back to the first proposal then.
  return proposals.findLast(({ atMs }) => atMs <= byMs) ?? proposals[0];
}

export function replayWrite(recording: Recording, zxid: Zxid, byMs: number): Replay | null {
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

  // The leader reports a new configuration in a `membership` event, separately from the `proposed` event.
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
    identity: [proposed.record],
    steps: ending === null ? steps : [...steps, ending],
    caveats:
      fate.kind === 'open'
        ? [
            `No commit by server ${leader} is recorded. A later leader commits the write only if it is in that leader’s log.`,
          ]
        : describeMissing(unreported ?? (ending === null ? [leader] : [])),
  };
}
