/** Parses the connection string of ZooKeeper's own clients: `host:port,host2:port2/chroot` (`ConnectStringParser`). */

import { isHost, joinHostPort, parsePort, splitHostAndPorts } from '../core/config/hostPort.ts';
import type { Address } from '../core/ports/network.ts';

const DEFAULT_PORT = 2181;

export interface ConnectString {
  /** Contains at least one address. */
  readonly addresses: readonly Address[];
  /** Defaults to `/`. */
  readonly chroot: string;
}

/**
 * Parses a connection string. The chroot is not validated here; the client does that.
 * @throws Error that names the invalid part and shows the expected format.
 */
export function parseConnectString(text: string): ConnectString {
  if (typeof text !== 'string') throw new Error(`${String(text)} names no server: ${FORMAT_HINT}`);
  if (text.startsWith('dns-srv://')) {
    throw new Error(`"${text}" needs a DNS SRV lookup, which this client lacks: ${FORMAT_HINT}`);
  }
  const slash = text.indexOf('/');
  const hosts = slash < 0 ? text : text.slice(0, slash);
  const parts = hosts.split(',').map((part) => part.trim());
  const addresses = parts.filter((part) => part !== '').map((part) => parseAddress(part, text));
  if (addresses.length === 0) throw new Error(`"${text}" names no server: ${FORMAT_HINT}`);
  return { addresses, chroot: slash < 0 ? '/' : text.slice(slash) };
}

const FORMAT_HINT =
  'expected host:port pairs separated by commas and an optional chroot, as in a:2181,b:2181/app';

function parseAddress(part: string, connectString: string): Address {
  const [host = '', port = String(DEFAULT_PORT), ...more] = splitHostAndPorts(part) ?? [];
  const number = parsePort(port);
  if (number === null || more.length > 0 || !isHost(host)) {
    throw new Error(`"${part}" in "${connectString}" is not a valid host:port: ${FORMAT_HINT}`);
  }
  return joinHostPort(host, number);
}
