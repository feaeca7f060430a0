/** Signalling between the tabs of one browser, over Node's BroadcastChannel. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { BroadcastSignalling } from '../../../../src/platform/browser/net/broadcastSignalling.ts';

function openTab(room: string, tab: string) {
  const received: number[] = [];
  const channel = new BroadcastSignalling(room, tab, (sealed) => received.push(...sealed));
  onTestFinished(() => channel.close());
  return {
    received,
    send: (byte: number, to: string | null) => channel.send(Uint8Array.of(byte), to),
  };
}

/** Listens on the room's channel only, and so hears what would wake every tab. */
function listenToRoom(room: string) {
  const received: number[] = [];
  const channel = new BroadcastChannel(`tabkeeper/room/${room}`);
  channel.onmessage = ({ data }: MessageEvent<{ sealed: Uint8Array }>) =>
    received.push(...data.sealed);
  onTestFinished(() => channel.close());
  return { received, channel };
}

it('wakes no third tab once two tabs have heard each other', async () => {
  const [a, b, third] = [openTab('pairs', 'a'), openTab('pairs', 'b'), listenToRoom('pairs')];
  a.send(1, null);
  await vi.waitFor(() => expect(b.received).toEqual([1]));
  b.send(2, 'a');
  await vi.waitFor(() => expect(a.received).toEqual([2]));
  a.send(3, 'b');
  await vi.waitFor(() => expect(b.received).toEqual([1, 3]));
  b.send(4, 'a');
  b.send(5, null);
  await vi.waitFor(() => expect(a.received.toSorted()).toEqual([2, 4, 5]));
  await vi.waitFor(() => expect(third.received).toEqual([1, 2, 5]));
});
