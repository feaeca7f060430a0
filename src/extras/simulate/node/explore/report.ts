/** The result of a search, as `--json` prints it, and its text. Pure. */

import { formatCount } from '../../../../core/base/formatCount.ts';
import { formatNumber } from '../../formatValue.ts';
import { filmCommand } from '../../../../platform/node/filmCommand.ts';
import type { RunResult } from './run.ts';
import type { ExploreFaultKind } from './targets.ts';

const SHOWN_OUTPUT_COUNT = 20;
const SHOWN_REPLAY_COUNT = 5;

export interface Failure {
  readonly exit: RunResult['exit'];
  readonly message: string;
  readonly run: number;
  /** How many of the `reruns` had the same `exit`. */
  readonly repeated: number;
  readonly reruns: number;
  readonly account: readonly string[];
  readonly output: readonly string[];
  readonly replay: string;
  /** The replay values of the other faults that caused this failure. */
  readonly sameFailure: string[];
  readonly film: string | null;
  readonly filmError?: string;
}

export interface Report {
  readonly outcome: 'passed' | 'failed' | 'error' | 'interrupted';
  readonly error: string | null;
  /** The number of runs, not counting the reruns of failures. */
  runs: number;
  /** The number of requests in the first run. */
  requests: number;
  /**
   * A fault is `missed` if it could not be injected, because the command did not send the targeted
   * request in that run.
   */
  readonly faults: {
    possible: number;
    injected: number;
    missed: number;
    byKind: Partial<Record<ExploreFaultKind, number>>;
    /** The kinds that `--faults` left out of a search. */
    kindsOff: readonly ExploreFaultKind[];
  };
  readonly failures: Failure[];
  /** Total times of all runs, including reruns. The overhead is the time spent before and after the command. */
  readonly time: { executions: number; commandMs: number; overheadMs: number };
}

export const emptyReport = (): Report => ({
  outcome: 'error',
  error: null,
  runs: 0,
  requests: 0,
  faults: { possible: 0, injected: 0, missed: 0, byKind: {}, kindsOff: [] },
  failures: [],
  time: { executions: 0, commandMs: 0, overheadMs: 0 },
});

export const lastOutput = ({ output }: RunResult): readonly string[] =>
  output.slice(-SHOWN_OUTPUT_COUNT);

const outputLines = (output: readonly string[]): string[] =>
  output.length === 0 ? [] : ['', 'Last output:', ...output.map((line) => `  ${line}`)];

const RAISE_TIMEOUT = 'If the command only needs more time, raise --timeout.';

export function formatFailure(failure: Failure): string {
  const { exit, run, repeated, reruns, account, output, replay, film, filmError } = failure;
  return [
    `Run ${run} failed, and the failure repeated in ${repeated} of ${reruns} reruns.`,
    ...(repeated === 0 ? ['It depends on timing, and the fault may not be its cause.'] : []),
    '',
    ...account.map((text, index) => `${String(index + 1).padStart(3)}. ${text}`),
    ...outputLines(output),
    '',
    ...(exit === 'timeout' ? [RAISE_TIMEOUT] : []),
    `To repeat this run, add --replay "${replay}"`,
    film === null
      ? `The recording could not be saved: ${filmError}`
      : `To watch it: ${filmCommand(film)}`,
    '',
  ].join('\n');
}

export function formatSummary({ outcome, runs, faults, failures }: Report): string {
  const { possible, injected, missed, byKind, kindsOff } = faults;
  const found =
    failures.length === 0 ? 'No failure' : formatCount(failures.length, 'distinct failure');
  const kinds = Object.entries(byKind).map(([kind, count]) => `${formatNumber(count)} ${kind}`);
  const lines = [
    ...failures.flatMap(groupLines),
    `${found} in ${formatCount(runs, 'run')}. Injected ${formatNumber(injected)} of ${formatCount(possible, 'possible fault')}${injected === 0 ? '' : `: ${kinds.join(', ')}`}.`,
  ];
  if (missed > 0)
    lines.push(
      `Missed ${formatCount(missed, 'fault')}, because the command's requests vary from run to run.`,
    );
  if (outcome === 'interrupted') lines.push('The search was interrupted.');
  else if (injected + missed < possible) lines.push(`To try them all, add --runs ${possible + 1}`);
  if (failures.length === 0 && kindsOff.length > 0) {
    lines.push(`Not tried: ${kindsOff.join(', ')}. To try every kind, add --faults all`);
  }
  return lines.join('\n');
}

function groupLines({ run, sameFailure }: Failure): string[] {
  if (sameFailure.length === 0) return [];
  return [
    `${formatCount(sameFailure.length, 'other fault')} caused the same failure as run ${run}:`,
    ...sameFailure.slice(0, SHOWN_REPLAY_COUNT).map((replay) => `  --replay "${replay}"`),
    ...(sameFailure.length > SHOWN_REPLAY_COUNT ? ['  (--json lists them all)'] : []),
    '',
  ];
}

/**
 * Explains why the search cannot continue after a run without faults: the run failed, or made no request that a fault
 * could hit.
 */
export function describeUnusableRun(result: RunResult, isFirst: boolean): string {
  const { exit, message, waits } = result;
  return [
    isFirst
      ? describeFirstRun(result)
      : 'The command passed at first, but now fails without any fault. It is flaky, or its runs share files or ports.',
    ...(exit === 0 ? [] : [message, ...waits]),
    ...(exit === 'timeout' ? [RAISE_TIMEOUT] : []),
    ...outputLines(lastOutput(result)),
  ].join('\n');
}

function describeFirstRun({ exit, log }: RunResult): string {
  const advice =
    'It must take its address from ZOOKEEPER_HOSTS or a {hosts} argument. If the address is hard-coded, use --port.';
  if (log.sessions.size === 0) {
    return exit === 0
      ? `The command never connected. ${advice}`
      : `The command fails without any fault, and never connected. ${advice}`;
  }
  if (exit !== 0) return 'The command fails without any fault. Make it pass first.';
  return log.trace.opened.length === 0
    ? 'The command connected only to ZOOKEEPER_ADMIN_HOSTS, which gets no faults. The code under test must use ZOOKEEPER_HOSTS.'
    : 'The command connected, but made no request that a fault could hit.';
}
