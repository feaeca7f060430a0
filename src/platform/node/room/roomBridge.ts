/**
 * A room member without a seat, which connects local clients to the room's servers. Pages list it,
 * and a user who controls the room can remove it.
 */

import { hostname } from 'node:os';
import type { SessionId } from '../../../core/wire/ids.ts';
import { tryParseSessionId } from '../../../faults/sessionNames.ts';
import { RoomClient } from '../../../room/session/roomClient.ts';
import { DISCONNECT_BRIDGE_ORDER, RoomControl } from '../../../room/control/roomControl.ts';
import { RoomSession } from '../../../room/session/roomSession.ts';
import { getRoomRight, type RoomLink } from '../../../room/membership/invites/roomLink.ts';
import { Sealer } from '../../../room/membership/signalling/sealing.ts';
import { newId } from '../../../room/membership/signalling/signalling.ts';
import { refusePipe } from '../../../room/transport/pipe.ts';
import { UnstoredRecord } from '../../../room/session/unstoredRecord.ts';
import { WITHOUT_SERVER } from '../../../room/control/controlWorld.ts';
import type { RoomServers } from './clientPorts.ts';
import type { Invitation } from './invitation.ts';
import { nodeClock, nodeRandom } from '../nodeClock.ts';
import { clientWorld, createMemberWorld, formatSignallingLog } from './roomWorld.ts';

export interface RoomBridgeHandler {
  log(level: 'INFO' | 'WARN', text: string): void;
  /** A server has joined or left. */
  changed(): void;
  /** A user who controls the room has removed this bridge. */
  sentAway(): void;
  /** Whether the server's whole tab is paused, which it cannot report itself. */
  isTabFrozen?(sid: number): boolean;
}

/** Every page shows it, and a computer's name can be any text. */
export const getBridgeHost = (link: RoomLink): string =>
  getRoomRight(link) === 'watch' ? 'a viewer’s computer' : hostname();

export class RoomBridge implements RoomServers {
  /** Makes the bridge visible to the pages. */
  readonly #session: RoomSession;
  readonly #control: RoomControl;
  /** Connects to the servers. */
  readonly #client: RoomClient;

  constructor(invitation: Invitation, handler: RoomBridgeHandler) {
    const { link } = invitation;
    const sealer = new Sealer(link.room, link.key, nodeRandom);
    const world = createMemberWorld(invitation, sealer, new UnstoredRecord(link.servers));
    this.#session = new RoomSession(newId(nodeRandom), link, sealer, world, {
      event: (event) => {
        if (event.type === 'signalling') handler.log(...formatSignallingLog(event, invitation));
        if (event.type === 'problem') handler.log('WARN', event.message);
      },
      changed: () => {
        this.#control.membersChanged();
        handler.changed();
      },
      control: (member, text) => this.#control.received(member, text),
      incoming: (_from, _port, pipe) => refusePipe(pipe),
      ownsDisk: () => Promise.resolve(false),
      unseated: () => {},
      events: () => {},
      linkUp: () => {},
      tabGone: () => {},
    });
    const { roster, memory, tab, sharedFaults } = this.#session;
    this.#control = new RoomControl(
      { ...link, secret: null },
      {
        ...WITHOUT_SERVER,
        clock: nodeClock,
        random: nodeRandom,
        memory,
        tab,
        roster,
        sharedFaults,
        sid: 0,
        bridgeHost: getBridgeHost(link),

        carryOut: ({ line }) => {
          if (line !== DISCONNECT_BRIDGE_ORDER) return Promise.resolve('A bridge has no server.');
          // Deferred, so that the reply is sent first.
          nodeClock.soon(() => handler.sentAway());
          return Promise.resolve(null);
        },

        changed: () => {},
      },
    );
    this.#session.seating.follow();
    this.#client = new RoomClient(
      newId(nodeRandom),
      link,
      sealer,
      {
        ...clientWorld(invitation, sealer),
        isFrozen: (sid) => handler.isTabFrozen?.(sid) === true || this.#control.isFrozen(sid),
      },
      () => {},
    );
  }

  get network(): RoomServers['network'] {
    return this.#client.clientWorld.network;
  }

  get reachesRoomServer(): boolean {
    return this.#session.reachesServer;
  }

  get hasOtherVersion(): boolean {
    return this.#session.hasOtherVersion;
  }

  get voters(): readonly number[] {
    return this.#session.roster.voters.sids;
  }

  isHere(sid: number): boolean {
    return this.#session.roster.holderOf(sid) !== null;
  }

  isHeld(session: SessionId): boolean {
    return this.#session.sharedFaults.inForce.some(
      ({ fault }) =>
        fault.kind === 'clientDelay' &&
        fault.delayMs === Infinity &&
        tryParseSessionId(fault.client) === session,
    );
  }

  leave(): void {
    this.#client.leave();
    this.#session.leave();
  }
}
