/** What a guest is told if the browser's WebSockets are at fault, and not the host or the network. Both functions are reactive. */

import { createSubscriber } from 'svelte/reactivity';
import {
  pageWebSockets,
  type WebSocketFault,
} from '../../../platform/browser/net/webSocketFault.ts';
import { NO_ANSWER_REASON, UNREACHABLE_REASON } from '../../../room/transport/relayConnection.ts';
import { isLocalHost, isLoopback, isQuickTunnelHost } from './localNetwork.ts';

const subscribe = createSubscriber((update) => pageWebSockets.onChange(update));

function readFault(): WebSocketFault | null {
  subscribe();
  return pageWebSockets.fault;
}

export const isSecondWebSocketHanging = (): boolean => readFault()?.kind === 'secondHangs';

/**
 * Null unless the room server has delivered this page, which proves that it can be reached, and yet no WebSocket to it has opened.
 * `problem` is the clause that says why the room server cannot be used.
 */
export function describeBlockedWebSocket(problem: string | null): string | null {
  const fault = readFault();
  const { host, hostname } = location;
  if (problem !== NO_ANSWER_REASON && problem !== UNREACHABLE_REASON) return null;
  if (fault?.kind !== 'noneOpened' || fault.host !== host || isLoopback(hostname)) return null;
  const advice =
    'This page has loaded, but its WebSocket does not open. Try another browser, or switch off iCloud Private Relay.';
  if (isLocalHost(hostname)) return `${advice} Or ask the host for an internet link.`;
  return isQuickTunnelHost(hostname)
    ? advice
    : `${advice} A proxy in between must allow WebSockets.`;
}
