/** Reports a chaos run: a summary for the terminal, and full details if it found a problem. */

import type { TestInfo } from '@playwright/test';
import type { History } from './history.ts';
import type { FaultInjector } from './strikes.ts';
import { lengthMs, longestOf, type Note, type Span, type TabMonitor } from './tabMonitor.ts';
import type { VoterChanges } from './voterChanges.ts';

const AROUND_FAULT_MS = 4_000;

export interface ChaosRun {
  readonly seed: number;
  readonly history: History;
  readonly strikes: FaultInjector;
  readonly voterChanges: VoterChanges;
  readonly witness: TabMonitor;
  readonly schedule: readonly string[];
}

/**
 * When clients were writing, how long recovery took after the last fault, and an empty page's
 * sorted response times.
 */
export interface Timing {
  readonly answersMs: readonly number[];
  readonly writing: Span;
  readonly quorumMs: number;
  readonly allMs: number;
}

export function summary(run: ChaosRun, timing: Timing): string {
  const { history, strikes, voterChanges, witness } = run;
  const { writing, quorumMs, allMs, answersMs } = timing;
  const { acknowledged, reads, refused, unheard, deposedReads, unjudged } = history.counts;
  const faults = [...strikes.counts].map(([kind, count]) => `${kind} ${count}`).join(', ');
  const faultCount = [...strikes.counts.values()].reduce((sum, count) => sum + count, 0);
  const pauses = history.pauses(writing);
  const longest = longestOf(pauses);
  const unforced = longestOf(pauses.map((pause) => witness.longestHealthy(pause)));
  return [
    `${(lengthMs(writing) / 60_000).toFixed(1)} minutes. ${faultCount} of ${run.schedule.length} scheduled faults: ${faults}.`,
    `Changes of the voters: ${voterChanges.committedCount} of ${voterChanges.notes.length} committed.`,
    `Clients: ${acknowledged} writes acknowledged, ${reads} reads, ${refused} refused, ${unheard} unanswered; ${deposedReads} reads from a deposed leader excluded, ${unjudged} nodes with too many unanswered requests to check.`,
    `A majority of the voters had fault-free tabs for ${(100 * witness.healthyShare(writing)).toFixed(0)} % of the time.`,
    `Longest time without an acknowledged write: ${describeSpan(longest)}; with such a majority throughout: ${describeSpan(unforced)}.`,
    `After the last fault: a quorum in ${seconds(quorumMs)}, all servers in ${seconds(allMs)}.`,
    `Response time of an empty page: median ${percentile(answersMs, 0.5)} ms, 90th percentile ${percentile(answersMs, 0.9)} ms, maximum ${percentile(answersMs, 1)} ms.`,
  ].join('\n  ');
}

/** All faults and tab status changes, in chronological order. */
export const timeline = ({ strikes, voterChanges, witness }: ChaosRun): string =>
  inOrder(strikes.notes, voterChanges.notes, witness.notes).join('\n');

export async function report(
  testInfo: TestInfo,
  { seed, history, strikes, voterChanges, schedule }: ChaosRun,
  problems: readonly string[],
): Promise<void> {
  const paths = new Set(problems.flatMap((text) => text.match(/\/chaos\/\S+/g) ?? []));
  const { lastMs } = history;
  const around = history.describe(
    ({ path, atMs }) => paths.has(path) || atMs > lastMs - AROUND_FAULT_MS,
  );
  console.log([`seed ${seed}: ${problems.length} problems`, ...problems.slice(0, 20)].join('\n  '));
  console.log(['faults', ...inOrder(strikes.notes, voterChanges.notes)].join('\n  '));
  console.log(['client replies', ...around.slice(-200)].join('\n  '));
  const attach = (name: string, lines: readonly string[]): Promise<void> =>
    testInfo.attach(name, { body: lines.join('\n'), contentType: 'text/plain' });
  await attach('problems', problems);
  await attach('schedule', schedule);
  await attach(
    'history',
    history.describe(() => true),
  );
}

/** The percentile of sorted values for that share. */
const percentile = (ascending: readonly number[], share: number): string =>
  (ascending[Math.ceil(share * ascending.length) - 1] ?? 0).toFixed(0);

const seconds = (durationMs: number): string => `${(durationMs / 1000).toFixed(1)} s`;

const describeSpan = (span: Span): string =>
  `${seconds(lengthMs(span))} (at ${seconds(span.fromMs)})`;

function inOrder(...notes: readonly (readonly Note[])[]): readonly string[] {
  return notes
    .flat()
    .sort((left, right) => left.atMs - right.atMs)
    .map(({ atMs, text }) => `${seconds(atMs)}: ${text}`);
}
