/** How a page reaches other tabs: signalling through the room server, and peer links over WebRTC, BroadcastChannel or the relay. */

import { errorMessage } from '../../../core/base/errors.ts';
import type { Clock } from '../../../core/ports/clock.ts';
import type { IceServer } from '../../../room/membership/signalling/iceServers.ts';
import type { SessionWorld } from '../../../room/session/sessionWorld.ts';
import { WebSocketSignalling } from '../../../room/session/webSocketSignalling.ts';
import type { LinkPairWorld } from '../../../room/transport/linkPair.ts';
import type { PeerLink, PeerLinkHandler, RefusedLink } from '../../../room/transport/peerLink.ts';
import { RelayLink } from '../../../room/transport/relayLink.ts';
import { relaySocketOpener } from '../../../room/transport/relaySocket.ts';
import type { Random } from '../../../core/ports/random.ts';
import { pageWebSockets } from './webSocketFault.ts';
import { BroadcastLink } from './broadcastLink.ts';
import { SimplePeerLink } from './simplePeerLink.ts';
import { setWebRtcRefusal } from './webRtcRefusal.ts';

/** The room server's relay, and the key that encrypts links through it. */
interface RelayAccess {
  /** `ws(s)://host/relay` */
  readonly url: string;
  readonly key: Uint8Array;
  readonly random: Random;
}

/**
 * Creates a session's transports. `serverUrl` is null if there is no room server. `path` is the room's signalling
 * endpoint, relative to `serverUrl`.
 */
export function createRoomTransports(
  serverUrl: string | null,
  path: string,
  key: Uint8Array,
  clock: Clock,
  random: Random,
): Pick<SessionWorld, 'makeLink' | 'roomServer'> {
  if (serverUrl === null) return { makeLink: createPeerLinkFactory(null), roomServer: null };
  let signalling: WebSocketSignalling | null = null;
  const relay = { url: new URL('relay', serverUrl).href, key, random };
  return {
    makeLink: createPeerLinkFactory(relay, () => signalling?.iceServers ?? []),
    roomServer: (handler, suffix) => {
      const openSocket = (): WebSocket => openWebSocket(`${serverUrl}/${path}${suffix ?? ''}`);
      const channel = new WebSocketSignalling(openSocket, clock, handler);
      signalling ??= channel;
      return channel;
    },
  };
}

/** `relay` is null if there is no room server. */
export function createPeerLinkFactory(
  relay: RelayAccess | null,
  iceServers: () => readonly IceServer[] = () => [],
): LinkPairWorld['makeLink'] {
  return (kind, id, opens, handler, relayKey) => {
    switch (kind) {
      case 'broadcast':
        return new BroadcastLink(id, opens, handler);
      case 'relay': {
        if (relay === null) return { refused: 'there is no room server' };
        const openSocket = relaySocketOpener(relay.url, openWebSocket);
        return new RelayLink(
          { id, ...relay, key: relayKey ?? relay.key },
          opens,
          openSocket,
          handler,
        );
      }
      case 'webrtc':
        return makeWebRtcLink(opens, iceServers(), handler);
    }
  };
}

function openWebSocket(url: string): WebSocket {
  const socket = new WebSocket(url);
  pageWebSockets.watch(socket, url);
  return socket;
}

function makeWebRtcLink(
  opens: boolean,
  iceServers: readonly IceServer[],
  handler: PeerLinkHandler,
): PeerLink | RefusedLink {
  // Extensions switch WebRTC off by overwriting the constructor.
  if (typeof RTCPeerConnection !== 'function') return { refused: 'this browser has no WebRTC' };
  try {
    const link = new SimplePeerLink(opens, iceServers, handler);
    setWebRtcRefusal(null);
    return link;
  } catch (error) {
    // Chromium's limit is an UnknownError. Privacy tools and policies throw anything else, and a new tab would not help.
    if (!(error instanceof DOMException) || error.name !== 'UnknownError') {
      return { refused: `this browser blocks WebRTC (${errorMessage(error)})` };
    }
    setWebRtcRefusal(error.message);
    return {
      refused: `this browser opens no more WebRTC connections for this tab (${error.message}): close it and open the room’s link again`,
    };
  }
}
