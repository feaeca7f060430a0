/** The steps that every staged scene has: its clients, its first write, its waits, and the end of its faults. */

import { ZooKeeper } from '../../../client/zooKeeper.ts';
import type { World } from '../../../core/ports/world.ts';
import { ErrorCode, KeeperError } from '../../../core/wire/errorCodes.ts';
import { formatSeatHost } from '../../../room/membership/seats/seats.ts';
import type { RoomSnapshot } from '../../snapshot/roomSnapshot.ts';
import { CATCH_UP_PATH, type OwnAction, type SnapshotServer } from '../../../events/model/index.ts';
import { describeError } from '../../views/znodes/problemText.ts';
import { type FaultControl, StagedFaults } from './stagedFaults.ts';

export interface StagedRoom {
  readonly clientWorld: Pick<World, 'clock' | 'network' | 'random'>;
  readonly control: FaultControl;
  snapshot(): RoomSnapshot;
  setAction(action: OwnAction | null): void;
}

/** Longer than a failover in slow motion. */
const STEP_LIMIT_MS = 30_000;
const POLL_MS = 25;
/** The room stays in each staged state for this long, so that every tab's headline can be read. */
export const READING_MS = 3_000;
/** How many times the first step checks that no other tab has started a scene. */
const CLAIM_CHECK_COUNT = 3;
/**
 * The longest session timeout that a room grants. The session must not expire during the scene,
 * since an expiry is a transaction.
 */
const SESSION_TIMEOUT_MS = 40_000;

/**
 * Replaces the usual texts of these errors, which would refer to the user's own write or session.
 */
const CLIENT_PROBLEMS: Readonly<Partial<Record<number, string>>> = {
  [ErrorCode.ConnectionLoss]: 'A server that it needs has left or lost its leader.',
  [ErrorCode.SessionExpired]: 'A server that it needs was away for too long.',
};

export class Staging {
  readonly room: StagedRoom;
  readonly faults: StagedFaults;
  readonly #clients: ZooKeeper[] = [];

  constructor(room: StagedRoom) {
    this.room = room;
    this.faults = new StagedFaults(room.control, room.clientWorld.clock);
  }

  /**
   * Resolves with the scene's result, or with null if Heal has ended it. Rejects with a message for the user. In any case
   * it ends the faults that the scene has not left in force.
   */
  async run<Result>(scene: (staging: Staging) => Promise<Result>): Promise<Result | null> {
    try {
      return await scene(this);
    } catch (error) {
      this.room.setAction(null);
      // A Heal is not a failure of the scene: the headline continues to report what the servers do.
      if (this.faults.wereHealed()) return null;
      if (!(error instanceof KeeperError)) throw error;
      throw new Error(CLIENT_PROBLEMS[error.code] ?? describeError(error), { cause: error });
    } finally {
      await this.faults
        .end()
        .finally(() => Promise.all(this.#clients.map((client) => client.close())));
    }
  }

  connect(sid: number): ZooKeeper {
    const options = { addresses: [formatSeatHost(sid)], sessionTimeoutMs: SESSION_TIMEOUT_MS };
    const client = new ZooKeeper(this.room.clientWorld, options);
    this.#clients.push(client);
    return client;
  }

  /**
   * Starts a scene with a write that every voter saves. That write also claims the room: if two
   * tabs start a scene at once, only the tab that wrote last continues. `isAsPlanned` then checks
   * that the servers still have the roles that the scene needs.
   */
  async claim(client: ZooKeeper, isAsPlanned: (snapshot: RoomSnapshot) => boolean): Promise<void> {
    const version = await write(client, CATCH_UP_PATH);
    let zxid = 0n;
    for (let count = 0; count < CLAIM_CHECK_COUNT; count++) {
      await this.pause(READING_MS / CLAIM_CHECK_COUNT);
      if (this.room.control.faults.some(({ isNotice }) => isNotice !== true))
        throw new Error('Another fault has begun.');
      const stat = await client.exists(CATCH_UP_PATH);
      if (stat?.version !== version)
        throw new Error('Another tab has staged an election or a catch-up.');
      zxid = stat.mzxid;
    }
    await this.waitFor('not every voter has saved the first write', ({ servers }) =>
      servers.every((one) => !isServingVoter(one) || (one.saved ?? 0n) >= zxid),
    );
    if (!isAsPlanned(this.room.snapshot()))
      throw new Error('A server has left or changed its role.');
  }

  waitForLeader(afterEpoch: bigint): Promise<SnapshotServer> {
    return this.waitFor(
      'no leader was elected',
      ({ leader }) => (leader?.epoch ?? 0n) > afterEpoch && leader,
    );
  }

  async waitFor<Found>(
    failure: string,
    find: (snapshot: RoomSnapshot) => Found | false | null | undefined,
  ): Promise<Found> {
    const { clock } = this.room.clientWorld;
    for (
      const endMs = clock.now() + STEP_LIMIT_MS;
      clock.now() < endMs;
      await this.pause(POLL_MS)
    ) {
      const found = find(this.room.snapshot());
      if (found) return found;
    }
    throw new Error(`After ${STEP_LIMIT_MS / 1_000} s, ${failure}.`);
  }

  /** Rejects as soon as somebody else has ended one of the faults. */
  async pause(durationMs: number): Promise<void> {
    const { clock } = this.room.clientWorld;
    for (const endMs = clock.now() + durationMs; clock.now() < endMs;) {
      await new Promise<void>((resolve) => void clock.after(POLL_MS, resolve));
      if (this.faults.wereHealed()) throw new Error('Its faults were healed.');
    }
  }
}

export const isServingVoter = ({ kind, serving }: SnapshotServer): boolean =>
  kind === 'participant' && serving;

/** One transaction, whether or not the znode exists. Resolves with the znode's new version. */
export async function write(client: ZooKeeper, path: string): Promise<number> {
  if ((await client.exists(path)) === null) {
    try {
      await client.create(path);
      return 0;
    } catch (error) {
      if (!(error instanceof KeeperError) || error.code !== ErrorCode.NodeExists) throw error;
    }
  }
  return (await client.setData(path, '')).version;
}
