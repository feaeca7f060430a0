import { expect, test } from 'vitest';
import { HostProvider } from '../../../src/client/hostProvider.ts';

const HALF = { uint32: () => 0x8000_0000, bytes: (length: number) => new Uint8Array(length) };

test.each([
  { isBesideServer: true, pausesMs: [10, 50, 50] },
  { isBesideServer: false, pausesMs: [50, 50, 50] },
])('only a client beside its server reconnects promptly, and only once (%o)', (expected) => {
  const hosts = new HostProvider(['tab-1'], HALF, 100);
  hosts.connected(expected.isBesideServer);
  expect([1, 2, 3].map(() => hosts.next().pauseMs)).toEqual(expected.pausesMs);
});
