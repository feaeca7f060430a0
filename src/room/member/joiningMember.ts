/** A member's first steps: opens its session, claims a seat, and then connects the session and the server to the {@link SeatedMember}. */

import type { RoomEvent } from '../../core/ports/probe.ts';
import { sid as sidOf } from '../../core/wire/ids.ts';
import { getRoomRight, type RoomLink } from '../membership/invites/roomLink.ts';
import type { ClaimedSeat, ClaimResult } from '../membership/seats/claimSeat.ts';
import { toRoomMembership } from '../membership/seats/roomMembership.ts';
import type { TabId } from '../membership/signalling/messages.ts';
import type { Sealer } from '../membership/signalling/sealing.ts';
import { EventSubscriptions } from '../session/eventSubscriptions.ts';
import { RoomSession } from '../session/roomSession.ts';
import type { RoomSessionHandler, SessionWorld } from '../session/sessionWorld.ts';
import { EventLog } from './eventLog.ts';
import type { MemberServer, SeatPlatform } from './memberPlatform.ts';
import { SeatedMember, type SeatedParts } from './seatedMember.ts';
import { forwardToMember } from './presentMember.ts';

export type JoinHandler = Pick<RoomSessionHandler, 'event' | 'ownsDisk' | 'unseated' | 'waiting'>;

export class JoiningMember {
  readonly session: RoomSession;
  readonly #parts: SeatedParts;
  #seated: SeatedMember | null = null;

  constructor(
    tab: TabId,
    link: RoomLink,
    sealer: Sealer,
    world: SessionWorld,
    server: MemberServer,
    handler: JoinHandler,
  ) {
    const { clock, random } = world;
    const watch = ({ topics, perSecondCount }: EventSubscriptions): void =>
      server.watch(topics, perSecondCount);
    const events = new EventLog(new EventSubscriptions(watch), clock);
    watch(events.subscriptions);
    const session: RoomSession = new RoomSession(tab, link, sealer, world, {
      ...handler,
      ...forwardToMember(() => this.#seated),
      incoming: (from, port, pipe) =>
        server.accept({ port, to: session.seat?.sid ?? 0, from }, pipe),
    });
    server.listen({
      status: (status) => this.#seated?.statusChanged(status),
      stopped: (failure) => this.#seated?.serverStopped(failure),
      events: (records, missedCount) => events.add(records, missedCount),
      protectedPaths: (paths) => this.#seated?.protectedPathsChanged(paths),
      reconfigured: (config) => session.roster.voters.learn(toRoomMembership(link.servers, config)),
      tick: () => (this.#seated === null ? session.tick(null) : this.#seated.tick()),
      dial: ({ to, port }, pipeHandler) => session.links.dial(to, port, pipeHandler),
    });
    this.session = session;
    this.#parts = { link, session, server, events, clock, random };
  }

  /** `lastSid` is the seat to try first. `isNewRoom`: this member has just created the link. */
  claimSeat(
    lastSid: number | null,
    isNewRoom = false,
    wantsNewObserver = false,
  ): Promise<ClaimResult> {
    const { link } = this.#parts;
    const { observer } = link;
    const mayControl = getRoomRight(link) === 'control';
    const request = { sid: link.sid, observer, lastSid, wantsNewObserver, mayControl };
    return this.session.join(request, isNewRoom);
  }

  /** Creates the member for a claimed seat. It does not start the server; the caller does that. */
  occupy(seat: ClaimedSeat, platform: SeatPlatform): SeatedMember {
    return (this.#seated = new SeatedMember(seat, this.#parts, platform));
  }

  /** Adds an event of the session to those that pages show. Events before the seat is claimed are dropped. */
  record(event: RoomEvent): void {
    const { seat } = this.session;
    if (seat !== null) this.#parts.events.addRoomEvent(sidOf(seat.sid), event);
  }
}
