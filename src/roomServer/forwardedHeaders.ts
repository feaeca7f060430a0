/** Reads what reverse proxies say about the original request, in `X-Forwarded-*` or in `Forwarded` (RFC 7239). */

import type { IncomingHttpHeaders } from 'node:http';

/** The client's address, possibly with a port. Only the last entry is the proxy's own; clients can forge the others. */
export const forwardedClient = (headers: IncomingHttpHeaders): string | undefined =>
  valuesOf(headers, 'for').at(-1);

/** The hosts that the browser may have asked for. Each proxy in a chain adds one, and some send the port separately. */
export function forwardedHosts(headers: IncomingHttpHeaders): readonly string[] {
  const named = valuesOf(headers, 'host');
  const hosts = named.length > 0 ? named : splitList(headers.host);
  const [port] = splitList(headers['x-forwarded-port']);
  return port === undefined ? hosts : hosts.flatMap((host) => [host, `${host}:${port}`]);
}

/** False does not rule out a proxy, since some add no headers. */
export const hasProxyHeaders = (headers: IncomingHttpHeaders): boolean =>
  Object.keys(headers).some((name) => /^(x-forwarded-.*|forwarded|via|x-real-ip)$/.test(name));

function valuesOf(headers: IncomingHttpHeaders, name: 'for' | 'host'): readonly string[] {
  const values = splitList(headers[`x-forwarded-${name}`]);
  if (values.length > 0) return values;
  return splitList(headers.forwarded?.replaceAll(';', ','))
    .filter((pair) => pair.toLowerCase().startsWith(`${name}=`))
    .map((pair) => pair.slice(name.length + 1).replaceAll('"', ''));
}

const splitList = (header: string | readonly string[] = ''): readonly string[] =>
  String(header)
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');
