/**
 * The connectivity check: two browsers find out whether they can reach each other directly or only through the room
 * server. It uses the same transports as a room, without joining one.
 */

import type { PeerLinkHandler } from '../../room/transport/peerLink.ts';
import { WebSocketSignalling } from '../../room/session/webSocketSignalling.ts';
import type { Clock } from '../../core/ports/clock.ts';
import { tryParseJson } from '../../core/base/json.ts';
import { Sealer } from '../../room/membership/signalling/sealing.ts';
import { newId } from '../../room/membership/signalling/signalling.ts';
import { SimplePeerLink } from './net/simplePeerLink.ts';
import { CryptoRandom } from './worker/workerWorld.ts';

export type ConnectivityState =
  /** The other browser has not connected yet. */
  | 'alone'
  /** This page cannot reach the room server. */
  | 'noServer'
  /** Both reach the room server, and are trying to connect directly. */
  | 'trying'
  | 'direct'
  /** The direct attempt timed out, so only the room server connects them. */
  | 'relayed'
  /** This browser has no WebRTC, so its tabs cannot be servers. */
  | 'noWebRtc'
  /** The other browser has no WebRTC. */
  | 'otherWithout';

/**
 * Timeout for a direct connection. WebRTC normally needs well under a second, or three through a distant TURN server.
 */
const DIRECT_WITHIN_MS = 6_000;
/** Sent instead of a signal if the sender has no WebRTC. */
const NO_WEB_RTC = 'noWebRtc';

const clock: Clock = {
  now: () => performance.now(),
  wallTime: () => Date.now(),
  after: (delayMs, task) => {
    const timer = setTimeout(task, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
  soon: (task) => {
    const timer = setTimeout(task);
    return { cancel: () => clearTimeout(timer) };
  },
};

/** The link only tests connectivity and carries no sockets. */
const NO_SOCKETS: Omit<PeerLinkHandler, 'up' | 'signal'> = {
  incoming: () => ({ message: () => {}, closed: () => {} }),
  moving: () => null,
  control: () => {},
  events: () => {},
  hopeless: () => {},
  closed: () => {},
};

/** Privacy tools remove the constructor, or make it throw. */
function canUseWebRtc(): boolean {
  try {
    new RTCPeerConnection().close();
    return true;
  } catch {
    return false;
  }
}

/**
 * Starts the check. Both browsers must use the same `key`. `onChange` is called with each new state. Returns a function
 * that stops the check.
 */
export function startConnectivityCheck(
  url: string,
  key: Uint8Array,
  onChange: (meeting: ConnectivityState) => void,
): () => void {
  const hasWebRtc = canUseWebRtc();
  const changed = (meeting: ConnectivityState): void =>
    onChange(!hasWebRtc && meeting === 'otherWithout' ? 'noWebRtc' : meeting);
  const random = new CryptoRandom();
  const sealer = new Sealer('check', key, random);
  /** Regenerated on each connection to the room server, so that the other pages restart too. */
  let self = newId(random);
  /**
   * Links to other pages with this key. There is usually one, but several phones may have scanned the QR code. A link
   * is null if either browser lacks WebRTC.
   */
  const links = new Map<string, SimplePeerLink | null>();

  const say = (to: string | null, signal: string | null): void =>
    channel.send(sealer.seal(JSON.stringify({ from: self, to, signal })), null);

  const greet = (to: string | null): void => say(to, hasWebRtc ? null : NO_WEB_RTC);

  /** Opens a WebRTC link. The page with the higher id makes the offer. */
  const linkTo = (other: string): SimplePeerLink => {
    let isDirect = false;
    const link = new SimplePeerLink(self > other, channel.iceServers, {
      ...NO_SOCKETS,
      up: () => {
        isDirect = true;
        changed('direct');
      },
      signal: (signal) => say(other, signal),
    });
    changed('trying');
    clock.after(DIRECT_WITHIN_MS, () => {
      if (links.get(other) === link && !isDirect) changed('relayed');
    });
    return link;
  };

  const met = (other: string, otherHasWebRtc: boolean): void => {
    const isPossible = hasWebRtc && otherHasWebRtc;
    links.set(other, isPossible ? linkTo(other) : null);
    if (!isPossible) changed('otherWithout');
    greet(other);
  };

  const endLinks = (): void => {
    for (const link of links.values()) link?.close();
    links.clear();
  };

  const channel = new WebSocketSignalling(
    () => new WebSocket(`${url}/${sealer.relayName}`),
    clock,
    {
      connected: () => {
        endLinks();
        self = newId(random);
        changed('alone');
        greet(null);
      },
      away: () => changed('noServer'),
      left: (other) => {
        links.get(other)?.close();
        links.delete(other);
        if (links.size === 0) changed('alone');
      },
      received: (sealed, identified) => {
        const word = readWord(tryParseJson(sealer.open(sealed) ?? ''));
        if (word === null) return;
        const { from, to, signal } = word;
        identified(from);
        if (to !== null && to !== self) return;
        if (!links.has(from)) met(from, signal !== NO_WEB_RTC);
        if (signal !== null) links.get(from)?.signal(signal);
      },
    },
  );
  return () => {
    channel.close();
    endLinks();
  };
}

interface Word {
  readonly from: string;
  /** Null for a broadcast. */
  readonly to: string | null;
  /** Null for a greeting. */
  readonly signal: string | null;
}

function readWord(value: unknown): Word | null {
  if (typeof value !== 'object' || value === null) return null;
  const { from, to, signal }: { from?: unknown; to?: unknown; signal?: unknown } = value;
  if (typeof from !== 'string') return null;
  return { from, to: textOrNull(to), signal: textOrNull(signal) };
}

const textOrNull = (value: unknown): string | null => (typeof value === 'string' ? value : null);
