/** The one state from which a room's header, headline and cards show the present. Pure. */

import type { ServerState } from '../../core/wire/serverStates.ts';
import type { RoomPresent } from '../../events/state/ensemblePicture.ts';
import { findHalt, type Halt } from '../../events/state/recordedFaults.ts';
import type { ActiveFault } from '../../faults/faultState.ts';
import type { Member } from '../../room/membership/admin.ts';
import { toSeatView } from './seats.ts';

export interface Present extends RoomPresent {
  /** A halted member has no role here, whatever it last reported. */
  readonly members: readonly Member[];
  readonly ownRole: ServerState | null;
  readonly ownHalt: Halt | null;
}

export function describePresent(
  reported: readonly Member[],
  faults: readonly ActiveFault[],
): Present {
  const members = reported.map((member) =>
    findHalt(faults, Number(member.sid)) === null
      ? member
      : { ...member, state: null, serving: false },
  );
  const own = members.find(({ isSelf }) => isSelf);
  return {
    seats: new Map(reported.map((member) => [Number(member.sid), toSeatView(member)])),
    faults,
    members,
    ownRole: own?.state ?? null,
    ownHalt: findHalt(faults, Number(own?.sid)),
  };
}
