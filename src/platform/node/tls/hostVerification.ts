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
function isIssuedFor(certificate: X509Certificate, host: string): boolean {
  if (!/(^|, )(DNS|IP Address):/.test(certificate.subjectAltName ?? '')) {
    return certificate.checkHost(host, { subject: 'always' }) !== undefined;
  }
  const match =
    isIP(host) === 0
      ? certificate.checkHost(host, { subject: 'never' })
      : certificate.checkIP(host);
  return match !== undefined;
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
