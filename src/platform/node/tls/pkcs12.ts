/**
 * Reads PKCS12 files (RFC 7292). Node's `pfx` option is no substitute: it rejects a store without a
 * key, and it trusts every CA certificate that a key store contains.
 */

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { Der } from './der.ts';
import { decrypt, matchesMac, type Password, passwordEncodings } from './passwordEncryption.ts';
import {
  IntegrityError,
  KeyPasswordError,
  type StoreContents,
  type StoreUse,
  WrongPasswordError,
} from './storeContents.ts';

const DATA = '1.2.840.113549.1.7.1';
const KEY_BAG = '1.2.840.113549.1.12.10.1.1';
const SHROUDED_KEY_BAG = '1.2.840.113549.1.12.10.1.2';
const CERTIFICATE_BAG = '1.2.840.113549.1.12.10.1.3';
const JAVA_TRUSTED_USAGE = '2.16.840.1.113894.746875.1.1';

/** Throws an error from `storeContents.ts`, or another one if the file is malformed. */
export function readPkcs12(bytes: Buffer, passwordText: string, use: StoreUse): StoreContents {
  const file = new Der(bytes);
  const content = file.at(1, 1, 0).octets;
  const safes = new Der(content).children;
  const mac = file.children[2];
  const passwords = passwordEncodings(passwordText);
  if (mac !== undefined && !passwords.some((password) => matchesMac(mac, content, password))) {
    throw safes.some((safe) => decryptsPart(safe, passwords))
      ? new IntegrityError()
      : new WrongPasswordError();
  }
  const fail = (): never => {
    throw mac === undefined ? new WrongPasswordError() : new KeyPasswordError();
  };
  const bags = safes.flatMap((safe) => (openSafe(safe, passwords) ?? fail()).children);
  const keyBags =
    use === 'keys' ? bags.filter((bag) => hasType(bag, KEY_BAG, SHROUDED_KEY_BAG)) : [];
  const certificateBags = bags.filter((bag) => hasType(bag, CERTIFICATE_BAG));
  const toCertificate = (bag: Der) => new X509Certificate(bag.at(1, 0, 1, 0).octets);
  return {
    keys: keyBags.map((bag) =>
      hasType(bag, KEY_BAG) ? toKey(bag.at(1, 0)) : (decryptKey(bag.at(1, 0), passwords) ?? fail()),
    ),
    certificates: certificateBags.map(toCertificate),
    markedTrusted: certificateBags.filter(isMarkedTrusted).map(toCertificate),
  };
}

/** Opens an `EncryptedPrivateKeyInfo`. Returns null if no password fits. */
export function decryptKey(encrypted: Der, passwords: readonly Password[]): KeyObject | null {
  const key = decryptWithAny(encrypted.at(0), encrypted.at(1), passwords);
  return key === null ? null : toKey(key);
}

const toKey = ({ encoded }: Der): KeyObject =>
  createPrivateKey({ key: encoded, format: 'der', type: 'pkcs8' });

const hasType = (value: Der, ...types: readonly string[]): boolean =>
  types.includes(value.at(0).oid);

const isMarkedTrusted = (bag: Der): boolean =>
  bag.children[2]?.children.some((attribute) => hasType(attribute, JAVA_TRUSTED_USAGE)) ?? false;

function openSafe(safe: Der, passwords: readonly Password[]): Der | null {
  if (hasType(safe, DATA)) return new Der(safe.at(1, 0).octets);
  return decryptWithAny(safe.at(1, 0, 1, 1), safe.at(1, 0, 1, 2), passwords);
}

/** Whether the safe, or a key in it, is encrypted with the password. */
function decryptsPart(safe: Der, passwords: readonly Password[]): boolean {
  const opened = openSafe(safe, passwords);
  if (opened === null || !hasType(safe, DATA)) return opened !== null;
  return opened.children.some(
    (bag) => hasType(bag, SHROUDED_KEY_BAG) && decryptKey(bag.at(1, 0), passwords) !== null,
  );
}

const decryptWithAny = (algorithm: Der, data: Der, passwords: readonly Password[]): Der | null =>
  passwords.reduce<Der | null>(
    (found, password) => found ?? decrypt(algorithm, data.octets, password),
    null,
  );
