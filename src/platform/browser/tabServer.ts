/**
 * A page's access to its server and room: the `Admin` port, ZooKeeper clients, event sharing, room control, and
 * starting and stopping the server. Created by `joinRoom`.
 */

import type { ServerInside } from '../../core/ports/inside.ts';
import type { ProbeRecord, ProbeTopic, ServerRecord } from '../../core/ports/probe.ts';
import type { Random } from '../../core/ports/random.ts';
import type {
  Admin,
  ControlAdmin,
  Member,
  RoomEvents,
  TabServerStatus,
} from '../../room/membership/admin.ts';
import type { ClaimedSeat } from '../../room/membership/seats/claimSeat.ts';
import type { ServerReport } from '../../room/membership/signalling/messages.ts';
import type { RoomLink, RoomRight } from '../../room/membership/invites/roomLink.ts';
import {
  formatRoomLink,
  formatRoomQuery,
  toShareableLink,
  mayDeleteData,
  getRoomRight,
} from '../../room/membership/invites/roomLink.ts';
import { formatRoomMembers } from '../../room/membership/seats/roomMembership.ts';
import { buildServerReport } from '../../room/membership/signalling/serverReport.ts';
import { newId } from '../../room/membership/signalling/signalling.ts';
import { epoch, sid as sidOf, type Zxid, zxid } from '../../core/wire/ids.ts';
import type { EventLog } from './eventLog.ts';
import { createRoomControl, wipeDisk } from './faultyTab.ts';
import { EventSharing } from '../../room/session/eventSharing.ts';
import { describeNewerData } from '../../room/session/restoreGuard.ts';
import type { RoomControl } from '../../room/control/roomControl.ts';
import { diskDatabaseName, readDiskOwner } from './disk/diskRecords.ts';
import { watchForDeletion } from './deletionWatch.ts';
import { DeletedError, convertStorageError } from './disk/diskFailure.ts';
import { MemberList } from './memberList.ts';
import { PendingPipe } from '../../room/transport/pendingPipe.ts';
import type { Pipe, PipeHandler } from '../../room/transport/pipe.ts';
import type { PipeHeader } from '../../room/transport/pipeMux.ts';
import type { RoomSession } from '../../room/session/roomSession.ts';
import { ServerRun } from './serverRun.ts';
import type { ServerWorker } from './serverWorker.ts';
import { TabClients } from './tabClients.ts';
import { TabDirectory } from './tabDirectory.ts';
import type { WorkerStatus } from './worker/workerMessages.ts';

/** Minimum interval between change notifications. Short enough to look immediate, and limits rendering under load. */
const CHANGE_INTERVAL_MS = 50;
const NOT_RUNNING: WorkerStatus = {
  state: 'LOOKING',
  leader: null,
  epoch: epoch(0),
  zxid: zxid(0n),
  loggedZxid: zxid(0n),
  serving: false,
};

const acceptsClients = ({ serving, readOnly }: WorkerStatus): boolean =>
  serving || readOnly === true;

/** The resources that `joinRoom` has opened for this tab. */
export interface TabParts {
  /** The page's address without its fragment. */
  readonly pageUrl: string;
  readonly seat: ClaimedSeat;
  readonly session: RoomSession;
  readonly worker: ServerWorker;
  readonly events: EventLog;
  readonly random: Random;
}

