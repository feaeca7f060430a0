/** Formats a run as text. It does not import the simulator, because pages without a lab use it too. */

import { UNRESOLVED_EVENT_COUNT, type TimedCommand } from './timedCommand.ts';
import type { Run } from './run.ts';
import { joinWords } from '../../faults/words.ts';

export const RUN_HEADER = 'tabkeeper run';
/** Format version of a run that starts with empty disks. */
export const RUN_FORMAT = 1;
/** Format version of a run with initial data, which is stored with the text in a zip. */
export const DATA_RUN_FORMAT = 2;

export function formatRun({ setup, commands, disks }: Run): string {
  const { participantCount, observerCount, seed, pace, withoutRule } = setup;
  const servers = [participantCount, ...(observerCount > 0 ? [observerCount] : [])].map(String);
  const settings = [
    `seed=${seed}`,
    ...(pace === 'quick' ? [] : [`pace=${pace}`]),
    ...(setup.readOnlyMode === true ? ['readonly=on'] : []),
    ...(setup.sasl === true ? ['sasl=on'] : []),
    ...(setup.reconfig === true ? ['reconfig=on'] : []),
    ...(withoutRule === null ? [] : [`without=${withoutRule}`]),
  ];
  return [
    `${RUN_HEADER} ${disks === undefined ? RUN_FORMAT : DATA_RUN_FORMAT}`,
    joinWords(['ensemble', ...servers, ...settings]),
    ...commands.map(formatTimedCommand),
    '',
  ].join('\n');
}

const formatTimedCommand = ({ timeMs, eventCount, command }: TimedCommand): string =>
  eventCount === UNRESOLVED_EVENT_COUNT
    ? `@${timeMs} ${command}`
    : `@${timeMs} #${eventCount} ${command}`;
