/** Reads the faults that a server's card shows. Pure. */

import type { ActiveFault } from '../../../faults/faultState.ts';

/** An active fault of one part of a server, such as `disk`, `clock` or `from 2`. */
export interface PartFault {
  readonly server: number;
  readonly part: string;
  readonly state: 'slow' | 'full' | 'empty' | 'held' | 'broken';
  readonly active?: ActiveFault | undefined;
}

export type Direction = 'open' | 'slow' | 'held';

/** Returns the state of the traffic from one server to another. */
export type DirectionOf = (from: number, to: number) => Direction;

export function diskFaultOf(
  faults: readonly PartFault[],
  sid: number,
): 'slow' | 'full' | 'empty' | null {
  const own = faults.filter(({ server }) => server === sid);
  if (own.some(({ state }) => state === 'empty')) return 'empty';
  const state = own.find(({ part }) => part === 'disk')?.state;
  return state === 'slow' || state === 'full' ? state : null;
}

export const hasFault = (
  faults: readonly PartFault[],
  sid: number,
  part: 'clock' | 'life' | 'sleep' | `link ${number}`,
): boolean => faults.some((fault) => fault.server === sid && fault.part === part);

export const wasEnded = (
  faults: readonly PartFault[],
  sid: number,
  state: 'crashed' | 'poweredOff',
): boolean =>
  faults.some(
    ({ server, active }) => server === sid && active?.kind === 'process' && active.state === state,
  );
