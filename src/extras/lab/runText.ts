/**
 * Parses the text of a run: its setup, and each command with its position. The same text gives the same events in every
 * browser. It comes from links and files, so everything is validated here.
 *
 *     tabkeeper run 1
 *     ensemble 3 seed=7
 *     @0 #0 start 1 2 3
 *     @412.5 #5123 crash 3
 *
 * A handwritten line may omit the event count `#5123`. The command then executes at its time.
 */

import { splitWords } from '../../faults/words.ts';
import { PACES, type Run, type RunSetup, type Disks } from '../../inspect/runs/run.ts';
import { parseRunLine } from './commands.ts';
import { UNRESOLVED_EVENT_COUNT, type TimedCommand } from '../../inspect/runs/timedCommand.ts';
import { DATA_RUN_FORMAT, RUN_FORMAT, RUN_HEADER } from '../../inspect/runs/formatRun.ts';
import { countServersAfter } from './membership/serverIds.ts';
import {
  MAX_COMMANDS_COUNT,
  MAX_RUN_LENGTH,
  MAX_SERVERS_COUNT,
} from '../../inspect/runs/runLimits.ts';
import { unknownClientMessage, RunTextError } from './runTextError.ts';
import { normalizeSpacing } from './spacing.ts';

/** Ten days of virtual time. */
const MAX_TIME_MS = 864_000_000;

/**
 * Parses a run. `disks` is the data from the run's zip file, if it has one.
 * @throws RunTextError with the line number and the problem
 */
export function parseRun(text: string, disks?: Disks): Run {
  checkRunLength(text);
  const lines = text.replace(/^\uFEFF/, '').split(/\r\n|\n|\r/);
  const contentLines = lines
    .map((line, index) => ({ line: normalizeSpacing(line), number: index + 1 }))
    .filter(({ line }) => line !== '' && !line.startsWith('//'));
  const [title, ensemble, ...rest] = contentLines;
  const hasData = checkTitle(title?.line ?? '') === DATA_RUN_FORMAT;
  if (hasData && disks === undefined) {
    throw new RunTextError(
      'This run starts from data that is not part of its text. Open the .zip file it was saved as.',
    );
  }
  if (ensemble === undefined) throw new RunTextError('This run ends after its first line.');
  if (rest.length > MAX_COMMANDS_COUNT) {
    throw new RunTextError(
      `This run has ${rest.length.toLocaleString('en')} commands; the limit is ${MAX_COMMANDS_COUNT.toLocaleString('en')}.`,
    );
  }
  const setup = at(ensemble.number, () => parseSetup(ensemble.line));
  const commands: TimedCommand[] = [];
  const context: LineContext = {
    serverCount: setup.participantCount + setup.observerCount,
    clients: new Set(),
    changesMembers: false,
  };
  for (const { line, number } of rest) {
    commands.push(at(number, () => parseTimedCommand(line, commands.at(-1), context)));
  }
  return {
    setup: context.changesMembers ? { ...setup, reconfig: true } : setup,
    commands,
    ...(hasData && disks !== undefined ? { disks } : {}),
  };
}

/**
 * The servers and clients that the lines parsed so far have added, and whether any of those lines changes the
 * members.
 */
interface LineContext {
  serverCount: number;
  readonly clients: Set<string>;
  changesMembers: boolean;
}

/** @throws RunTextError */
export function checkRunLength({ length }: string): void {
  if (length <= MAX_RUN_LENGTH) return;
  throw new RunTextError(
    `This run has ${length.toLocaleString('en')} characters; the limit is ${MAX_RUN_LENGTH.toLocaleString('en')}.`,
  );
}

/** Adds the line number to any RunTextError. */
function at<T>(lineNumber: number, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof RunTextError)) throw error;
    throw new RunTextError(`Line ${lineNumber}: ${error.message}`);
  }
}

/** Returns the format version. */
function checkTitle(line: string): number {
  const version = line.startsWith(`${RUN_HEADER} `) ? Number(line.slice(RUN_HEADER.length)) : NaN;
  if (version === RUN_FORMAT || version === DATA_RUN_FORMAT) return version;
  throw new RunTextError(
    version > DATA_RUN_FORMAT
      ? `This run was written by a newer Tabkeeper (format ${version}, this one reads up to ${DATA_RUN_FORMAT}). Open it there, or update this one.`
      : `This is not a lab run: its first line should be "${RUN_HEADER} ${RUN_FORMAT}".`,
  );
}

