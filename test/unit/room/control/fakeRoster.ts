/** As much of a roster as the shared faults read, for a room of three voters. */

import type { Roster } from '../../../../src/room/membership/seats/roster.ts';

let tabCount = 0;

export const fakeRoster = (sid: number, diskId = `disk ${sid}`, more: object = {}) =>
  ({
    tab: `tab ${++tabCount}`,
    seat: { kind: 'holding', sid, diskId, generation: 1 },
    members: new Map(),
    voters: { sids: [1, 2, 3], has: (other: number) => other <= 3 },
    ledger: { bindings: {} },
    ...more,
  }) as unknown as Roster;
