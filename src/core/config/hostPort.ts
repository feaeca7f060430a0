/**
 * Parses and formats `host:port` strings as ZooKeeper does, with IPv6 hosts in brackets
 * (`ConfigUtils.getHostAndPort`, `QuorumServer.delimitedHostString`). Does not resolve names.
 */

import { parseIpv6 } from '../base/ipv6.ts';
import type { Address } from '../ports/network.ts';

export const ANY_IPV4_HOST = '0.0.0.0';

const PORT_MAX = 65_535;

/**
 * Splits `host:a:b:c` into `[host, a, b, c]`, stripping the host's brackets. Returns null if the
 * brackets are malformed.
 */
export function splitHostAndPorts(text: string): readonly string[] | null {
  if (!text.startsWith('[')) return text.split(':');
  const end = text.indexOf(']');
  if (end < 0) return null;
  const host = text.slice(1, end);
  const rest = text.slice(end + 1);
  if (rest === '') return [host];
  if (!rest.startsWith(':')) return null;
  return [host, ...rest.slice(1).split(':')];
}

/**
 * Whether `text` is an ASCII host name or IP literal. International names need their `xn--` form.
 */
export const isHost = (text: string): boolean => /^[\w.:%-]{1,253}$/.test(text);

/** Returns null unless `text` is an integer from 1 to 65535. */
export function parsePort(text: string): number | null {
  if (!/^\d{1,5}$/.test(text)) return null;
  const port = Number(text);
  return port >= 1 && port <= PORT_MAX ? port : null;
}

export function joinHostPort(host: string, port: number): Address {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** The port of `host:port`, or -1 for no address. */
export const portOf = (address: Address | null): number =>
  address === null ? -1 : Number(address.slice(address.lastIndexOf(':') + 1));

/** Whether `host` is a wildcard address, which can be bound but not connected to. */
export function isWildcardHost(host: string): boolean {
  return host === ANY_IPV4_HOST || canonicalHost(host) === '0:0:0:0:0:0:0:0';
}

/**
 * Expands an IPv6 literal to the form Java prints (`::1` becomes `0:0:0:0:0:0:0:1`), so that
 * configurations from Tabkeeper and ZooKeeper compare equal. Other hosts are returned unchanged.
 */
export function canonicalHost(host: string): string {
  if (!host.includes(':')) return host;
  const [literal = '', ...scope] = host.split('%');
  const groups = parseIpv6(literal)?.map((group) => group.toString(16));
  return groups === undefined ? host : [groups.join(':'), ...scope].join('%');
}
