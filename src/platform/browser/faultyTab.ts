/** Applies faults to this tab's server: to its Worker, its disk and its clients. `RoomControl` decides who may inject them. */

import { errorMessage } from '../../core/base/errors.ts';
import { askFourLetterWord } from '../../client/fourLetterWord.ts';
import { FaultError } from '../../faults/fault.ts';
import type { ServerCondition } from '../../faults/serverCondition.ts';
import type { RoomLink } from '../../room/membership/invites/roomLink.ts';
import { RoomControl } from '../../room/control/roomControl.ts';
import type { RoomSession } from '../../room/session/roomSession.ts';
import { type FaultyServer, SeatFaults } from '../../room/control/seatFaults.ts';
import { formatSeatHost } from '../../room/membership/seats/seats.ts';
import { type SessionId, sessionId, sessionIdToString, SUSPECT_ZXID } from '../../core/wire/ids.ts';
import {
  completed,
  type DiskMeta,
  META_KEY,
  parseDiskMeta,
  createDurableStore,
} from './disk/diskRecords.ts';
import { StoredDirectory } from './disk/storedDirectory.ts';
import type { EventLog } from './eventLog.ts';
import { recordFaults, recordLinkTimeouts } from './faultRecording.ts';
import type { ServerWorker } from './serverWorker.ts';
import type { TabDirectory } from './tabDirectory.ts';
import type { TabServer } from './tabServer.ts';
import { CryptoRandom } from './worker/workerWorld.ts';

/** Connects the room's signed commands to this tab's server. */
export function createRoomControl(
  link: RoomLink,
  session: RoomSession,
  worker: ServerWorker,
  server: TabServer,
  events: EventLog,
): RoomControl {
  const { roster, links, tab, memory, sharedFaults } = session;
  const { clock } = worker;
  const faultEvents = recordFaults(server, clock, sharedFaults, () => control);
  recordLinkTimeouts(server, session, events);
  const faults: SeatFaults = new SeatFaults(
    new FaultyTab(server, worker),
    sharedFaults,
    clock,
    () => {
      links.isMuted = faults.isSilent;
      faultEvents.update();
      control.ownFaultsChanged();
    },
  );
  const control: RoomControl = new RoomControl(link, {
    clock,
    random: new CryptoRandom(),
    memory,
    tab,
    sid: server.sid,
    roster,
    sharedFaults,
    leader: () => {
      // Other tabs' reports lag behind when a leader hands over.
      const own = server.status();
      if (own.serving && own.leader !== null) return Number(own.leader);
      const leader = server.members().find(({ state, serving }) => state === 'LEADING' && serving);
      return leader === undefined ? null : Number(leader.sid);
    },
    withoutData: () =>
      server.members().flatMap(({ sid, zxid }) => (zxid === SUSPECT_ZXID ? [Number(sid)] : [])),
    carryOut: (order, share) => faults.carryOut(order, share),
    reconfigure: (request) =>
      import('../../room/control/reconfigurer.ts').then(
        ({ reconfigureRoom }) => {
          const { sid, superCredentials, clients } = server;
          const { servers } = link;
          const world = { ...clients.clientWorld, roster, servers, sid, superCredentials };
          return reconfigureRoom(world, request);
        },
        () => ({ text: `Server ${server.sid} could not load a part of the app. Reload its tab.` }),
      ),
    sessionsAt: async (at) => {
      const found = await sessionsOf(server, at, 'cons').catch(() => []);
      return found.map(sessionIdToString);
    },
    ownFaults: () => faults.list,
    endOwnFaults: () => faults.end(),
    changed: (reportedAtMs) => {
      faultEvents.update(reportedAtMs);
      server.membersChanged();
    },
  });
  server.onChange(() => control.membersChanged());
  server.onStart = () => faults.serverStarted();
  worker.setEditors(control.editors);
  // Deferred, because `server` is still being constructed. Its Worker gets no connection before the next task.
  queueMicrotask(() => {
    faultEvents.start();
    faults.start();
  });
  return control;
}

class FaultyTab implements FaultyServer {
  readonly #server: TabServer;
  readonly #worker: Pick<ServerWorker, 'fault' | 'setCondition'>;

  constructor(server: TabServer, worker: Pick<ServerWorker, 'fault' | 'setCondition'>) {
    this.#server = server;
    this.#worker = worker;
  }

  get sid(): number {
    return this.#server.sid;
  }

  get running(): boolean {
    return this.#server.running;
  }

  get keepsNewerData(): boolean {
    return this.#server.newerData === 'kept';
  }

  get leads(): boolean {
    const { state, serving } = this.#server.status();
    return state === 'LEADING' && serving;
  }

  start(): void {
    this.#server.start();
  }

  stop(): void {
    this.#server.stop();
  }

  crash(): void {
    this.#worker.fault({ type: 'crash' });
    // Until the Worker answers, the page would take the server for running and ignore a start.
    this.#server.stop();
  }

  restart(): void {
    this.crash();
    this.#server.start();
  }

  async wipe(): Promise<void> {
    this.crash();
    try {
      await wipeDisk(this.#server.directory, false);
    } catch (error) {
      throw new FaultError(`The disk of server ${this.sid} was not wiped: ${errorMessage(error)}`);
    }
  }

  setCondition(condition: ServerCondition): Promise<void> {
    return this.#worker.setCondition(condition);
  }

  break(server: number): void {
    this.#worker.fault({ type: 'break', server });
  }

  expire(session: SessionId): void {
    this.#worker.fault({ type: 'expire', session });
  }

  async sessions(): Promise<readonly SessionId[]> {
    try {
      return await sessionsOf(this.#server, this.sid, 'dump');
    } catch (error) {
      throw new FaultError(`Server ${this.sid} did not list its sessions: ${errorMessage(error)}`);
    }
  }
}

/**
 * Lists open sessions. `dump` on the leader returns all sessions; `cons` returns those connected to the given server.
 */
async function sessionsOf(
  server: Pick<TabServer, 'clients'>,
  sid: number,
  word: 'dump' | 'cons',
): Promise<readonly SessionId[]> {
  const text = await askFourLetterWord(server.clients.clientWorld, formatSeatHost(sid), word);
  const names = text.matchAll(word === 'dump' ? /^\t(0x[\da-f]+)$/gm : /,sid=(0x[\da-f]+),/g);
  return [...names].map(([, id = '0']) => sessionId(BigInt.asIntN(64, BigInt(id))));
}

export const wipeDisk = (directory: TabDirectory, thenStart: boolean): Promise<void> =>
  directory.whileEnded(
    (owner) => emptyDisk(directory.databaseName, directory.diskId, owner),
    thenStart,
  );

/**
 * Deletes all files and marks the directory as having lost its data, so that its server does not vote like a new one.
 */
async function emptyDisk(databaseName: string, diskId: string, owner: string): Promise<void> {
  await createDurableStore(databaseName)('readwrite', (records) => {
    const meta = records.get(META_KEY);
    meta.onsuccess = () => {
      const known = parseDiskMeta(meta.result);
      if (known?.diskId !== diskId) return;
      records.put({ ...known, trustEmpty: false } satisfies DiskMeta, META_KEY);
    };
    return completed(records.transaction);
  });
  await new StoredDirectory(databaseName).replace([], diskId, owner, new AbortController().signal);
}
