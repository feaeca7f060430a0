/** The text of a summary, and of a failure as a test runner shows it. Pure. */

import { formatCount } from '../../core/base/formatCount.ts';
import { formatNumber } from './formatValue.ts';
import type { Failure, SourceLine, Summary } from './results.ts';

const SHOWN_OUTPUT_COUNT = 5;

export function formatSummary(
  { runs, singleFaults, faults }: Omit<Summary, 'text'>,
  hasFailed: boolean,
  isReplay: boolean,
): string {
  if (hasFailed) return `Failed in run ${formatNumber(runs)}.`;
  if (isReplay) return 'No failure in 1 run: the replayed schedule.';
  const { tried, total } = singleFaults;
  const faultCount = Object.values(faults).reduce((sum, count) => sum + count, 0);
  const head = `No failure in ${formatCount(runs, 'run')}`;
  if (faultCount === 0) return `${head}. No fault was injected.`;
  return `${head}: 1 without faults, ${formatNumber(tried)} of the ${formatNumber(total)} possible single faults, and ${formatCount(runs - 1 - tried, 'random schedule')}.`;
}

/** `formatSource` shortens a file's name for display. */
export function formatFailure(
  failure: Failure,
  formatSource: (source: SourceLine) => string,
): string {
  const { message, run, schedule, account, replay, recording } = failure;
  const { length } = schedule.faults;
  const steps = account.map(
    ({ number, text, source }) =>
      `${String(number).padStart(3)}. ${text}${source === null ? '' : ` (${formatSource(source)})`}`,
  );
  const output = recording.output
    .slice(-SHOWN_OUTPUT_COUNT)
    .map(({ client, text }) => `  ${client === null ? '' : `${client}: `}${text}`);
  return [
    message,
    length === 0
      ? `Found in run ${formatNumber(run)}, without any fault.`
      : `Found in run ${formatNumber(run)}, with ${formatCount(length, 'fault')}.`,
    ...(failure.dependsOnOrder ? ['It depends on the order of a list of znodes.'] : []),
    '',
    ...steps,
    ...(output.length === 0 ? [] : ['', 'Last output:', ...output]),
    '',
    `To repeat this run, add the option { replay: '${replay}' }`,
  ].join('\n');
}
