/** Makes a server catch up by DIFF, TRUNC or SNAP, with real faults and real writes. */

import { ZooKeeper } from '../../../client/zooKeeper.ts';
import type { Fault } from '../../../core/ports/command.ts';
import type { ProbeEvent } from '../../../core/ports/probe.ts';
import type { World } from '../../../core/ports/world.ts';
import { KeeperError } from '../../../core/wire/errorCodes.ts';
import { describeSync } from '../../../events/replay/stepWords.ts';
import { formatFault } from '../../../faults/fault.ts';
import type { RoomFault } from '../../../room/membership/admin.ts';
import { formatSeatHost } from '../../../room/membership/seats/seats.ts';
import type { RoomSnapshot } from '../../snapshot/clusterSnapshot.ts';
import type { SnapshotServer } from '../../snapshot/servers.ts';
import type { HeadlineMessage } from '../../views/headline/caption.ts';
import { describeDroppedWrite } from '../data/droppedWrite.ts';
import { CATCH_UP_PATH, type Method } from './catchUpPlan.ts';

export interface CatchUpRoom {
  readonly clientWorld: Pick<World, 'clock' | 'network' | 'random'>;
  snapshot(): RoomSnapshot;
  /** Resolves with null, or with why the fault was refused. */
  fault(line: string, durationMs: number): Promise<string | null>;
  tell(step: HeadlineMessage): void;
}

export interface CatchUpResult extends HeadlineMessage {
  /** What the leader really chose. */
  readonly method: Method;
  readonly droppedPath?: string;
}

type SyncChosen = Extract<ProbeEvent, { type: 'syncChosen' }>;

const MISSED_PATH = `${CATCH_UP_PATH}/missed`;
const LOST_PATH = `${CATCH_UP_PATH}/lost`;
const DIVERGED = 'TRUNC cannot cross an epoch. ';
/** The faults end by themselves if this tab closes. */
const FAULT_MS = 60_000;
/** Longer than a failover in slow motion. */
const STEP_LIMIT_MS = 30_000;
const POLL_MS = 25;
/** A step is shown for this long, unless the next one must follow at once. */
const READING_MS = 2_000;
/** The session must not expire on the way, since that would be a transaction. This is the longest that a room grants. */
const SESSION_TIMEOUT_MS = 40_000;

/** Rejects with a message for the user. In any case it ends its own faults. */
export async function stageCatchUp(
  method: Method,
  learner: number,
  room: CatchUpRoom,
): Promise<CatchUpResult> {
  const staging = new Staging(room, learner);
  try {
    return await staging.run(method);
  } finally {
    await staging.cleanUp();
  }
}

class Staging {
  readonly #room: CatchUpRoom;
  readonly #learner: number;
  readonly #clients: ZooKeeper[] = [];
  /** The commands that end the faults in force. */
  #undo: Fault[] = [];

  constructor(room: CatchUpRoom, learner: number) {
    this.#room = room;
    this.#learner = learner;
  }

  async run(method: Method): Promise<CatchUpResult> {
    const learner = this.#learner;
    const first = await this.#waitForLeader(0n);
    const client = this.#connect(first.sid);
    this.#room.tell({ title: `First, all servers save a write to ${CATCH_UP_PATH}.` });
    const { mzxid } = await write(client, CATCH_UP_PATH);
    await this.#waitFor('not every voter has saved the first write', ({ servers }) =>
      servers.every((one) => !isServingVoter(one) || (one.saved ?? 0n) >= mzxid),
    );
    await this.#pause();

    if (method === 'DIFF') {
      await this.#crash();
      await this.#missWrite(client);
    } else {
      await this.#loseWrite(client, mzxid);
      const { sid } = await this.#waitForLeader(first.epoch ?? 0n);
      if (method === 'SNAP') await this.#missWrite(this.#connect(sid));
    }

