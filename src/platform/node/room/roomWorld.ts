/**
 * What a room session needs from a Node process. Node has no WebRTC, so both signalling and peer
 * links go through the room server.
 */

import { WebSocket } from 'ws';
import type { SocketToRoomServer } from '../../../room/transport/relayConnection.ts';
import { RelayLink } from '../../../room/transport/relayLink.ts';
import { relaySocketOpener } from '../../../room/transport/relaySocket.ts';
import type { ClientWorld } from '../../../room/session/roomClient.ts';
import type { SessionMemory, SessionWorld } from '../../../room/session/sessionWorld.ts';
import { WebSocketSignalling } from '../../../room/session/webSocketSignalling.ts';
import type { RoomEvent } from '../../../core/ports/probe.ts';
import type { SeatDisks } from '../../../room/membership/seats/seatDisks.ts';
import type { Sealer } from '../../../room/membership/signalling/sealing.ts';
import { NO_DISKS } from '../../../room/session/unstoredRecord.ts';
import type { Invitation } from './invitation.ts';
import { nodeClock, nodeRandom } from '../nodeClock.ts';
import type { PeerLink, PeerLinkHandler } from '../../../room/transport/peerLink.ts';
import type { Pipe } from '../../../room/transport/pipe.ts';

/**
 * How long a client tolerates a silent peer link. It can be long, because ZooKeeper clients ping their server and
 * disconnect by themselves if it does not answer.
 */
const FORGIVEN_SILENCE_MS = 10_000;

const CERTIFICATE_HINT =
  ' If its certificate is from tabkeeper --https, save it in a file, and name that in NODE_EXTRA_CA_CERTS.';

/** Creates the environment for a room member. One without a server has no `disks`. */
export const createMemberWorld = (
  invitation: Invitation,
  sealer: Sealer,
  memory: SessionMemory,
  disks: SeatDisks = NO_DISKS,
): SessionWorld => ({
  ...transports(invitation, `signal/${sealer.relayName}`),
  memory,
  // No other member shares this process's storage, so every seat lock is free.
  locks: {
    areReal: true,
    seat: () => Promise.resolve({ real: true, release: () => {} }),
    watch: () => () => {},
  },
  disks,
  device: 'Node',
});

/** Creates the environment for a room client, which does not appear in the member list. */
export const clientWorld = (invitation: Invitation, sealer: Sealer): ClientWorld => ({
  ...transports(invitation, `signal/${sealer.relayName}/client`),
  isProgram: true,
  forgivenSilenceMs: FORGIVEN_SILENCE_MS,
});

function transports({ link, roomServer }: Invitation, signallingPath: string): ClientWorld {
  const openSocket = relaySocketOpener(`${roomServer}relay`, connect);
  return {
    clock: nodeClock,
    random: nodeRandom,
    makeLink: (kind, id, opens, handler, key = link.key) => {
      switch (kind) {
        case 'relay':
          return new RelayLink({ id, key, random: nodeRandom }, opens, openSocket, handler);
        case 'webrtc':
          return new NoWebRtc(handler);
        case 'broadcast':
          return { refused: 'a program is in no browser' };
      }
    },
    nearby: () => ({ kind: 'broadcast', send: () => {}, close: () => {} }),
    roomServer: (handler, suffix) =>
      new WebSocketSignalling(
        () => connect(roomServer + signallingPath + (suffix ?? '')) as SocketToRoomServer,
        nodeClock,
        handler,
      ),
  };
}

function connect(url: string): WebSocket {
  const socket = new WebSocket(url, { perMessageDeflate: false });
  // A `close` event follows every error. Without a listener, the error would crash the process.
  socket.on('error', () => undefined);
  return socket;
}

/**
 * The log line for a signalling event. The page's own wording is about tabs, and does not fit a
 * process.
 */
export function formatSignallingLog(
  { server, reason }: Extract<RoomEvent, { type: 'signalling' }>,
  { roomServer }: Invitation,
): [level: 'INFO' | 'WARN', text: string] {
  if (server === 'connected') return ['INFO', 'Connected to the room server.'];
  const address = roomServer.replace(/^ws/, 'http');
  // The event does not carry the cause, and Node does not trust the certificate of `--https`.
  const hint = address.startsWith('https:') ? CERTIFICATE_HINT : '';
  return ['WARN', `No connection to the room server at ${address} (${reason}); retrying.${hint}`];
}

/** Stands in for a WebRTC link, and fails at once. */
class NoWebRtc implements PeerLink {
  readonly kind = 'webrtc';
  readonly pipeCount = 0;
  readonly movable = new Map<number, never>();
  readonly begun = false;
  readonly #failure;

  constructor(handler: PeerLinkHandler) {
    this.#failure = nodeClock.soon(() => handler.hopeless('a program has no WebRTC'));
  }

  open(): Pipe {
    throw new Error('sockets are opened on links that are up');
  }

  sendControl(): void {}

  sendEvents(): boolean {
    return false;
  }

  closeEvents(): void {}

  signal(): void {}

  close(): void {
    this.#failure.cancel();
  }
}
