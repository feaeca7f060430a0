/**
 * Copies a packet event's payload out of its shared buffer. Otherwise a stored event would keep the whole buffer in
 * memory, and `postMessage` would clone all of it. Pure.
 */

import type { ProbeEvent } from '../../core/ports/probe.ts';

/** Shared by all empty payloads (half of all pings), so `postMessage` clones it only once. */
const EMPTY = new Uint8Array();

export function copyPacketPayload(event: ProbeEvent): ProbeEvent {
  if (event.topic !== 'packet' || event.data === null) return event;
  return { ...event, data: event.data.length === 0 ? EMPTY : event.data.slice() };
}