    // No pause before a TRUNC: the sessions of the crashed server would expire, and that is a transaction too.
    const before = this.#findSync();
    this.#room.tell({
      title: `Server ${learner} starts again.`,
      detail: 'It tells the leader where its log ends.',
    });
    await this.#endFaults();
    if (method !== 'DIFF') await this.#clearNotices();
    const { leader, sync } = await this.#waitFor(
      `server ${learner} has not caught up`,
      (snapshot) => {
        const [found, server] = [this.#findSync(), this.#server(snapshot)];
        const isDone =
          found !== before && server?.serving === true && snapshot.phase.kind === 'settled';
        return isDone && found && snapshot.leader && { leader: snapshot.leader.sid, sync: found };
      },
    );
    return this.#describeResult(method, leader, sync);
  }

  async #missWrite(client: ZooKeeper): Promise<void> {
    await write(client, MISSED_PATH);
    this.#room.tell({
      title: `Server ${this.#learner} is down, and misses a write to ${MISSED_PATH}.`,
      detail: 'The others are a majority, so they commit it.',
    });
    await this.#pause();
  }

  /** Leaves the leader crashed, with a write that only it has logged. */
  async #loseWrite(client: ZooKeeper, committedZxid: bigint): Promise<void> {
    const from = this.#learner;
    const { servers } = this.#room.snapshot();
    const followers = servers
      .filter((one) => isServingVoter(one) && one.sid !== from)
      .map(({ sid }) => sid);
    const exists = (await client.exists(LOST_PATH)) !== null;
    for (const to of followers) {
      const way = { from, to, both: false };
      await this.#inject({ verb: 'hold', way }, { verb: 'release', way });
    }
    const logged = (snapshot: RoomSnapshot): bigint => this.#server(snapshot)?.saved ?? 0n;
    const beforeZxid = [logged(this.#room.snapshot()), committedZxid].reduce((a, b) =>
      a > b ? a : b,
    );
    const lost = exists ? client.setData(LOST_PATH, '') : client.create(LOST_PATH);
    const settled = lost.catch((error: unknown) => {
      // Its connection breaks when the leader crashes.
      if (!(error instanceof KeeperError)) throw error;
    });
    await this.#waitFor(
      'the leader has not logged the write',
      (snapshot) => logged(snapshot) > beforeZxid,
    );
    this.#room.tell({
      title: `Only server ${from} has logged a write to ${LOST_PATH}.`,
      detail: 'Its messages are held, so the write cannot commit.',
    });
    await this.#pause();
    await this.#crash();
    // Otherwise the held proposal would arrive once the links are released.
    for (const to of followers) await this.#inject({ verb: 'break', between: [from, to] });
    await this.#endFaults((fault) => fault.verb === 'release');
    await settled;
  }

  async #crash(): Promise<void> {
    const servers = [this.#learner];
    await this.#inject({ verb: 'crash', servers }, { verb: 'start', servers });
    this.#room.tell({ title: `Server ${this.#learner} crashes.` });
  }

  async #describeResult(wanted: Method, leader: number, sync: SyncChosen): Promise<CatchUpResult> {
    const method = sync.sync === 'TRUNC+DIFF' ? 'TRUNC' : sync.sync;
    const title = `Server ${this.#learner} caught up by ${method}.`;
    if (method !== wanted) {
      return {
        method,
        title: `Server ${this.#learner} caught up by ${method}, and not by ${wanted}.`,
        detail: explainOtherMethod(wanted, sync),
      };
    }
    if (method === 'DIFF')
      return { method, title, detail: `It received the write to ${MISSED_PATH}.` };
    const { detail } = describeSync(sync, leader, [this.#learner]);
    const wasDropped = method === 'TRUNC' || sync.cause === 'uncommitted';
    return wasDropped
      ? {
          method,
          title,
          detail: `${method === 'SNAP' ? DIVERGED : ''}${describeDroppedWrite(LOST_PATH)}`,
          droppedPath: LOST_PATH,
        }
      : { method, title, detail };
  }

  async cleanUp(): Promise<void> {
    await this.#endFaults();
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  #connect(sid: number): ZooKeeper {
    const options = { addresses: [formatSeatHost(sid)], sessionTimeoutMs: SESSION_TIMEOUT_MS };
    const client = new ZooKeeper(this.#room.clientWorld, options);
    this.#clients.push(client);
    return client;
  }

  #server({ servers }: RoomSnapshot): SnapshotServer | undefined {
    return servers.find(({ sid }) => sid === this.#learner);
  }

  #findSync(): SyncChosen | undefined {
    return this.#room
      .snapshot()
      .explanations.map(({ record }) => record.event)
      .findLast(
        (event): event is SyncChosen =>
          event.type === 'syncChosen' && Number(event.learner) === this.#learner,
      );
  }

  async #inject(fault: Fault, undo?: Fault): Promise<void> {
    if (undo !== undefined) this.#undo.push(undo);
    const refusal = await this.#room.fault(formatFault(fault), FAULT_MS);
    if (refusal !== null) throw new Error(refusal);
  }

  /** A `break` marks its links for some seconds, although they work again. Heal must not end a fault of the user's. */
  async #clearNotices(): Promise<void> {
    const isOwn = ({ isNotice, active }: RoomFault): boolean =>
      isNotice === true || (active?.kind === 'process' && active.server === this.#learner);
    if (this.#room.snapshot().room.faults.every(isOwn)) await this.#inject({ verb: 'heal' });
  }

  /** Tries them all, even if one is refused. */
  async #endFaults(fits = (_undo: Fault): boolean => true): Promise<void> {
    const commands = this.#undo.filter(fits);
    this.#undo = this.#undo.filter((undo) => !fits(undo));
    await Promise.all(commands.map((undo) => this.#inject(undo)));
  }

  #waitForLeader(afterEpoch: bigint): Promise<SnapshotServer> {
    return this.#waitFor(
      'no leader was elected',
      ({ leader }) => (leader?.epoch ?? 0n) > afterEpoch && leader,
    );
  }

  async #waitFor<Found>(
    failure: string,
    find: (snapshot: RoomSnapshot) => Found | false | null | undefined,
  ): Promise<Found> {
    const { clock } = this.#room.clientWorld;
    for (
      const endMs = clock.now() + STEP_LIMIT_MS;
      clock.now() < endMs;
      await this.#pause(POLL_MS)
    ) {
      const found = find(this.#room.snapshot());
      if (found) return found;
    }
    throw new Error(`After ${STEP_LIMIT_MS / 1_000} s, ${failure}.`);
  }

  #pause(durationMs = READING_MS): Promise<void> {
    return new Promise((resolve) => void this.#room.clientWorld.clock.after(durationMs, resolve));
  }
}

const isServingVoter = ({ kind, serving }: SnapshotServer): boolean =>
  kind === 'participant' && serving;

/** Exactly one transaction, whether or not the znode exists. */
async function write(client: ZooKeeper, path: string): Promise<{ readonly mzxid: bigint }> {
  if ((await client.exists(path)) === null) await client.create(path);
  else await client.setData(path, '');
  const stat = await client.exists(path);
  if (stat === null) throw new Error(`Another client has deleted ${path}.`);
  return stat;
}

function explainOtherMethod(wanted: Method, { sync, cause, reason }: SyncChosen): string {
  if (wanted === 'TRUNC' && sync === 'SNAP' && cause === 'uncommitted')
    return 'The new leader had already committed another client’s transaction, and a log cannot be cut back across epochs.';
  if (wanted !== 'DIFF' && sync === 'DIFF')
    return 'The held write reached another server after all, so the new leader has it too.';
  return `The leader’s reason: ${reason}.`;
}
