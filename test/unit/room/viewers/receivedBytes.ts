/** Collects everything that viewers receive, with every encoding undone. */

import { inflateSync } from 'fflate';
import { unpackEvents } from '../../../../src/room/session/packedEvents.ts';
import type { SimRoom } from '../../../sim/rooms/room.ts';
import type { Traffic } from '../../../sim/rooms/network.ts';

const latin1 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');

/** Packets' payloads and the parts of a past are encoded inside the JSON. */
function decodeEvents(json: string): string {
  const parts = [json];
  JSON.parse(json, (key, value: unknown) => {
    if (key === 'data' && typeof value === 'string')
      parts.push(latin1(Buffer.from(value, 'base64url')), latin1(Buffer.from(value, 'hex')));
    const text = key === 'past' ? (value as { text?: string }).text : undefined;
    if (text)
      parts.push(
        'PAST',
        decodeEvents(Buffer.from(inflateSync(Buffer.from(text, 'base64url'))).toString()),
      );
    return value;
  });
  return parts.join('\n');
}

export function recordViewersBytes({ network }: SimRoom): (traffic?: Traffic) => string {
  const received: [Traffic, string][] = [];
  network.onReceived = (tab, traffic, message) => {
    if (tab.isViewer !== true) return;
    const text = typeof message === 'string' ? message : latin1(message);
    received.push([traffic, traffic === 'events' ? decodeEvents(unpackEvents(text)) : text]);
  };
  return (wanted) =>
    received.flatMap(([traffic, text]) => ((wanted ?? traffic) === traffic ? text : [])).join('\n');
}
