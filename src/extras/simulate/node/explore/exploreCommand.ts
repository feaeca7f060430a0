/** `tabkeeper explore`: runs the search, and prints its progress to standard error and its report to standard output. */

import { constants } from 'node:os';
import { errorMessage } from '../../../../core/base/errors.ts';
import { describeParseArgsError } from '../../../../cli/commandLine.ts';
import { sanitizeForTerminal } from '../../../diagnose/node/diagnoseReport.ts';
import { ownArguments, readOptions } from './options.ts';
import { emptyReport, type Failure, formatFailure, formatSummary, type Report } from './report.ts';
import { search } from './search.ts';

const EXIT_STATUS = { passed: 0, failed: 1, error: 2 } as const;
/** Shells report a signal as this plus its number. */
const SIGNAL_STATUS_BASE = 128;
const CLEAR_LINE = '\r\u001B[K';
const DEFAULT_COLUMN_COUNT = 80;

export async function runExplore(args: readonly string[]): Promise<void> {
  const isJson = ownArguments(args).includes('--json');
  const interrupt = new AbortController();
  // The command has its own process group, so the terminal's signals do not reach it.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const) {
    process.on(signal, () => {
      process.exitCode ??= SIGNAL_STATUS_BASE + constants.signals[signal];
      interrupt.abort();
    });
  }
  const found = (failure: Failure): void => {
    clearProgress();
    if (!isJson) console.log(sanitize(formatFailure(failure)));
  };
  let report: Report;
  try {
    const options = readOptions(args, process.env);
    for (const warning of options.warnings) console.error(warning);
    report = await search(options, { progress: showProgress, found }, interrupt.signal);
  } catch (error) {
    report = { ...emptyReport(), error: describeParseArgsError(error) ?? errorMessage(error) };
  }
  clearProgress();
  if (report.error !== null) console.error(sanitize(report.error));
  if (isJson) console.log(JSON.stringify(report, null, 2));
  else if (report.error === null) console.log(sanitize(formatSummary(report)));
  if (report.outcome !== 'interrupted') process.exitCode = EXIT_STATUS[report.outcome];
}

const sanitize = (text: string): string => text.split('\n').map(sanitizeForTerminal).join('\n');

function showProgress(text: string): void {
  const { isTTY, columns } = process.stderr;
  const line = sanitize(text);
  process.stderr.write(
    isTTY ? CLEAR_LINE + line.slice(0, (columns || DEFAULT_COLUMN_COUNT) - 1) : `${line}\n`,
  );
}

function clearProgress(): void {
  if (process.stderr.isTTY) process.stderr.write(CLEAR_LINE);
}