export class TabServer implements Admin {
  readonly sid: number;
  readonly shareUrl: string;
  /** For this tab's server only. See `reconfigureRoom`. */
  readonly superCredentials: string;
  readonly right: RoomRight;
  /** Whether the server answers reads while it has no leader. */
  readonly readOnlyMode: boolean;
  readonly directory: TabDirectory;
  /** ZooKeeper clients of this server and of the room's other servers. */
  readonly clients: TabClients;
  readonly eventSharing: EventSharing;
  readonly roomControl: RoomControl;
  /** Called after each start of the server, whoever asked for it. */
  onStart: (() => void) | null = null;
  readonly #link: RoomLink;
  readonly #seat: ClaimedSeat;
  readonly #session: RoomSession;
  readonly #worker: ServerWorker;
  readonly #events: EventLog;
  readonly #random: Random;
  readonly #members: MemberList;
  readonly #changeListeners = new Set<() => void>();
  #status = NOT_RUNNING;
  /**
   * The owner ids that this tab has used since the last start. Any other id means that another tab took over the disk.
   */
  #diskOwners: readonly string[] = [];
  readonly #run = new ServerRun({
    mayStart: () => !this.directory.held && this.newerData !== 'kept',
    start: () => this.#startWorker(),
    stop: () => this.#worker.stop(),
  });
  /** Its last zxid, from when it was found to be ahead of a restored room until its next start. */
  #newerZxid: Zxid | null;
  #isDiskDeleted = false;
  /** Null from a start until the server has opened its disk. */
  #stopDeletionWatch: (() => void) | null = null;
  #changePending = false;
  /** Connections that wait for the server to start serving. The list stays short, because callers time out. */
  #waitingDials: { header: PipeHeader; pipe: PendingPipe }[] = [];

  constructor(link: RoomLink, { pageUrl, seat, session, worker, events, random }: TabParts) {
    this.#link = link;
    this.#seat = seat;
    this.#session = session;
    this.#worker = worker;
    this.#events = events;
    this.#random = random;
    this.sid = seat.sid;
    this.superCredentials = `super:${newId(random)}`;
    this.right = getRoomRight(link);
    this.shareUrl = pageUrl + formatRoomQuery(link) + formatRoomLink(toShareableLink(link));
    this.readOnlyMode = link.readOnlyMode === true;
    this.#members = new MemberList(seat.sid, session, events);
    this.directory = this.#openDirectory();
    this.eventSharing = this.#shareEvents();
    this.#newerZxid = session.restoreGuard.keptZxid;
    if (this.#newerZxid !== null) {
      this.#status = { ...NOT_RUNNING, zxid: this.#newerZxid, loggedZxid: this.#newerZxid };
    }
    events.listen((records) => {
      if (!records.some(({ event }) => session.restoreGuard.observe(event))) return;
      this.#newerZxid = session.restoreGuard.keptZxid;
      this.stop();
    });
    this.start();
    this.clients = new TabClients(this, worker.clock, random, () => this.#changed());
    this.roomControl = createRoomControl(link, session, worker, this, events);
  }

  #shareEvents(): EventSharing {
    const { links } = this.#session;
    const sharing = new EventSharing({
      sid: this.sid,
      now: () => this.#worker.clock.now(),
      linked: () => links.linked(),
      send: (to, text) => links.sendEvents(to, text),
      close: (to) => links.closeEvents(to),
      watch: (topics, perSecondCount) =>
        this.#events.subscriptions.setRoomTopics(topics, perSecondCount),
    });
    this.#events.shareWith((records, missedCount) => sharing.own(records, missedCount));
    return sharing;
  }

  get voterCount(): number {
    return this.#session.roster.voters.sids.length;
  }

  status(): TabServerStatus {
    return {
      sid: sidOf(this.sid),
      ...this.#status,
      servers: this.#session.roster.voters.sids.map(sidOf),
      stopped:
        this.#newerZxid === null || this.running
          ? this.#run.stopReason
          : describeNewerData(this.#newerZxid),
    };
  }

  /** Null unless this server has writes that the rest of the room has lost. It cannot start while they are `kept`. */
  get newerData(): 'kept' | 'downloaded' | null {
    if (this.#newerZxid === null) return null;
    return this.#session.restoreGuard.keptZxid === null ? 'downloaded' : 'kept';
  }

  /** Gives up this server's data for the leader's. */
  wipeAndRejoin(): Promise<void> {
    return wipeDisk(this.directory, true);
  }

  members(): readonly Member[] {
    const { state, serving, readOnly, zxid: last, loggedZxid, epoch: current } = this.#status;
    const running = this.#run.running ? state : null;
    return this.#members.members({
      state: running,
      serving,
      readOnly,
      zxid: last,
      loggedZxid,
      epoch: current,
      hasDiverged: this.#status.hasDiverged,
      disk: this.#isDiskDeleted ? 'elsewhere' : 'here',
    });
  }

  /** A clause that explains why only tabs of this browser can join, or null if other browsers can join too. */
  get roomServerProblem(): string | null {
    return this.#session.serverProblem;
  }

  /** Whether this browser already had data for the room before this tab joined. */
  get knewRoom(): boolean {
    return this.#session.knewRoom;
  }

  /** Whether servers with another copy of the room's data are present. */
  get seesOtherHistory(): boolean {
    return this.#session.seating.histories.other !== null;
  }

  /** Gives up this browser's copy of the room. All its tabs then reload. */
  joinOtherHistory(): Promise<void> {
    return this.#session.seating.histories.joinOther();
  }

  /** The sids for which this browser has stored data, including replaced disks. */
  get storedSids(): readonly number[] {
    return Object.keys(this.#session.memory.record.held).map(Number);
  }

  /** The room's name, as in its link. */
  get room(): string {
    return this.#link.room;
  }

  get events(): readonly ServerRecord[] {
    return this.#events.records;
  }

  onChange(listener: () => void): () => void {
    this.#changeListeners.add(listener);
    return () => void this.#changeListeners.delete(listener);
  }

  onEvents(listener: (records: readonly ProbeRecord[]) => void): () => void {
    return this.#events.listen(listener);
  }

  roomEvents(): Promise<RoomEvents> {
    return Promise.resolve(this.eventSharing);
  }

  control(): Promise<ControlAdmin> {
    return Promise.resolve(this.roomControl);
  }

  watch(topics: readonly ProbeTopic[]): void {
    this.#events.subscriptions.setPageTopics(topics);
  }

  /** Starts the server on its data. Does nothing if it is running or its files are being modified. */
  start(): void {
    this.#run.start();
  }

  #startWorker(): void {
    const { sid, diskId, history } = this.#seat;
    const owner = newId(this.#random);
    this.#diskOwners = [owner];
    this.#newerZxid = null;
    // The Worker recreates a deleted disk, so reset the deletion watch.
    this.#stopDeletionWatch?.();
    this.#stopDeletionWatch = null;
    if (this.#isDiskDeleted) void this.#session.seating.restoreRecord();
    this.#isDiskDeleted = false;
    this.#worker.start({
      sid,
      members: this.#formatMembers(),
      superCredentials: this.superCredentials,
      readOnlyMode: this.readOnlyMode,
      databaseName: this.directory.databaseName,
      // If the browser has deleted the disk since, the server must not vote until a leader has synchronised it.
      disk: { diskId, history, trustEmpty: false },
      owner,
      watched: this.#events.subscriptions.topics,
      eventsPerSecondCount: this.#events.subscriptions.perSecondCount,
    });
    // Report now. The first state change comes only after the election, too late to show that the server is running.
    this.#session.setReport(this.report());
    this.onStart?.();
    this.#changed();
  }

  #formatMembers(): string {
    return formatRoomMembers(this.#link.servers, this.#session.roster.voters.current, this.sid);
  }

  /** Called twice a second. A server that has missed a reconfiguration may know none of the current voters. */
  tick(): void {
    const isLooking = this.running && this.#status.state === 'LOOKING';
    if (isLooking && this.#session.roster.voters.isDynamic) {
      this.#worker.learnMembers(this.#formatMembers());
    }
  }

  /** Whether this tab still owns the disk, meaning that no other tab has opened it since the last start. */
  async ownsDisk(): Promise<boolean> {
    const owner = await readDiskOwner(this.directory.databaseName);
    return typeof owner === 'string' && this.#diskOwners.includes(owner);
  }

  #openDirectory(): TabDirectory {
    const { sid, diskId } = this.#seat;
    const running = (): boolean => this.#run.running;
    return new TabDirectory(diskDatabaseName(this.#link.room, sid), diskId, {
      get running() {
        return running();
      },
      mayRestore: mayDeleteData(this.right),
      newOwner: () => {
        const owner = newId(this.#random);
        this.#diskOwners = [...this.#diskOwners, owner];
        return owner;
      },
      release: async (reason) => {
        await this.#session.restoreGuard.release();
        if (reason === 'replaced') this.#newerZxid = null;
        this.#changed();
      },
      start: () => this.start(),
      stop: () => this.stop(),
      takeSnapshot: () => this.#worker.takeSnapshot(),
      cancelSnapshot: () => this.#worker.cancelSnapshot(),
    });
  }

  /** Shuts the server down cleanly. The tab stays in the room and keeps its seat. */
  stop(): void {
    this.#run.stop();
  }

  inside(): Promise<ServerInside | null> {
    return this.#worker.inside();
  }

  get running(): boolean {
    return this.#run.running;
  }

  /** Called by `joinRoom` when the Worker reports a status. */
  statusChanged(status: WorkerStatus): void {
    const before = this.#status;
    this.#status = status;
    this.#stopDeletionWatch ??= watchForDeletion(
      this.directory.databaseName,
      this.#worker.clock,
      () => this.#diskDeleted(),
    );
    if (acceptsClients(status)) this.#connectWaitingDials();
    const isNews =
      before.state !== status.state ||
      before.serving !== status.serving ||
      before.readOnly !== status.readOnly ||
      before.hasDiverged !== status.hasDiverged ||
      before.epoch !== status.epoch;
    if (isNews) this.#session.setReport(this.report());
    this.#changed();
  }

  /** Called by `joinRoom` when the server has stopped. */
  serverStopped(failure: string | null): void {
    this.#status = {
      ...this.#status,
      state: 'LOOKING',
      leader: null,
      serving: false,
      readOnly: false,
      hasDiverged: undefined,
    };
    this.#session.setReport(null);
    const reason = this.#isDiskDeleted
      ? convertStorageError('', new DeletedError()).message
      : failure;
    this.#run.ended(reason ?? 'This server was told to stop.');
    this.directory.serverStopped();
    this.#changed();
  }

  #diskDeleted(): void {
    this.#isDiskDeleted = true;
    // A clean shutdown would wait for the disk.
    if (this.running) this.#worker.fault({ type: 'crash' });
    this.#changed();
  }

  /** Called when the room's members change. */
  membersChanged(): void {
    this.#worker.setEditors(this.roomControl.editors);
    this.#changed();
  }

  report(): ServerReport | null {
    if (!this.#run.running) return null;
    return buildServerReport(this.#status, this.#session.clients.count);
  }

  /** Connects to the client port of this tab's server, for a guest page that has been admitted. */
  openClientPipe(handler: PipeHandler): Pipe {
    return this.#dialOwnServer({ port: 'client', to: this.sid, from: 0 }, handler);
  }

  /** Connects this page to any server of the room. {@link TabClients} uses it. */
  dialFromPage(header: PipeHeader, handler: PipeHandler): Pipe {
    if (header.to === this.sid) return this.#dialOwnServer(header, handler);
    const pipe = this.#session.links.dial(header.to, header.port, handler);
    if (pipe !== null) return pipe;
    queueMicrotask(() => handler.closed(`no tab of this room is server ${header.to} now`));
    return { send: () => {}, close: () => {} };
  }

  /**
   * Connects to this tab's server once it is serving. Before that it would close the connection, and the client would
   * have to retry.
   */
  #dialOwnServer(header: PipeHeader, handler: PipeHandler): Pipe {
    const pipe = new PendingPipe(handler);
    if (acceptsClients(this.#status)) pipe.attach(this.#worker.open(header, pipe.linkHandler));
    else {
      this.#waitingDials = this.#waitingDials.filter((waiting) => !waiting.pipe.closed);
      this.#waitingDials.push({ header, pipe });
    }
    return pipe;
  }

  #connectWaitingDials(): void {
    for (const { header, pipe } of this.#waitingDials) {
      if (!pipe.closed) pipe.attach(this.#worker.open(header, pipe.linkHandler));
    }
    this.#waitingDials = [];
  }

  #changed(): void {
    if (this.#changePending) return;
    this.#changePending = true;
    this.#worker.clock.after(CHANGE_INTERVAL_MS, () => {
      this.#changePending = false;
      for (const listener of this.#changeListeners) listener();
    });
  }
}
