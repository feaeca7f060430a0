/** What can be done to a server or a link as it is, each as a line of the run's text; and what was done that the ring has to show. Pure. */

import { isFault, parseRecordedCommand } from '../../faults/command.ts';
import {
  applyFault,
  getDiskCondition,
  initialFaultState,
  getProcessState,
} from '../../faults/faultState.ts';
import type { TimedCommand } from '../../lab/timedCommand.ts';
import type { ServerView } from '../../events/serverViews.ts';

export interface Choice {
  readonly label: string;
  /** Its effect, in a few words. */
  readonly hint: string;
  readonly command: string;
}

export type CableState = 'open' | 'slow' | 'held';

/** In one direction, slow enough to be seen beside all others. */
const SLOW_MS = 20;

export type DiskState = 'slow' | 'full' | 'empty';

export function serverChoices(
  { sid, presence }: Pick<ServerView, 'sid' | 'presence'>,
  disk: DiskState | null,
  serverCount: number,
): readonly Choice[] {
  return [
    ...lifeChoices(sid, presence),
    ...diskChoices(sid, disk),
    ...aloneChoice(sid, serverCount),
  ];
}

function lifeChoices(sid: number, presence: ServerView['presence']): readonly Choice[] {
  const ends = [
    { label: 'Crash', hint: 'keeps what it wrote', command: `crash ${sid}` },
    { label: 'Pull the plug', hint: 'loses what was not flushed', command: `powerOff ${sid}` },
  ];
  if (presence === 'silent') {
    return [{ label: 'Wake', hint: 'goes on where it was', command: `thaw ${sid}` }, ...ends];
  }
  if (presence !== 'here') {
    return [{ label: 'Start again', hint: 'with what its disk has', command: `start ${sid}` }];
  }
  return [
    ...ends,
    { label: 'Freeze', hint: 'nobody is told', command: `freeze ${sid}` },
    { label: 'Stop', hint: 'in good order', command: `stop ${sid}` },
  ];
}

function diskChoices(sid: number, disk: DiskState | null): readonly Choice[] {
  const slow = { label: 'Slow disk', hint: '100 times slower', command: `disk ${sid} slow` };
  const full = { label: 'Full disk', hint: 'the next write fails', command: `disk ${sid} full` };
  const normal = { label: 'Normal disk', hint: '', command: `disk ${sid} normal` };
  const wipe = { label: 'Wipe the disk', hint: 'all of it is gone', command: `wipe ${sid}` };
  if (disk === 'slow') return [normal, full, wipe];
  if (disk === 'full') return [normal, slow, wipe];
  return disk === 'empty' ? [slow, full] : [slow, full, wipe];
}

function aloneChoice(sid: number, serverCount: number): readonly Choice[] {
  if (serverCount < 2) return [];
  const others = allSids(serverCount).filter((each) => each !== sid);
  return [{ label: 'Cut off', hint: 'from all others', command: partition([sid], others) }];
}

/** Why no choice drops a single message. */
export const LINK_NOTE = 'A connection loses no single message, and none overtakes another.';

/** `there` is the state of the direction from the first server to the second, `back` that of the other direction. */
export function linkChoices(
  [one, other]: readonly [number, number],
  there: CableState,
  back: CableState,
): readonly Choice[] {
  const cut = (from: number, to: number): Choice => ({
    label: `Cut ${from} → ${to}`,
    hint: 'one way only',
    command: `hold ${from} > ${to}`,
  });
  return [
    ...(there === 'open' && back === 'open'
      ? []
      : [
          {
            label: 'Let through again',
            hint: 'what waited arrives',
            command: `release ${one} ${other}`,
          },
        ]),
    ...(there === 'held' && back === 'held'
      ? []
      : [{ label: 'Cut', hint: 'what is sent waits', command: `hold ${one} ${other}` }]),
    ...(there === 'held' ? [] : [cut(one, other)]),
    ...(back === 'held' ? [] : [cut(other, one)]),
    { label: 'Slow', hint: `${SLOW_MS} ms a message`, command: `slow ${one} ${other} ${SLOW_MS}` },
    {
      label: 'Break',
      hint: 'connections end, and can begin again',
      command: `break ${one} ${other}`,
    },
  ];
}

export const partition = (one: readonly number[], other: readonly number[]): string =>
  `partition ${one.join(' ')} | ${other.join(' ')}`;

export const allSids = (serverCount: number): readonly number[] =>
  Array.from({ length: serverCount }, (_, index) => index + 1);

/** The slow, full or empty disks after these commands, by server. */
export function disksAfter(
  deeds: readonly TimedCommand[],
  serverCount: number,
): ReadonlyMap<number, DiskState> {
  let state = initialFaultState(allSids(serverCount));
  for (const deed of deeds) {
    const command = parseRecordedCommand(deed.command);
    if (command !== null && isFault(command)) state = applyFault(state, command);
  }
  const disks = new Map<number, DiskState>();
  for (const server of state.servers) {
    const disk =
      getProcessState(state, server) === 'wiped' ? 'empty' : getDiskCondition(state, server);
    if (disk !== 'normal') disks.set(server, disk);
  }
  return disks;
}

/** Links whose connections were broken since then, as `1-2`. */
export function brokenLinks(deeds: readonly TimedCommand[], sinceMs: number): ReadonlySet<string> {
  const recent = deeds.slice(deeds.findLastIndex(({ timeMs }) => timeMs < sinceMs) + 1);
  return new Set(
    recent.flatMap((deed) => {
      const command = parseRecordedCommand(deed.command);
      return command?.verb === 'break' ? [command.between.toSorted((a, b) => a - b).join('-')] : [];
    }),
  );
}
