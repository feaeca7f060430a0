/** The questions of "What if?", and sentences for their results. Pure. */

import { majorityOf } from '../../../../../events/recording/index.ts';
import { counted } from '../../../../../events/narration/index.ts';
import { parseRecordedCommand } from '../../../../../faults/command.ts';
import type { DurabilityCurves } from '../../../durabilityCurves.ts';
import type { Continuation, ContinuationFault } from '../../../continuations.ts';
import type { RunOutcome } from '../../../outcome.ts';
import { capitalize } from '../../../rules/clientViolation.ts';
import type { Pace } from '../../../../../inspect/runs/run.ts';

/**
 * ZooKeeper's `finalizeWait`, the time for which a server waits for a better vote. No election of Apache ZooKeeper is
 * shorter.
 */
const FINALIZE_WAIT_MS = 200;
const MAX_VALUE_LENGTH = 24;
const UNAVAILABLE = 'Unavailable until a quorum is back.';

export function questionText(fault: ContinuationFault, voterCount: number): string {
  if (fault === 'nothing') return 'What if nothing else fails?';
  if (fault === 'leaderCrashes') return 'What if the leader crashes now?';
  const restartCount = majorityOf(voterCount);
  return restartCount === voterCount
    ? 'What if the power fails now?'
    : `What if the power fails now and only ${restartCount} servers restart?`;
}

export interface Tally {
  readonly label: string;
  readonly count: number;
}

/** How often each server ends up as the leader, most frequent first. */
function countLeaders(
  continuations: readonly Continuation[],
): readonly (readonly [number | null, number])[] {
  const counts = new Map<number | null, number>();
  for (const { leader } of continuations) counts.set(leader, (counts.get(leader) ?? 0) + 1);
  return [...counts].sort(([, a], [, b]) => b - a);
}

/** Whether the leader refuses the last write in some continuations, and the write survives in none. */
const isRefused = (continuations: readonly Continuation[]): boolean =>
  continuations.some(({ hasWrite }) => hasWrite === 'refused') &&
  !continuations.some(({ hasWrite }) => hasWrite === true);

/**
 * Counts the continuations in which the last write survives. Null if the run has no write, or the write is refused.
 */
const countSurvivals = (continuations: readonly Continuation[]): number | null =>
  continuations.some(({ hasWrite }) => hasWrite !== null) && !isRefused(continuations)
    ? continuations.filter(({ hasWrite }) => hasWrite === true).length
    : null;

export function tallyContinuations(continuations: readonly Continuation[]): readonly Tally[] {
  const survivalCount = countSurvivals(continuations);
  const leaders = countLeaders(continuations).map(([leader, count]) => ({
    label: leader === null ? 'No leader' : `Server ${leader} leads`,
    count,
  }));
  if (survivalCount === null) return leaders;
  return [...leaders, { label: 'The last write survives', count: survivalCount }];
}

/** Results arrive one by one, so there may be only one. */
function describeShare(count: number, totalCount: number): string {
  if (count < totalCount) return `${count} of ${counted(totalCount, 'run')}`;
  return totalCount === 1 ? 'the only run so far' : `all ${totalCount} runs`;
}

/** The most likely leader and the fate of the last write, for the headline. */
export function describeContinuations(continuations: readonly Continuation[]): string {
  const share = (count: number): string => describeShare(count, continuations.length);
  const [leader = null, leaderCount = 0] = countLeaders(continuations)[0] ?? [];
  const leads =
    leader === null
      ? `There is no leader in ${share(leaderCount)}, so nobody can write.`
      : `Server ${leader} leads in ${share(leaderCount)}.`;
  const survivalCount = countSurvivals(continuations);
  if (isRefused(continuations))
    return `${leads} The leader refuses the last write, so it changes nothing.`;
  if (survivalCount === null) return leads;
  if (survivalCount === 0) return `${leads} None of the runs has the last write.`;
  if (leader === null) {
    return `${leads} The last write survives in ${share(survivalCount)}: it is on disk when the servers return.`;
  }
  return `${leads} The last write survives in ${share(survivalCount)}.`;
}

