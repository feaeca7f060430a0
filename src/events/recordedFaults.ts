/** The injected faults that are active after an event. Pure. */

import type { ActiveFault, ProcessState } from '../core/ports/command.ts';
import type { ProbeEvent, RoomEvent } from '../core/ports/probe.ts';
import { isFault } from '../faults/command.ts';
import { applyFault, getProcessState } from '../faults/faultState.ts';

/** Why a server does not run, although its tab is open. */
export type Halt = Exclude<ProcessState, 'running'>;

export const isRoomFault = (event: ProbeEvent): boolean =>
  event.type === 'deed' && event.faults !== undefined;

/** Outside a room, faults of processes are left out: `presence` events report them. */
export function faultsAfter(
  active: readonly ActiveFault[],
  { faults, parsed }: Extract<RoomEvent, { type: 'deed' }>,
  known: readonly number[],
): readonly ActiveFault[] {
  if (faults !== undefined) return faults;
  if (parsed === undefined || !isFault(parsed) || 'servers' in parsed) return active;
  const servers = [...new Set([...known, ...('groups' in parsed ? parsed.groups.flat() : [])])];
  return applyFault({ servers, active }, parsed).active;
}

export function findHalt(active: readonly ActiveFault[], server: number): Halt | null {
  const state = getProcessState({ servers: [], active }, server);
  return state === 'running' ? null : state;
}
