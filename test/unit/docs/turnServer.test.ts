/** The coturn configuration in the docs. These tests only read it; test/network runs coturn with it. */

import { readFileSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { expect, test } from 'vitest';

const [, config = ''] = /```ini\n([^]*?)```/.exec(readFileSync('docs/hosting.md', 'utf8')) ?? [];
const deniedRanges = Array.from(
  config.matchAll(/^denied-peer-ip=([^-\n]+)(?:-(.+))?$/gm),
  ([, first = '', last = first]) => ({ first: toBytes(first), last: toBytes(last) }),
);

function toBytes(address: string): readonly number[] {
  if (isIPv4(address)) return address.split('.').map(Number);
  // URL rejects a malformed address, and rewrites an embedded IPv4 address in hex.
  const [head = [], tail = []] = new URL(`http://[${address}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((half) => (half === '' ? [] : half.split(':').map((group) => parseInt(group, 16))));
  const zeros = Array<number>(8 - head.length - tail.length).fill(0);
  return [...head, ...zeros, ...tail].flatMap((group) => [group >> 8, group & 0xff]);
}

/**
 * As strict as coturn 4.6, which does not apply IPv4 ranges to IPv4-mapped addresses, and compares each byte of an IPv6
 * address with the bounds on its own.
 */
function isDenied(address: string): boolean {
  const bytes = toBytes(address);
  return deniedRanges.some(
    ({ first, last }) =>
      first.length === bytes.length &&
      bytes.every((byte, index) => byte >= (first[index] ?? 0) && byte <= (last[index] ?? 0)),
  );
}

test.each([
  ['loopback', ['127.0.0.1', '127.255.255.255', '::1']],
  ['private IPv4', ['10.0.0.0', '10.255.255.255', '172.16.0.0', '172.31.255.255', '192.168.7.1']],
  ['carrier-grade NAT', ['100.64.0.0', '100.127.255.255']],
  ['link-local', ['169.254.0.0', '169.254.255.255', 'fe80::1', 'febf:ffff::ffff']],
  ['reserved IPv4', ['0.0.0.1', '192.0.0.8', '198.18.0.0', '198.19.255.255', '240.0.0.1']],
  ['private IPv6', ['fc00::', 'fd12:3456:789a::1', 'fdff:ffff::ffff', 'fec0::1']],
  ['IPv4-mapped', ['::ffff:127.0.0.1', '::ffff:10.0.0.0', '::ffff:192.168.7.1']],
  ['IPv4-compatible', ['::127.0.0.1', '::10.1.0.0']],
  ['NAT64 and 6to4', ['64:ff9b::10.0.0.1', '64:ff9b:1:ab::a00:1', '2002:c0a8:701::1']],
])('the TURN server does not relay to %s addresses', (_kind, addresses) => {
  expect(addresses.filter((address) => !isDenied(address))).toEqual([]);
});

test('the TURN server relays to addresses outside those ranges', () => {
  const neighbours = ['11.0.0.0', '100.63.255.255', '100.128.0.0', '172.32.0.0', '192.169.0.0'];
  expect([...neighbours, '203.0.113.7', '2001:db8::7'].filter(isDenied)).toEqual([]);
});

test('no range starts at ::, which coturn reads as no lower bound and so as all of IPv4', () => {
  const unbounded = deniedRanges.filter(({ first }) => first.length === 16 && !first.some(Boolean));
  expect(unbounded).toEqual([]);
});

test('the TURN server opens no TCP connections and sends no multicast, and makes no exceptions', () => {
  expect(config.split('\n')).toEqual(
    expect.arrayContaining(['no-tcp-relay', 'no-multicast-peers']),
  );
  expect(config).not.toMatch(/^allow/m);
});