/**
 * Parses a setup line such as `ensemble 3 seed=7`.
 * @throws RunTextError
 */
export function parseSetup(line: string): RunSetup {
  const [verb, ...words] = splitWords(line) ?? [];
  if (verb !== 'ensemble') {
    throw new RunTextError(
      'expected "ensemble" and the number of voting servers, as in "ensemble 3".',
    );
  }
  const counts = words.filter((word) => !word.includes('='));
  const settings = new Map(
    words
      .filter((word) => word.includes('='))
      .map((word) => {
        const equals = word.indexOf('=');
        return [word.slice(0, equals), word.slice(equals + 1)];
      }),
  );
  for (const name of settings.keys()) {
    if (!['seed', 'pace', 'without', 'readonly', 'sasl', 'reconfig'].includes(name)) {
      throw new RunTextError(`there is no setting "${name}".`);
    }
  }
  const participantCount = count(counts[0] ?? '', 1, MAX_SERVERS_COUNT, 'voting servers');
  const observerCount = count(counts[1] ?? '0', 0, MAX_SERVERS_COUNT, 'observers');
  const pace = PACES.find((each) => each === (settings.get('pace') ?? 'quick'));
  if (pace === undefined) throw new RunTextError(`the pace must be one of ${PACES.join(', ')}.`);
  const isOn = (name: string): boolean => {
    const value = settings.get(name) ?? 'off';
    if (value === 'on' || value === 'off') return value === 'on';
    throw new RunTextError(`${name} must be on or off.`);
  };
  return {
    participantCount,
    observerCount,
    seed: count(settings.get('seed') ?? '1', 0, 0xffff_ffff, 'the seed'),
    pace,
    withoutRule: settings.get('without') ?? null,
    ...(isOn('readonly') && { readOnlyMode: true }),
    ...(isOn('sasl') && { sasl: true }),
    ...(isOn('reconfig') && { reconfig: true }),
  };
}

const TIMED_COMMAND = /^@(\d+(?:\.\d+)?(?:e-?\d+)?) (?:#(\d+) )?(.+)$/;

function parseTimedCommand(
  line: string,
  before: TimedCommand | undefined,
  context: LineContext,
): TimedCommand {
  const [, time = '', events, command = ''] = TIMED_COMMAND.exec(line) ?? [];
  if (command === '') {
    throw new RunTextError(
      'expected a time, an optional event count and a command, as in "@412.5 #5123 crash 3".',
    );
  }
  const eventCount = events === undefined ? UNRESOLVED_EVENT_COUNT : Number(events);
  const timed = { timeMs: Number(time), eventCount, command };
  if (timed.timeMs > MAX_TIME_MS || (events !== undefined && !Number.isSafeInteger(eventCount))) {
    throw new RunTextError(
      `the time or event count is too large. A run lasts at most ${MAX_TIME_MS} ms.`,
    );
  }
  if (
    before !== undefined &&
    (timed.timeMs < before.timeMs ||
      (before.eventCount !== UNRESOLVED_EVENT_COUNT && timed.eventCount < before.eventCount))
  ) {
    throw new RunTextError(
      'the time or event count is lower than on the previous line. Put the commands in order.',
    );
  }
  // Parse the command now, so that a bad line is reported before anything is played.
  const parsed = parseRunLine(command, context.serverCount);
  const { usesClient, addsClient } = parsed;
  if (usesClient !== undefined && !context.clients.has(usesClient)) {
    throw new RunTextError(unknownClientMessage(usesClient));
  }
  if (addsClient !== undefined) context.clients.add(addsClient);
  context.serverCount = countServersAfter(parsed.command, context.serverCount);
  context.changesMembers ||= 'members' in parsed.command;
  return timed;
}

function count(text: string, min: number, max: number, what: string): number {
  const value = Number(text);
  if (text !== '' && Number.isInteger(value) && value >= min && value <= max) return value;
  throw new RunTextError(`${what} must be a whole number from ${min} to ${max}, not "${text}".`);
}
