/** What a server's member and a viewer have in common: the member list, the room's events and past, and clients' ports. */

import type { Clock } from '../../core/ports/clock.ts';
import type { World } from '../../core/ports/world.ts';
import type { KnownStatus } from '../../core/ports/serverStatus.ts';
import { ROOT } from '../../core/tree/paths.ts';
import type { Random } from '../../core/ports/random.ts';
import { ViewerFilter } from '../../events/recording/index.ts';
import { sid as sidOf, zxid as zxidOf } from '../../core/wire/ids.ts';
import { EventFeed } from '../session/eventReceiver.ts';
import { EventSharing } from '../session/eventSharing.ts';
import type { FaultEvents } from '../control/faultEvents.ts';
import type { Member, TabServerStatus } from '../membership/admin.ts';
import type { PastExchange } from '../session/past/pastExchange.ts';
import type { Pipe, PipeHandler } from '../transport/pipe.ts';
import type { PipeHeader } from '../transport/pipeMux.ts';
import { PipeNetwork } from '../transport/pipeNetwork.ts';
import type { RoomControl } from '../control/roomControl.ts';
import type { RoomLink } from '../membership/invites/roomLink.ts';
import type { RoomSession } from '../session/roomSession.ts';
import type { RoomSessionHandler } from '../session/sessionWorld.ts';
import type { TabId } from '../membership/signalling/messages.ts';
import type { DeviceStore } from './memberPlatform.ts';
import type { EventLog } from './eventLog.ts';
import { LastReports } from './lastReports.ts';
import { MemberList } from './memberList.ts';
import { VoterDevices } from './voterDevices.ts';
import { connectPast } from './memberPast.ts';
import { recordFaults } from './faultRecording.ts';

/** Minimum interval between change notifications. Short enough to look immediate, and limits rendering under load. */
const CHANGE_INTERVAL_MS = 50;

const HIDING_ALL_NAMES = new ViewerFilter([ROOT]);

export interface MemberParts {
  readonly link: RoomLink;
  readonly session: RoomSession;
  readonly events: EventLog;
  readonly clock: Clock;
  readonly random: Random;
}

export abstract class PresentMember<Parts extends MemberParts = MemberParts> {
  /** `VIEWER_ID` for a viewer. */
  readonly sid: number;
  readonly parts: Parts;
  /** The ports for creating clients of any server in the room. Server 2 has the address `tab-2:2181`. */
  readonly clientWorld: Pick<World, 'clock' | 'network' | 'random'>;
  readonly eventSharing: EventSharing;
  readonly faultEvents: FaultEvents;
  readonly past: PastExchange;
  abstract readonly control: RoomControl;

  readonly #members: MemberList;
  readonly #lastReports = new LastReports();
  readonly #changeListeners = new Set<() => void>();
  #changePending = false;

  constructor(sid: number, parts: Parts, deviceStore?: DeviceStore) {
    const { session, clock, random } = parts;
    this.sid = sid;
    this.parts = parts;
    const network = new PipeNetwork(0, (header, handler) => this.dial(header, handler), clock);
    this.clientWorld = { clock, network, random };
    this.#members = new MemberList(sid, session, new VoterDevices(deviceStore));
    const feed = new EventFeed();
    this.faultEvents = recordFaults(this, feed);
    this.past = connectPast(this);
    this.eventSharing = this.#shareEvents(feed);
  }

  abstract status(): TabServerStatus;

  /** Connects a client of this member to any server of the room. */
  abstract dial(header: PipeHeader, handler: PipeHandler): Pipe;

  /** Call when a member, a peer link or the room's settings may have changed. */
  abstract membersChanged(): void;

  /** The status of this member's own server. Null for a viewer. */
  protected abstract get ownStatus(): KnownStatus | null;

  /** Removes what a viewer may not see. Unless this member's server knows better, that includes every name. */
  get viewerFilter(): ViewerFilter {
    return HIDING_ALL_NAMES;
  }

  /** Whether the transfer of a past must wait, because this member's server has more urgent work. */
  get isBusy(): boolean {
    return false;
  }

  #shareEvents(feed: EventFeed): EventSharing {
    const { session, events, clock } = this.parts;
    const sharing = new EventSharing({
      sid: this.sid,
      clock,
      links: session.links,
      feed,
      faultEvents: this.faultEvents,
      past: this.past,
      lastReports: {
        toJson: () => this.#lastReports.toJson(),
        adopt: (json, from) => {
          this.#lastReports.adopt(json, from);
          this.changed();
        },
      },
      viewerFilter: () => this.viewerFilter,
      watch: (topics, perSecondCount) => events.subscriptions.setRoomTopics(topics, perSecondCount),
    });
    feed.listen((batch) => this.#lastReports.readEvents(batch));
    events.shareWith((records, missedCount) => sharing.own(records, missedCount));
    return sharing;
  }

  protected get votersStatus(): Pick<TabServerStatus, 'servers' | 'votersVersion'> {
    const { voters } = this.parts.session.roster;
    return {
      servers: voters.sids.map(sidOf),
      votersVersion: zxidOf(BigInt(`0x${voters.current.version}`)),
    };
  }

  /** See `Admin.members`. */
  members(): readonly Member[] {
    return this.#members.members(this.ownStatus).map((one) => this.#lastReports.complete(one));
  }

  /** Calls `listener` soon after each change of the status, the members or the faults. Returns an unsubscribe function. */
  onChange(listener: () => void): () => void {
    this.#changeListeners.add(listener);
    return () => void this.#changeListeners.delete(listener);
  }

  /** Call twice a second, after the session's own tick. */
  tick(): void {
    if (this.#members.findUnmetVoters(this.parts.clock.now())) this.changed();
    if (this.#members.haveOverdueChanged()) this.changed();
  }

  linkUp(tab: TabId, sid: number): void {
    this.eventSharing.linkUp(tab, sid);
    this.control.shownReplays.sendTo(tab);
  }

  /** Notifies the listeners of {@link onChange}. */
  changed(): void {
    const { reachesServer } = this.parts.session;
    this.#lastReports.update(this.#members.voters(this.ownStatus), reachesServer);
    if (this.#changePending) return;
    this.#changePending = true;
    this.parts.clock.after(CHANGE_INTERVAL_MS, () => {
      this.#changePending = false;
      this.notify();
    });
  }

  protected notify(): void {
    for (const listener of this.#changeListeners) listener();
  }
}

/** The calls of a session that go to its member. They are dropped until there is one. */
export const forwardToMember = (
  find: () => PresentMember | null,
): Pick<RoomSessionHandler, 'changed' | 'events' | 'control' | 'linkUp' | 'tabGone'> => ({
  changed: () => find()?.membersChanged(),
  events: (from, sid, text) => find()?.eventSharing.received(from, sid, text),
  control: (member, text) => find()?.control.received(member, text),
  linkUp: (tab, sid) => find()?.linkUp(tab, sid),
  tabGone: (tab) => find()?.eventSharing.tabGone(tab),
});
