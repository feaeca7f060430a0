/** What the tab's title, its icon and the header say about this tab's server. Pure. */

import type { ServerState } from '../../../core/wire/serverStates.ts';
import { findHalt, type Halt } from '../../../events/recording/index.ts';
import { listActiveFaults } from '../../../room/control/faultText.ts';
import type { RoomFacts } from '../../snapshot/roomSnapshot.ts';

/** Until the views have loaded there is no snapshot, and the page reads these from the server. */
export type OwnFacts = Pick<RoomFacts, 'status' | 'faults'>;

export interface OwnServer {
  readonly status: OwnFacts['status'];
  /** Null if the server is not running. */
  readonly role: ServerState | null;
  readonly halt: Halt | null;
}

export function describeOwnServer({ status, faults }: OwnFacts): OwnServer {
  const halt = findHalt(listActiveFaults(faults), Number(status.sid));
  const role = halt === null && status.stopped === null ? status.state : null;
  return { status, role, halt };
}
