/** Issues certificates for the TLS tests, with only `node:crypto`. */

import {
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIPv4 } from 'node:net';

export interface Identity {
  /** The private key, in PEM format. */
  readonly key: string;
  /** The certificate followed by any intermediate CAs, in PEM format. */
  readonly cert: string;
  readonly privateKey: KeyObject;
  readonly subject: Buffer;
  readonly isRoot: boolean;
}

export interface CertificateOptions {
  /** Without one, the certificate is self-signed. */
  readonly issuer?: Identity;
  readonly isCa?: boolean;
  /** Subject alternative names: host names and IPv4 addresses. */
  readonly hosts?: readonly string[];
  readonly isExpired?: boolean;
}

const TYPES = {
  CN: '550403',
  C: '550406',
  O: '55040a',
  OU: '55040b',
  DC: '0992268993f22c640119',
  UID: '0992268993f22c640101',
  email: '2a864886f70d010901',
};

/** The parts of a name in certificate order, the most general first. */
export type Subject = readonly Partial<Record<keyof typeof TYPES, string>>[];

const DAY_MS = 24 * 60 * 60 * 1000;

/** A subject with every special case of RFC 2253, and what Java's `X500Principal` makes of it. */
export const UNUSUAL_SUBJECT: Subject = [
  { DC: 'example' },
  { C: 'CH' },
  { O: 'Zürich, "Tabs" <a=b>; #1 \\' },
  { OU: ' ops ' },
  { CN: 'a+b', UID: 'seven' },
  { email: 'a@b.c' },
];
export const UNUSUAL_NAME = String.raw`1.2.840.113549.1.9.1=#16056140622e63,CN=a\+b+UID=seven,OU=\ ops\ ,O=Zürich\, \"Tabs\" \<a\=b\>\; \#1 \\,C=CH,DC=example`;

/** A string is the common name. */
export function issue(name: string | Subject, options: CertificateOptions = {}): Identity {
  const { issuer, isCa = false, hosts = [], isExpired = false } = options;
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const subject = encodeName(typeof name === 'string' ? [{ CN: name }] : name);
  const ecdsaWithSha256 = sequence(oid('2a8648ce3d040302'));
  const altNames = hosts.map((host) =>
    isIPv4(host)
      ? der(0x87, Buffer.from(host.split('.').map(Number)))
      : der(0x82, Buffer.from(host)),
  );
  const extensions = [
    sequence(oid('551d13'), der(0x04, isCa ? sequence(der(0x01, Buffer.of(0xff))) : sequence())),
    ...(hosts.length === 0 ? [] : [sequence(oid('551d11'), der(0x04, sequence(...altNames)))]),
  ];
  const body = sequence(
    der(0xa0, der(0x02, Buffer.of(2))),
    der(0x02, Buffer.of(1), randomBytes(8)),
    ecdsaWithSha256,
    issuer?.subject ?? subject,
    sequence(daysFromNow(-2), daysFromNow(isExpired ? -1 : 2)),
    subject,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(...extensions)),
  );
  const signature = der(0x03, Buffer.of(0), sign('sha256', body, issuer?.privateKey ?? privateKey));
  const certificate = new X509Certificate(sequence(body, ecdsaWithSha256, signature));
  return {
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: certificate.toString() + (issuer?.isRoot === false ? issuer.cert : ''),
    privateKey,
    subject,
    isRoot: issuer === undefined,
  };
}

function encodeName(subject: Subject): Buffer {
  const tags: Record<string, number> = { C: 0x13, DC: 0x16, email: 0x16 };
  const attributes = (part: Subject[number]): Buffer[] =>
    Object.entries(TYPES).flatMap(([type, id]) => {
      const value = part[type as keyof typeof TYPES];
      return value === undefined
        ? []
        : [sequence(oid(id), der(tags[type] ?? 0x0c, Buffer.from(value)))];
    });
  return sequence(...subject.map((part) => der(0x31, ...attributes(part))));
}

function daysFromNow(days: number): Buffer {
  const digits = new Date(Date.now() + days * DAY_MS).toISOString().replace(/\D/g, '').slice(2, 14);
  return der(0x17, Buffer.from(`${digits}Z`));
}

const sequence = (...parts: readonly Buffer[]): Buffer => der(0x30, ...parts);
const oid = (hex: string): Buffer => der(0x06, Buffer.from(hex, 'hex'));

function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const longForm = length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...(length < 0x80 ? [length] : longForm)), content]);
}
