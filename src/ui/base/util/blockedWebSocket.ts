/**
 * The advice for a guest whose WebSockets do not open. A page cannot see why they fail, so the
 * advice lists possible causes, the likeliest first.
 */

import { createSubscriber } from 'svelte/reactivity';
import { detectOwnDevice } from '../../../platform/browser/detectDevice.ts';
import { pageWebSockets } from '../../../platform/browser/net/webSocketFault.ts';
import { NO_ANSWER_REASON, UNREACHABLE_REASON } from '../../../room/transport/relayConnection.ts';
import { isLocalHost, isLoopback, isQuickTunnelHost } from './localNetwork.ts';

const subscribe = createSubscriber((update) => pageWebSockets.onChange(update));

/** Only Apple's devices have iCloud Private Relay. */
export function mayUsePrivateRelay(): boolean {
  const device = detectOwnDevice();
  return device === 'iPhone' || device === 'iPad' || device === 'Mac';
}

/**
 * Returns advice if WebSockets to the room server that served this page seem to be blocked, and
 * otherwise null. `problem` is the clause that says why the room server cannot be used. Reactive.
 *
 * The page may have come from the cache, so having loaded does not prove that the room server is
 * running.
 */
export function describeBlockedWebSocket(problem: string | null): string | null {
  subscribe();
  const { fault } = pageWebSockets;
  const { host, hostname } = location;
  if (problem !== NO_ANSWER_REASON && problem !== UNREACHABLE_REASON) return null;
  if (fault?.kind !== 'noneOpened' || fault.host !== host || isLoopback(hostname)) return null;
  return listCauses(hostname, mayUsePrivateRelay());
}

export function listCauses(hostname: string, hasPrivateRelay: boolean): string {
  const sentences = [
    'This page cannot reach the host, and keeps trying. They may have stopped sharing.',
    isQuickTunnelHost(hostname) && 'If they share the room again, you need their new link.',
    isLocalHost(hostname)
      ? 'Otherwise a proxy or filter may block WebSockets, so check your Wi-Fi or ask for an internet link.'
      : 'Otherwise a proxy or filter may block WebSockets, so try another network.',
    hasPrivateRelay && 'You can also switch off iCloud Private Relay, or try another browser.',
  ];
  return sentences.filter(Boolean).join(' ');
}
