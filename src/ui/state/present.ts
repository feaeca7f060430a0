/** What the views of a room know of its present. `src/ui/pages/room/roomPresent.ts` computes it. Types only. */

import type { SessionId } from '../../core/wire/ids.ts';
import type { ServerState } from '../../core/wire/serverStates.ts';
import type { RoomPresent } from '../../events/state/ensemblePicture.ts';
import type { Halt } from '../../events/state/recordedFaults.ts';
import type { Member } from '../../room/membership/admin.ts';

export interface Present extends RoomPresent {
  /** A halted member has no role here, whatever it last reported. */
  readonly members: readonly Member[];
  readonly voters: readonly Member[];
  /** The leader that can commit writes. One that is cut off does not count, even before it has noticed. */
  readonly leader: Member | null;
  /** There is such a leader, or the running voters can elect one. */
  readonly hasQuorum: boolean;
  readonly ownRole: ServerState | null;
  readonly ownHalt: Halt | null;
  /** This tab's server answers clients. After a partition, it does so until its timeout. */
  readonly isServing: boolean;
  /** This tab's server also gets every committed write. */
  readonly isCurrent: boolean;
  readonly haltOf: (sid: number | bigint) => Halt | null;
  /** False if a fault holds the messages between two servers in either direction. */
  readonly reaches: (one: number | bigint, other: number | bigint) => boolean;
  /** Whether the clients in that seat's tab can use a server that gets every committed write. */
  readonly reachesQuorum: (tab: number) => boolean;
  readonly isSessionCutOff: (id: SessionId) => boolean;
  /** Whether these of `members` could elect a leader under the present faults, if all of them ran. */
  readonly canElect: (servers: readonly Member[]) => boolean;
  /** The fewest of `candidates` that would restore the quorum beside `running`. Null if all of them would not. */
  readonly findFewest: (
    candidates: readonly Member[],
    running: readonly Member[],
  ) => readonly Member[] | null;
}
