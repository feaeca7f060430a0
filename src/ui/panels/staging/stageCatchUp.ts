/** Makes a server catch up by DIFF, TRUNC or SNAP, with real faults and real writes. */

import type { ZooKeeper } from '../../../client/zooKeeper.ts';
import { KeeperError } from '../../../core/wire/errorCodes.ts';
import type { RoomFault } from '../../../room/membership/admin.ts';
import {
  CATCH_UP_PATH,
  type SnapshotServer,
  type SyncMethod,
} from '../../../events/model/index.ts';
import type { RoomSnapshot } from '../../snapshot/roomSnapshot.ts';
import { isRollback } from '../../../events/narration/index.ts';
import { isServingVoter, READING_MS, type Staging, write } from './staging.ts';
import { chooseLearner } from './stagingPlan.ts';

const MISSED_PATH = `${CATCH_UP_PATH}/missed`;
const LOST_PATH = `${CATCH_UP_PATH}/lost`;

/** Resolves with the path of the write that was rolled back, if any. */
export async function stageCatchUp(
  staging: Staging,
  method: SyncMethod,
  learner: number,
): Promise<string | null> {
  const { room, faults } = staging;
  room.setAction({ kind: 'catchUp', method, learner, hasLostWrite: false });
  const first = await staging.waitForLeader(0n);
  const client = staging.connect(first.sid);
  await staging.claim(client, (snapshot) => {
    const chosen = chooseLearner(method, snapshot, false);
    return typeof chosen !== 'string' && chosen.sid === learner;
  });

  if (method === 'DIFF') {
    await faults.crash(learner);
    await missWrite(staging, client);
  } else {
    await loseWrite(staging, client, method, learner);
    const { sid } = await staging.waitForLeader(first.epoch ?? 0n);
    if (method === 'SNAP') await missWrite(staging, staging.connect(sid));
  }

  // End the faults without pausing first. In a TRUNC scene, the crashed server's sessions would
  // expire during a pause, and an expiry is a transaction too.
  await faults.end();
  if (method !== 'DIFF') await clearNotices(staging, learner);
  const sync = await staging.waitFor(`server ${learner} has not caught up`, (snapshot) => {
    const server = findServer(snapshot, learner);
    return server?.serving === true && server.facts.isSynced && { last: server.facts.sync };
  });
  return method !== 'DIFF' && sync.last !== null && isRollback(sync.last) ? LOST_PATH : null;
}

const findServer = ({ servers }: RoomSnapshot, id: number): SnapshotServer | undefined =>
  servers.find(({ sid }) => sid === id);

async function missWrite(staging: Staging, client: ZooKeeper): Promise<void> {
  await write(client, MISSED_PATH);
  await staging.pause(READING_MS);
}

/** Leaves the leader crashed, with a write that only it has logged. */
async function loseWrite(
  staging: Staging,
  client: ZooKeeper,
  method: SyncMethod,
  learner: number,
): Promise<void> {
  const { room, faults } = staging;
  const followers = room
    .snapshot()
    .servers.filter((one) => isServingVoter(one) && one.sid !== learner);
  const exists = (await client.exists(LOST_PATH)) !== null;
  await Promise.all(followers.map(({ sid }) => faults.hold(learner, sid)));
  const logged = (snapshot: RoomSnapshot): bigint => findServer(snapshot, learner)?.saved ?? 0n;
  const beforeZxid = logged(room.snapshot());
  const lost = exists ? client.setData(LOST_PATH, '') : client.create(LOST_PATH);
  const settled = lost.catch((error: unknown) => {
    // This write is expected to fail, because the client's connection breaks when the leader
    // crashes.
    if (!(error instanceof KeeperError)) throw error;
  });
  await staging.waitFor(
    'the leader has not logged the write',
    (snapshot) => logged(snapshot) > beforeZxid,
  );
  room.setAction({ kind: 'catchUp', method, learner, hasLostWrite: true });
  await staging.pause(READING_MS);
  await faults.crash(learner);
  await faults.dropHeldMessages();
  await settled;
}

/**
 * Clears the notices that a `break` leaves on its links for some seconds after they work again.
 * Does nothing if the user has injected a fault, because Heal would end that fault too.
 */
async function clearNotices({ room, faults }: Staging, learner: number): Promise<void> {
  const isOwn = ({ isNotice, active }: RoomFault): boolean =>
    isNotice === true || (active?.kind === 'process' && active.server === learner);
  if (room.control.faults.every(isOwn)) await faults.order({ verb: 'heal' });
}
