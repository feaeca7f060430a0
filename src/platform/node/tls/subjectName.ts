/**
 * Formats a certificate's subject as Java's `X500Principal.getName()` does (RFC 2253). ACLs store
 * this text, so it must be the same on every server of a mixed ensemble.
 */

import type { X509Certificate } from 'node:crypto';
import { Der } from './der.ts';

/** RFC 2253 names only these types. Others, such as an email address, appear as an OID. */
const KEYWORDS: ReadonlyMap<string, string> = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.6', 'C'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.9', 'STREET'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
  ['0.9.2342.19200300.100.1.25', 'DC'],
]);

const UTF8_STRING = 0x0c;
const BMP_STRING = 0x1e;
/** PrintableString, T61String, IA5String and GeneralString. */
const SINGLE_BYTE_STRINGS = [0x13, 0x14, 0x16, 0x1b];
const VERSION_TAG = 0xa0;

export function subjectName(certificate: X509Certificate): string {
  const fields = new Der(certificate.raw).at(0);
  // Version 1 certificates have no version field.
  const subject = fields.at(fields.at(0).tag === VERSION_TAG ? 5 : 4);
  return subject.children
    .map((part) => part.children.map(formatAttribute).join('+'))
    .reverse()
    .join(',');
}

function formatAttribute(attribute: Der): string {
  const { oid } = attribute.at(0);
  const value = attribute.at(1);
  const keyword = KEYWORDS.get(oid);
  const text = keyword === undefined ? null : decodeString(value);
  return `${keyword ?? oid}=${text === null ? `#${value.encoded.toString('hex')}` : escapeValue(text)}`;
}

function decodeString({ tag, content }: Der): string | null {
  if (tag === UTF8_STRING) return content.toString('utf8');
  if (tag === BMP_STRING && content.length % 2 === 0) {
    return Buffer.from(content).swap16().toString('utf16le');
  }
  return SINGLE_BYTE_STRINGS.includes(tag) ? content.toString('latin1') : null;
}

const escapeValue = (text: string): string =>
  text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|(?<![ \r])[ \r]+$/g, (spaces) => spaces.replace(/[ \r]/g, '\\$&'));
