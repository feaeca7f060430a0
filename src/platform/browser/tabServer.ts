/**
 * A page's access to its server and room: the `Admin` port, ZooKeeper clients, event sharing, room control, and
 * starting and stopping the server. Created by `joinRoom`.
 */

import type { ServerInside } from '../../core/ports/inside.ts';
import type { ProbeRecord, ProbeTopic, ServerRecord } from '../../core/ports/probe.ts';
import type { RoomControl } from '../../room/control/roomControl.ts';
import type { JoiningMember } from '../../room/member/joiningMember.ts';
import type { SeatedMember } from '../../room/member/seatedMember.ts';
import type {
  Admin,
  ControlAdmin,
  Member,
  RoomEvents,
  TabServerStatus,
} from '../../room/membership/admin.ts';
import type { ClaimedSeat } from '../../room/membership/seats/claimSeat.ts';
import type { RoomLink, RoomRight } from '../../room/membership/invites/roomLink.ts';
import {
  formatRoomLink,
  formatRoomQuery,
  toShareableLink,
  getRoomRight,
  isBareAddress,
} from '../../room/membership/invites/roomLink.ts';
import type { EventSharing } from '../../room/session/eventSharing.ts';
import type { DeviceStore } from '../../room/member/memberPlatform.ts';
import type { RoomSession } from '../../room/session/roomSession.ts';
import type { Pipe, PipeHandler } from '../../room/transport/pipe.ts';
import { DeletedError, convertStorageError } from './disk/diskFailure.ts';
import type { ServerWorker } from './serverWorker.ts';
import { TabClients } from './tabClients.ts';
import { TabDirectory } from './tabDirectory.ts';

/** The resources that `joinRoom` has opened for this tab. */
export interface TabParts {
  /** The page's address without its fragment. */
  readonly pageUrl: string;
  readonly seat: ClaimedSeat;
  readonly joining: JoiningMember;
  readonly worker: ServerWorker;
  readonly deviceStore: DeviceStore;
  /** Downloads the code for an action, with the page's retries and notices. */
  readonly loadCode: <Code>(name: string, load: () => Promise<Code>) => Promise<Code>;
}

export class TabServer implements Admin {
  readonly sid: number;
  readonly shareUrl: string;
  readonly right: RoomRight;
  /** Whether the server answers reads while it has no leader. */
  readonly readOnlyMode: boolean;
  readonly directory: TabDirectory;
  /** ZooKeeper clients of this server and of the room's other servers. */
  readonly clients: TabClients;
  readonly eventSharing: EventSharing;
  readonly roomControl: RoomControl;
  readonly member: SeatedMember;
  readonly #link: RoomLink;
  readonly #session: RoomSession;
  readonly #worker: ServerWorker;

  constructor(link: RoomLink, { pageUrl, seat, joining, worker, loadCode, deviceStore }: TabParts) {
    this.#link = link;
    this.#session = joining.session;
    this.#worker = worker;
    this.sid = seat.sid;
    this.right = getRoomRight(link);
    this.shareUrl = pageUrl + formatRoomQuery(link) + formatRoomLink(toShareableLink(link));
    this.readOnlyMode = link.readOnlyMode === true;
    const member = joining.occupy(seat, {
      start: (options) => worker.start({ ...options, ...this.directory.acquire() }),
      wipe: () => this.directory.wipe(),
      loadReconfigurer: () =>
        loadCode(
          'the code that changes the voters',
          () => import('../../room/control/reconfigurer.ts'),
        ),
      statusChanged: () => this.directory.opened(),
      deviceStore,
    });
    this.member = member;
    this.eventSharing = member.eventSharing;
    this.roomControl = member.control;
    this.directory = new TabDirectory(seat, member, worker);
    this.start();
    this.clients = new TabClients(this, member.clientWorld, () => member.changed());
  }

  get voterCount(): number {
    return this.#session.roster.voters.sids.length;
  }

  status(): TabServerStatus {
    const status = this.member.status();
    if (this.directory.isUnreadable) return { ...status, hasUnreadableData: true };
    if (!this.directory.isDeleted || this.running || this.newerData !== null) return status;
    return { ...status, stopped: convertStorageError('', new DeletedError()).message };
  }

  get newerData(): SeatedMember['newerData'] {
    return this.member.newerData;
  }

  /** Gives up this server's data for the leader's. */
  wipeAndRejoin(): Promise<void> {
    return this.member.wipe(true);
  }

  members(): readonly Member[] {
    const members = this.member.members();
    if (!this.directory.isDeleted) return members;
    return members.map((each) => (each.isSelf ? { ...each, disk: 'elsewhere' } : each));
  }

  /** A clause that explains why only tabs of this browser can join, or null if other browsers can join too. */
  get roomServerProblem(): string | null {
    return this.#session.serverProblem;
  }

  /** Whether the device has only just woken, so that missing servers may be back in a moment. */
  get isWaking(): boolean {
    return this.#session.isWaking;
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

  /** Whether the tab only watches because it was opened with another browser's address. */
  get hasBareAddress(): boolean {
    return isBareAddress(this.#link);
  }

  /** The room's name, as in its link. */
  get room(): string {
    return this.#link.room;
  }

  get events(): readonly ServerRecord[] {
    return this.member.parts.events.records;
  }

  onChange(listener: () => void): () => void {
    return this.member.onChange(listener);
  }

  onEvents(listener: (records: readonly ProbeRecord[]) => void): () => void {
    return this.member.parts.events.listen(listener);
  }

  roomEvents(): Promise<RoomEvents> {
    return Promise.resolve(this.eventSharing);
  }

  control(): Promise<ControlAdmin> {
    return Promise.resolve(this.roomControl);
  }

  watch(topics: readonly ProbeTopic[]): void {
    this.member.parts.events.subscriptions.setPageTopics(topics);
  }

  /** Starts the server on its data. Does nothing if it is running or its files are being modified. */
  start(): void {
    this.member.run.start();
  }

  /** Shuts the server down cleanly. The tab stays in the room and keeps its seat. */
  stop(): void {
    this.member.run.stop();
  }

  inside(): Promise<ServerInside | null> {
    return this.#worker.inside();
  }

  get running(): boolean {
    return this.member.run.running;
  }

  /** Connects to the client port of this tab's server, for a guest page that has been admitted. */
  openClientPipe(handler: PipeHandler): Pipe {
    return this.member.dial({ port: 'client', to: this.sid, from: 0, isGuest: true }, handler);
  }
}