/**
 * Describes the range of the outages. Continuations that end without a leader are mentioned separately, because their
 * outage has no known length.
 */
export function describeOutages(continuations: readonly Continuation[]): string {
  const recovered = continuations.filter(({ leader }) => leader !== null);
  if (recovered.length === 0) return UNAVAILABLE;
  const outage = describeOutage(recovered.map(({ outageMs }) => outageMs));
  if (recovered.length === continuations.length) return outage;
  return `${outage} The runs without a leader stay unavailable.`;
}

function describeOutage(outagesMs: readonly number[]): string {
  const [minMs, maxMs] = [Math.min(...outagesMs), Math.max(...outagesMs)];
  if (maxMs === 0) return 'No outage.';
  const inSeconds = maxMs >= 1_000;
  const format = (timeMs: number): string =>
    inSeconds ? (timeMs / 1_000).toFixed(1) : timeMs.toFixed(maxMs < 100 ? 1 : 0);
  const [min, max] = [format(minMs), format(maxMs)];
  return `Outage: ${min === max ? max : `${min} to ${max}`} ${inSeconds ? 's' : 'ms'}.`;
}

/**
 * Explains why an outage can be shorter than any election of Apache ZooKeeper. Returns an empty string if no result
 * is that short.
 */
export function explainShortOutages(
  results: readonly Pick<Continuation, 'leader' | 'outageMs'>[],
  pace: Pace,
): string {
  const isShort = results.some(
    ({ leader, outageMs }) => leader !== null && outageMs > 0 && outageMs < FINALIZE_WAIT_MS,
  );
  return isShort && pace === 'quick'
    ? `Once every reachable voter agrees, no better vote can arrive, so the lab skips ZooKeeper’s ${FINALIZE_WAIT_MS} ms wait for one. “Realistic timing” keeps the wait.`
    : '';
}

/** How a branch ends: `Server 2 leads. /hello is 42. Outage: 0.4 s.` */
export function describeOutcome({ leader, node, outageMs }: RunOutcome): string {
  if (leader === null) return `No leader. ${UNAVAILABLE}`;
  const leads = `Server ${leader} leads.`;
  return [leads, ...(node === null ? [] : [describeZnode(node)]), describeOutage([outageMs])].join(
    ' ',
  );
}

function describeZnode({ path, text }: NonNullable<RunOutcome['node']>): string {
  if (text === null) return `${path} does not exist.`;
  if (text === '') return `${path} is empty.`;
  const isLong = text.length > MAX_VALUE_LENGTH;
  return `${path} is ${isLong ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : `${text}.`}`;
}

/** A write command as the client's request: `Alice: create /hello 42`. */
export function describeWrite(line: string): string {
  const command = parseRecordedCommand(line);
  if (command?.verb !== 'create' && command?.verb !== 'set' && command?.verb !== 'delete')
    return line;
  const request = `${capitalize(command.client)}: ${command.verb} ${command.path}`;
  return 'data' in command ? `${request} ${command.data}` : request;
}

export function describeCurves(curves: DurabilityCurves): string {
  const { continuationCount, durableAfterMs, earlyReplyCount } = curves;
  if (curves.isRefused) return 'The leader refuses this write, so there is nothing to lose.';
  if (curves.isLostLater) return 'A later fault of this run loses the write, so it is never safe.';
  const unsafeCount = continuationCount - (curves.points.at(-1)?.safeCount ?? 0);
  const durability =
    durableAfterMs === null
      ? `In ${describeShare(unsafeCount, continuationCount)}, the write never becomes safe from a power failure.`
      : `After ${durableAfterMs.toFixed(2)} ms, the write survives a power failure in ${describeShare(continuationCount, continuationCount)}.`;
  const replies =
    earlyReplyCount === 0
      ? 'No run acknowledges it before it is safe.'
      : `In ${counted(earlyReplyCount, 'run')}, it is acknowledged while it can still be lost.`;
  return `${durability} ${replies}`;
}
