/**
 * Sets up room control for a Node process, which relays the room's access settings and executes commands, but never
 * issues any.
 */

import { type ControlWorld, RoomControl } from '../../../room/control/roomControl.ts';
import type { RoomSession } from '../../../room/session/roomSession.ts';
import type { RoomLink } from '../../../room/membership/invites/roomLink.ts';
import { nodeClock, nodeRandom } from '../nodeClock.ts';

type Role = Pick<ControlWorld, 'sid' | 'bridgeHost' | 'carryOut' | 'reconfigure' | 'ownFaults'>;

export const createProcessControl = (
  link: RoomLink,
  { roster, memory, tab, sharedFaults }: RoomSession,
  role: Role,
): RoomControl =>
  new RoomControl(
    { ...link, secret: null },
    {
      ...role,
      clock: nodeClock,
      random: nodeRandom,
      memory,
      tab,
      roster,
      sharedFaults,
      // Only needed to issue commands.
      leader: () => null,
      withoutData: () => [],
      sessionsAt: () => Promise.resolve([]),
      endOwnFaults: () => {},
      changed: () => {},
    },
  );
