/**
 * Stages an election that the newest log wins. A majority saves a write, and then all of that
 * majority crash except the server with the lowest id. That server wins despite its id.
 */

import { CATCH_UP_PATH } from '../../../events/model/index.ts';
import { READING_MS, type Staging, write } from './staging.ts';
import { type Cast, chooseCast } from './stagingPlan.ts';

const KEPT_PATH = `${CATCH_UP_PATH}/kept`;

/** The crashed servers stay down until Heal, so that the result stays in the headline. */
export async function stageElection(staging: Staging, cast: Cast): Promise<null> {
  const { room, faults } = staging;
  const { leader, winner, helpers, lagging } = cast;
  room.setAction({ kind: 'election', question: null });
  const first = await staging.waitForLeader(0n);
  // A server replies only after it has applied the commit, so writing through the winner guarantees
  // that the winner has the write.
  const client = staging.connect(winner);
  await staging.claim(
    client,
    (snapshot) => JSON.stringify(chooseCast(snapshot, false)) === JSON.stringify(cast),
  );

  await Promise.all(lagging.map((sid) => faults.hold(leader, sid)));
  await write(client, KEPT_PATH);
  const crashing = [...helpers, leader].sort((one, other) => one - other);
  room.setAction({ kind: 'election', question: { lagging, crashing } });
  await staging.pause(READING_MS);

  // Crash the helpers before the leader. A helper that outlived the leader could win votes, because
  // it has the write too.
  await Promise.all(helpers.map((sid) => faults.crash(sid, Infinity)));
  await faults.crash(leader, Infinity);
  room.setAction({ kind: 'awaitingWinner' });
  await faults.dropHeldMessages();
  await staging.waitForLeader(first.epoch ?? 0n);
  room.setAction(null);
  faults.leaveInForce();
  return null;
}
