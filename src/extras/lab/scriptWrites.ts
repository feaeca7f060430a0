/** Finds the write commands in a run. It only parses them, so the page can use it without loading the simulator. */

import type { RunPosition } from './playback.ts';
import type { Run } from '../../inspect/runs/run.ts';
import { parseRecordedCommand } from '../../faults/command.ts';

interface ScriptWrite {
  readonly client: string;
  readonly path: string;
}

/** Returns the index of the last write command before the position, or null if there is none. */
export function findLastWriteIndex(
  { commands }: Run,
  { commandCount }: RunPosition,
): number | null {
  const at = commands
    .slice(0, commandCount)
    .findLastIndex(({ command }) => parseWrite(command) !== null);
  return at === -1 ? null : at;
}

/** Returns the client and path of a write command. Both are empty if the line is not a write. */
export const parseWriteTarget = (line: string): ScriptWrite =>
  parseWrite(line) ?? { client: '', path: '' };

function parseWrite(line: string): ScriptWrite | null {
  const command = parseRecordedCommand(line);
  const isWrite =
    command?.verb === 'create' || command?.verb === 'set' || command?.verb === 'delete';
  return isWrite ? command : null;
}
