/** Generates the self-signed certificate for `npm start -- --https`. Browsers show a warning for it. */

import { isIPv4 } from 'node:net';

/** A key and a certificate in PEM format, as `node:https` expects them. */
export interface Certificate {
  readonly key: string;
  readonly cert: string;
}

const HOUR_MS = 60 * 60 * 1000;
/** Apple's browsers reject certificates valid for more than 825 days. */
const VALID_MS = 365 * 24 * HOUR_MS;
/** The tags of a subjectAltName (RFC 5280). */
const DNS_NAME = 2;
const IP_ADDRESS = 7;

/** Generates a P-256 key and a certificate for the given host names and IPv4 addresses. */
export async function selfSignedCertificate(
  hosts: readonly string[],
  nowMs: number,
): Promise<Certificate> {
  // Large, and only `--https` needs it.
  const { generate } = await import('selfsigned');
  const { private: key, cert } = await generate([{ name: 'commonName', value: 'Tabkeeper' }], {
    keyType: 'ec',
    algorithm: 'sha256',
    // Backdated to allow for clock skew.
    notBeforeDate: new Date(nowMs - HOUR_MS),
    notAfterDate: new Date(nowMs + VALID_MS),
    extensions: [
      {
        name: 'subjectAltName',
        altNames: hosts.map((value) => ({ type: isIPv4(value) ? IP_ADDRESS : DNS_NAME, value })),
      },
      { name: 'basicConstraints', cA: false, critical: true },
      { name: 'extKeyUsage', serverAuth: true },
    ],
  });
  return { key, cert };
}
