/** What the ring and its menus show of a room's faults. Pure. */

import type { RoomFault } from '../../room/membership/admin.ts';
import { type CableState, type Choice, type DiskState, partition } from './deedChoices.ts';

/** The state of the direction from one server to another. */
export const cableOf =
  (faults: readonly RoomFault[]) =>
  (from: number, to: number): CableState => {
    const fault = faults.find(({ server, part }) => server === to && part === `from ${from}`);
    if (fault === undefined) return 'open';
    return fault.state === 'slow' ? 'slow' : 'held';
  };

export const disksOf = (faults: readonly RoomFault[]): ReadonlyMap<number, DiskState> =>
  new Map(
    faults.flatMap(({ server, part, state }) =>
      state === 'empty' || (part === 'disk' && (state === 'slow' || state === 'full'))
        ? [[server, state]]
        : [],
    ),
  );

/** Links whose connections have just ended, as `1-2`. */
export const brokenOf = (faults: readonly RoomFault[]): ReadonlySet<string> =>
  new Set(
    faults.flatMap(({ server, part }) => {
      const [, other] = /^link (\d+)$/.exec(part) ?? [];
      if (other === undefined) return [];
      return [[server, Number(other)].sort((one, two) => one - two).join('-')];
    }),
  );

/** What tabs can have besides the lab's choices. `others`: the servers that `sid` can be cut off from. */
export function tabChoices(sid: number, others: readonly number[]): readonly Choice[] {
  const clock = { label: 'Clock ahead', hint: 'by an hour', command: `clock ${sid} +3600000` };
  if (others.length === 0) return [clock];
  const alone = { label: 'Cut off', hint: 'from all others', command: partition([sid], others) };
  return [clock, alone];
}

/** For each client that is connected to a server. */
export const clientChoices = (sessions: readonly string[]): readonly Choice[] =>
  sessions.flatMap((session) => [
    {
      label: `End session ${session}`,
      hint: 'with its ephemeral nodes',
      command: `expire ${session}`,
    },
    {
      label: `Cut off ${session}`,
      hint: 'its client reaches no server',
      command: `cut ${session}`,
    },
  ]);
