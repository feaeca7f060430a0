/** Opens a {@link RoomClient} in a browser. It needs no Worker, storage or lock, so it starts quickly on a phone. */

import { RoomClient } from '../../room/session/roomClient.ts';
import type { RoomLink } from '../../room/membership/invites/roomLink.ts';
import { Sealer } from '../../room/membership/signalling/sealing.ts';
import { newId, type SignallingChannel } from '../../room/membership/signalling/signalling.ts';
import { createRoomTransports } from './net/peerLinks.ts';
import { BroadcastSignalling } from './net/broadcastSignalling.ts';
import { CryptoRandom, WorkerClock } from './worker/workerWorld.ts';

/**
 * If `signallingUrl` is null, only servers in this browser are reachable. `changed` is passed to {@link RoomClient}.
 * Set `isCrowded` if the page opens so many clients that their broadcasts would interfere; they then signal only
 * through the room server.
 */
export function openRoomClient(
  link: RoomLink,
  signallingUrl: string | null,
  changed: () => void,
  isCrowded = false,
): RoomClient {
  const clock = new WorkerClock();
  const random = new CryptoRandom();
  const sealer = new Sealer(link.room, link.key, random);
  const { relayName } = sealer;
  const tab = newId(random);
  return new RoomClient(
    tab,
    link,
    sealer,
    {
      clock,
      random,
      ...createRoomTransports(signallingUrl, `${relayName}/client`, link.key, clock, random),
      nearby: (received) =>
        isCrowded ? NOBODY_NEARBY : new BroadcastSignalling(relayName, tab, received),
    },
    changed,
  );
}

const NOBODY_NEARBY: SignallingChannel = { kind: 'broadcast', send: () => {}, close: () => {} };
