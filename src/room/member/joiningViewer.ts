/** A viewer's first steps: opens its session, waits for the room, and then connects the session to the {@link Viewer}. */

import type { Clock } from '../../core/ports/clock.ts';
import { VIEWER_ID } from '../../events/recording/index.ts';
import { sid as sidOf } from '../../core/wire/ids.ts';
import { EventSubscriptions } from '../session/eventSubscriptions.ts';
import { NO_DISKS, UnstoredRecord } from '../session/unstoredRecord.ts';
import type { RoomLink } from '../membership/invites/roomLink.ts';
import { RoomSession } from '../session/roomSession.ts';
import type { RoomSessionHandler, SessionWorld } from '../session/sessionWorld.ts';
import type { Sealer } from '../membership/signalling/sealing.ts';
import type { SeatRefusal } from '../membership/seats/seating.ts';
import { TICK_MS } from '../transport/peerLink.ts';
import type { TabId } from '../membership/signalling/messages.ts';
import { refusePipe } from '../transport/pipe.ts';
import { EventLog } from './eventLog.ts';
import { type MemberParts, forwardToMember } from './presentMember.ts';
import { Viewer } from './viewer.ts';

export class JoiningViewer {
  readonly session: RoomSession;
  readonly #parts: MemberParts;
  #viewer: Viewer | null = null;

  /** `unseated` is called if the room's servers now have another copy of the room, so that the page must start over. */
  constructor(
    tab: TabId,
    link: RoomLink,
    sealer: Sealer,
    world: Omit<SessionWorld, 'memory' | 'disks'>,
    handler: Pick<RoomSessionHandler, 'unseated' | 'waiting'>,
  ) {
    const { clock, random } = world;
    const events = new EventLog(new EventSubscriptions(() => {}), clock);
    const memory = new UnstoredRecord(link.servers);
    this.session = new RoomSession(
      tab,
      link,
      sealer,
      { ...world, memory, disks: NO_DISKS, isViewer: true },
      {
        ...handler,
        ...forwardToMember(() => this.#viewer),
        event: (event) => {
          if (this.#viewer !== null) events.addRoomEvent(sidOf(VIEWER_ID), event);
        },
        incoming: (_from, _port, pipe) => refusePipe(pipe),
        ownsDisk: () => Promise.resolve(false),
      },
    );
    this.#parts = { link, session: this.session, events, clock, random };
    this.#tickLater(clock);
  }

  /** Resolves with the viewer, or with the reason why it is not let in. See `Seating.watch`. */
  async join(hasWatched: boolean): Promise<Viewer | SeatRefusal> {
    return (await this.session.watch(hasWatched)) ?? (this.#viewer = new Viewer(this.#parts));
  }

  #tickLater(clock: Clock): void {
    clock.after(TICK_MS, () => {
      this.session.tick(null);
      this.#viewer?.tick();
      this.#tickLater(clock);
    });
  }
}
