/** The limits of the links that share signalling connections. */

import { expect, it, vi } from 'vitest';
import {
  decodeRecords,
  encodeRecords,
  MAX_RECORD_BYTES,
  type SharedRecord,
} from '../../../src/room/transport/sharedRecords.ts';
import { SharedSockets } from '../../../src/room/transport/sharedSockets.ts';
import { SharedRelay } from '../../../src/roomServer/sharedRelay.ts';

const [A, B] = ['a'.repeat(32), 'b'.repeat(32)];

function endOf(relay: SharedRelay) {
  const end = {
    maxLinkCount: 1,
    heard: [] as string[],
    sendBytes: (message: Uint8Array) => {
      for (const { kind, link } of decodeRecords(message) ?? [])
        end.heard.push(`${kind} ${link[0]}`);
    },
    say: (kind: SharedRecord['kind'], link: string) => {
      for (const message of encodeRecords([{ kind, link }])) relay.received(end, message);
    },
  };
  return end;
}

it('a third connection can neither join, use nor close a link', async () => {
  const relay = new SharedRelay();
  const [one, two, third] = [endOf(relay), endOf(relay), endOf(relay)];
  for (const end of [one, two, third]) end.say('open', A);
  third.say('last', A);
  third.say('close', A);
  one.say('last', A);
  await new Promise(setImmediate);
  expect([one.heard, two.heard, third.heard]).toEqual([
    ['open a'],
    ['open a', 'last a'],
    ['close a'],
  ]);
});

it('a connection has a limited number of links, and gets one back when its other end leaves', async () => {
  const relay = new SharedRelay();
  const [one, two, third] = [endOf(relay), endOf(relay), endOf(relay)];
  for (const end of [one, two]) end.say('open', A);
  one.say('open', B);
  relay.left(two);
  for (const end of [one, third]) end.say('open', B);
  await new Promise(setImmediate);
  expect(one.heard).toEqual(['open a', 'close b', 'close a', 'open b']);
});

it('a truncated message is refused', () => {
  const relay = new SharedRelay();
  const [message = expect.fail()] = encodeRecords([
    { kind: 'last', link: A, bytes: new Uint8Array(3) },
  ]);
  for (let length = 5; length < message.length; length++)
    expect(relay.received(endOf(relay), message.subarray(0, length))).toBe(false);
});

it('a frame that never ends closes its link', () => {
  const sockets = new SharedSockets();
  const closed = vi.fn();
  sockets.open(A, { joined: () => {}, message: () => {}, closed });
  const part = { kind: 'part', link: A, bytes: new Uint8Array(MAX_RECORD_BYTES) } as const;
  for (const message of encodeRecords(Array.from({ length: 20 }, () => part)))
    sockets.received(message);
  expect(closed.mock.calls).toEqual([[expect.stringContaining('over the limit')]]);
});
