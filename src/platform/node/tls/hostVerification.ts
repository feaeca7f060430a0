/** Checks that a certificate belongs to the host at the other end (`ZKTrustManager`). */

import type { X509Certificate } from 'node:crypto';
import { lookup, lookupService } from 'node:dns/promises';
import { isIP } from 'node:net';

export interface RemoteHost {
  readonly ip: string;
  /** The name that was dialled; null for an accepted connection or a dialled IP address. */
  readonly name: string | null;
}

/**
 * Rejects unless the certificate is for the host's IP address or for its name. A host without a
 * name gets one from a reverse lookup, if that is allowed.
 */
export async function verifyHost(
  certificate: X509Certificate,
  { ip, name }: RemoteHost,
  allowsReverseDns: boolean,
): Promise<void> {
  if (isIssuedFor(certificate, ip)) return;
  const hostName = name ?? (allowsReverseDns ? await reverseLookUp(ip) : null);
  if (hostName !== null && isIssuedFor(certificate, hostName)) return;
  const names = certificate.subjectAltName ?? certificate.subject.replaceAll('\n', ', ');
  const host = hostName === null ? ip : `${hostName} (${ip})`;
  throw new Error(
    `host name verification failed: its certificate is for ${names}, not for ${host}`,
  );
}

/** The common name counts only if the certificate has no alternative names (`ZKHostnameVerifier`). */
export function isIssuedFor(certificate: X509Certificate, host: string): boolean {
  // Node escapes any comma or line break within a name.
  const altNames = certificate.subjectAltName?.split(', ') ?? [];
  if (!altNames.some((name) => /^(DNS|IP Address):/.test(name))) {
    // Node leaves `subject` undefined if it is empty.
    const parts = (certificate.subject || '').split(/\n| \+ /);
    return valuesOf(parts, 'CN=').some((name) => matchesName(name, host));
  }
  if (isIP(host) !== 0) return certificate.checkIP(host) !== undefined;
  return valuesOf(altNames, 'DNS:').some((name) => matchesName(name, host));
}

const valuesOf = (names: readonly string[], prefix: string): readonly string[] =>
  names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));

/** A `*` stands for any text without a dot. OpenSSL also demands two labels after it, which rules out `*.zk-hs`. */
function matchesName(pattern: string, hostName: string): boolean {
  const host = hostName.toLowerCase();
  const [prefix = '', suffix, ...others] = pattern.toLowerCase().split('*');
  if (suffix === undefined) return host === prefix;
  const rest = host.slice(prefix.length);
  if (others.length > 0 || !host.startsWith(prefix) || !rest.endsWith(suffix)) return false;
  return !rest.slice(0, rest.length - suffix.length).includes('.');
}

/** The owner of an address controls its reverse record, so the name must resolve back to it. */
async function reverseLookUp(ip: string): Promise<string | null> {
  try {
    const { hostname } = await lookupService(ip, 0);
    const addresses = await lookup(hostname, { all: true });
    return addresses.some(({ address }) => address === ip) ? hostname : null;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOTFOUND') return null;
    throw error;
  }
}
