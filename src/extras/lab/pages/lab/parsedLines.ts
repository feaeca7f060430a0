/** Caches parsed command lines, because the page reads all of a run's lines again after every command. */

import type { EnsembleCommand } from '../../../../core/ports/command.ts';
import { parseRecordedCommand } from '../../../../faults/command.ts';
import { MAX_COMMANDS_COUNT } from '../../../../inspect/runs/runLimits.ts';

/**
 * The cache holds the lines of the longest possible run, and as many again from earlier runs. It is cleared when
 * full.
 */
const MAX_LINE_COUNT = 2 * MAX_COMMANDS_COUNT;

const commands = new Map<string, EnsembleCommand | null>();

/** Returns null if this version cannot parse the line. */
export function parseLine(line: string): EnsembleCommand | null {
  const known = commands.get(line);
  if (known !== undefined) return known;
  if (commands.size >= MAX_LINE_COUNT) commands.clear();
  const command = parseRecordedCommand(line);
  commands.set(line, command);
  return command;
}
