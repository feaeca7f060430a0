/** The election and the catch-ups that a user can stage, and whether the room can show one now. Pure. */

import {
  canElect,
  CATCH_UP_PATH,
  isInSync,
  sidsOf,
  type SnapshotServer,
  type StagedScene,
  type SyncMethod,
} from '../../../events/model/index.ts';
import type { RoomSnapshot } from '../../snapshot/roomSnapshot.ts';

export const METHODS: readonly SyncMethod[] = ['DIFF', 'TRUNC', 'SNAP'];

export const SUMMARIES: Readonly<Record<StagedScene, string>> = {
  election: `Crashes the leader after a write under ${CATCH_UP_PATH} that higher ids miss`,
  DIFF: `Crashes a follower, which misses a write under ${CATCH_UP_PATH}`,
  TRUNC: `Crashes the leader with an uncommitted write under ${CATCH_UP_PATH}`,
  SNAP: `As TRUNC, but a new write under ${CATCH_UP_PATH} makes the logs diverge`,
};

/** The voters' parts in an election that the newest log wins. */
export interface Cast {
  readonly leader: number;
  /** The follower with the lowest id. */
  readonly winner: number;
  /**
   * The followers that complete the write's majority. They crash with the leader, because otherwise
   * several servers would have the newest log and the id would decide the election.
   */
  readonly helpers: readonly number[];
  /** The followers that miss the write. */
  readonly lagging: readonly number[];
}

/** The cast, or why the room cannot show that election now. */
export function chooseCast(snapshot: RoomSnapshot, hasDemo: boolean): Cast | string {
  const leader = findIdleLeader(snapshot, hasDemo);
  if (typeof leader === 'string') return leader;
  const { voterCount, quorumSize } = snapshot.membership;
  if (voterCount < 3 || voterCount % 2 === 0)
    return 'It needs an odd number of voters, at least three.';
  const [winner, ...others] = listVotersInSync(snapshot).filter((one) => one !== leader);
  // Do not crash the user's own server, because this tab's panels would go blank.
  const helpers = others.filter(({ isSelf }) => !isSelf).slice(0, quorumSize - 2);
  const lagging = others.filter((one) => !helpers.includes(one));
  return winner !== undefined && canElect([winner, ...lagging], snapshot)
    ? { leader: leader.sid, winner: winner.sid, helpers: sidsOf(helpers), lagging: sidsOf(lagging) }
    : `It needs all ${voterCount} voters. Start the missing ones first.`;
}

/** The server that will have to catch up, or why none can. */
export function chooseLearner(
  method: SyncMethod,
  snapshot: RoomSnapshot,
  hasDemo: boolean,
): SnapshotServer | string {
  const leader = findIdleLeader(snapshot, hasDemo);
  if (typeof leader === 'string') return leader;
  const voters = listVotersInSync(snapshot);
  // The user's own server is the last choice, since its panels would go blank.
  const followers = voters
    .filter((one) => one !== leader)
    .sort((a, b) => Number(a.isSelf) - Number(b.isSelf));
  const learner = method === 'DIFF' ? followers[0] : leader;
  const hasSpare = canElect(
    voters.filter((one) => one !== learner),
    snapshot,
  );
  return learner !== undefined && hasSpare
    ? learner
    : 'The room cannot spare a voter. Start one more server.';
}

/** The leader, or why nothing can be staged now. */
function findIdleLeader(
  { leader, phase, picture, room }: RoomSnapshot,
  hasDemo: boolean,
): SnapshotServer | string {
  if (hasDemo) return 'The demo’s writes would interfere. Stop it first.';
  if (picture.faults.length > 0) return 'Heal the faults first.';
  return leader === null || phase.kind !== 'settled' || !room.isCurrent
    ? 'Wait until a leader serves this tab.'
    : leader;
}

/** In order of id. */
const listVotersInSync = (snapshot: RoomSnapshot): readonly SnapshotServer[] =>
  snapshot.servers.filter((one) => one.kind === 'participant' && isInSync(one, snapshot));

/** A scene with the servers that it needs. */
export type Plan =
  | { readonly scene: 'election'; readonly cast: Cast }
  | { readonly scene: SyncMethod; readonly learner: number };

/** The plan, or why the room cannot show that scene now. */
export function planScene(
  scene: StagedScene,
  snapshot: RoomSnapshot,
  hasDemo: boolean,
): Plan | string {
  if (scene === 'election') {
    const cast = chooseCast(snapshot, hasDemo);
    return typeof cast === 'string' ? cast : { scene, cast };
  }
  const learner = chooseLearner(scene, snapshot, hasDemo);
  return typeof learner === 'string' ? learner : { scene, learner: learner.sid };
}
