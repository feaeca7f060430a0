/** The addresses and networks of the `ip` scheme (`IPAuthenticationProvider`). */

import { parseIpv6 } from '../base/ipv6.ts';

/** Whether `expression` is an address, or a network such as `10.0.0.0/8` or `2001:db8::/32`. */
export const isIpNetwork = (expression: string): boolean => parseNetwork(expression) !== null;

/** An IPv4 address is never in an IPv6 network, nor the reverse. */
export function isInIpNetwork(address: string, expression: string): boolean {
  const network = parseNetwork(expression);
  const bytes = parseAddress(address);
  if (network === null || bytes?.length !== network.bytes.length) return false;
  return network.bytes.every((byte, index) => {
    const ignoredBitCount = Math.min(8, Math.max(0, 8 * (index + 1) - network.bitCount));
    return (byte ^ (bytes[index] ?? 0)) >> ignoredBitCount === 0;
  });
}

interface IpNetwork {
  readonly bytes: readonly number[];
  readonly bitCount: number;
}

function parseNetwork(text: string): IpNetwork | null {
  const slash = text.indexOf('/');
  const bytes = parseAddress(slash === -1 ? text : text.slice(0, slash));
  if (bytes === null) return null;
  const maxBitCount = 8 * bytes.length;
  const bitCount = slash === -1 ? maxBitCount : parseUpTo(text.slice(slash + 1), maxBitCount);
  return bitCount === null ? null : { bytes, bitCount };
}

function parseAddress(text: string): readonly number[] | null {
  if (text.includes(':')) {
    return parseIpv6(text)?.flatMap((group) => [group >> 8, group & 0xff]) ?? null;
  }
  const parts = text.split('.').map((part) => parseUpTo(part, 255));
  return parts.length === 4 && parts.every((part) => part !== null) ? parts : null;
}

function parseUpTo(text: string, max: number): number | null {
  if (!/^\d{1,9}$/.test(text)) return null;
  const value = Number(text);
  return value <= max ? value : null;
}
