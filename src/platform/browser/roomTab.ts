/** A page's access to its room, whether or not its tab runs a server: members, events, room control and ZooKeeper clients. */

import {
  type RoomRight,
  formatRoomLink,
  formatRoomQuery,
  getRoomRight,
  isBareAddress,
  toShareableLink,
} from '../../room/membership/invites/roomLink.ts';
import type {
  ControlAdmin,
  Member,
  RoomAdmin,
  RoomEvents,
  TabServerStatus,
} from '../../room/membership/admin.ts';
import type { EventSharing } from '../../room/session/eventSharing.ts';
import type { Pipe, PipeHandler } from '../../room/transport/pipe.ts';
import type { PresentMember } from '../../room/member/presentMember.ts';
import type { ProbeRecord, ProbeTopic, ServerRecord } from '../../core/ports/probe.ts';
import type { RoomControl } from '../../room/control/roomControl.ts';
import type { RoomSession } from '../../room/session/roomSession.ts';
import type { ServerInside } from '../../core/ports/inside.ts';
import { TabClients } from './tabClients.ts';
import type { TabServer } from './tabServer.ts';

export class RoomTab<Own extends PresentMember = PresentMember> implements RoomAdmin {
  /** `VIEWER_ID` in a viewer's tab. */
  readonly sid: number;
  readonly shareUrl: string;
  readonly right: RoomRight;
  /** Whether the servers answer reads while they have no leader. */
  readonly readOnlyMode: boolean;
  /** ZooKeeper clients of this tab's server and of the room's other servers. */
  readonly clients: TabClients;
  readonly eventSharing: EventSharing;
  readonly roomControl: RoomControl;
  readonly member: Own;
  /** This same object if the tab runs a server, and null in a viewer's tab. */
  readonly withServer: TabServer | null = null;

  /** `pageUrl` is the page's address without its fragment. */
  constructor(member: Own, pageUrl: string) {
    const { link } = member.parts;
    this.member = member;
    this.sid = member.sid;
    this.right = getRoomRight(link);
    this.shareUrl = pageUrl + formatRoomQuery(link) + formatRoomLink(toShareableLink(link));
    this.readOnlyMode = link.readOnlyMode === true;
    this.eventSharing = member.eventSharing;
    this.roomControl = member.control;
    this.clients = new TabClients(this, member.clientWorld, () => member.changed());
  }

  protected get session(): RoomSession {
    return this.member.parts.session;
  }

  get voterCount(): number {
    return this.session.roster.voters.sids.length;
  }

  status(): TabServerStatus {
    return this.member.status();
  }

  members(): readonly Member[] {
    return this.member.members();
  }

  /** A clause that explains why only tabs of this browser can join, or null if other browsers can join too. */
  get roomServerProblem(): string | null {
    return this.session.serverProblem;
  }

  /** Whether the device has only just woken, so that missing servers may be back in a moment. */
  get isWaking(): boolean {
    return this.session.isWaking;
  }

  /** Whether the tab only watches because it was opened with another browser's address. */
  get hasBareAddress(): boolean {
    return isBareAddress(this.member.parts.link);
  }

  /** The room's name, as in its link. */
  get room(): string {
    return this.member.parts.link.room;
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

  inside(): Promise<ServerInside | null> {
    return Promise.resolve(null);
  }

  /** Connects to the client port of this tab's server or a viewer's voter, for a guest page that has been admitted. */
  openClientPipe(handler: PipeHandler): Pipe {
    return this.member.dial({ port: 'client', to: this.sid, from: 0, isGuest: true }, handler);
  }
}
