/** Loads key stores and trust stores. The format is detected from the content. */

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { errorMessage } from '../../../core/base/errors.ts';
import { ConfigError } from '../../../core/config/configError.ts';
import type { StoreSettings } from '../../../core/config/tlsSettings.ts';
import { readTextFile } from '../textFile.ts';
import {
  readPkcs12,
  type StoreContents,
  UnsupportedAlgorithmError,
  WrongPasswordError,
} from './pkcs12.ts';

export interface KeyStore {
  readonly key: KeyObject;
  /** The key's certificate, followed by its issuers. */
  readonly chain: readonly [X509Certificate, ...X509Certificate[]];
}

/** By the first four bytes. */
const JAVA_FORMATS: ReadonlyMap<string, string> = new Map([
  ['feedfeed', 'JKS'],
  ['cececece', 'JCEKS'],
]);
/** A sequence that starts with the version number, 3. */
const PKCS12_START = /^30(8[0-4])?(..){0,4}020103/;
const PEM_BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----[^]*?-----END \1-----/g;

/** @throws ConfigError that names the setting, the file and the cause */
export function loadKeyStore(store: StoreSettings): KeyStore {
  const { keys, certificates } = readStore(store);
  const [key] = keys;
  if (key === undefined || keys.length > 1) {
    throw storeError(
      store,
      `it contains ${keys.length} private keys; a key store needs exactly one`,
    );
  }
  const own = certificates.find((certificate) => certificate.checkPrivateKey(key));
  if (own === undefined) throw storeError(store, 'it contains no certificate for its private key');
  const chain: [X509Certificate, ...X509Certificate[]] = [own];
  // The loop also visits the issuers that it appends.
  for (const certificate of chain) {
    const issuer = certificates.find((other) => certificate.checkIssued(other));
    if (issuer !== undefined && !chain.includes(issuer)) chain.push(issuer);
  }
  return { key, chain };
}

/** @throws ConfigError that names the setting, the file and the cause */
export function loadTrustStore(store: StoreSettings): readonly X509Certificate[] {
  const { certificates, markedTrusted } = readStore(store);
  if (certificates.length === 0) throw storeError(store, 'it contains no certificates');
  // Java trusts only the marked ones, but OpenSSL marks none by default.
  return markedTrusted.length > 0 ? markedTrusted : certificates;
}

function readStore(store: StoreSettings): StoreContents {
  const password = readPassword(store);
  try {
    return parseStore(store, password);
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    throw storeError(store, describeFailure(store, password, error));
  }
}

function parseStore(store: StoreSettings, password: string): StoreContents {
  const bytes = readFileSync(store.location);
  const javaFormat = JAVA_FORMATS.get(bytes.toString('hex', 0, 4));
  if (javaFormat !== undefined) {
    const problem = `${javaFormat} stores are not supported; convert it with: ${convertCommand(store)}`;
    throw storeError(store, problem);
  }
  if (PKCS12_START.test(bytes.toString('hex', 0, 9))) return readPkcs12(bytes, password);
  // Zero bytes are removed so that UTF-16 is recognized too.
  if (bytes.toString('latin1').replaceAll('\0', '').includes('-----BEGIN ')) {
    return readPem(readTextFile(store.location), password);
  }
  throw storeError(
    store,
    /\.bcfks$/i.test(store.location)
      ? 'BCFKS stores are not supported; convert it to PKCS12 or PEM'
      : 'it is neither a PEM nor a PKCS12 file',
  );
}

function readPem(text: string, password: string): StoreContents {
  const blocks = [...text.replace(/\s*[\r\n]\s*/g, '\n').matchAll(PEM_BLOCK)];
  const labelled = (label: string): readonly string[] =>
    blocks.filter((block) => block[1]?.endsWith(label)).map(([block]) => block);
  return {
    keys: labelled('PRIVATE KEY').map((block) => readPemKey(block, password)),
    certificates: labelled('CERTIFICATE').map((block) => new X509Certificate(block)),
    markedTrusted: [],
  };
}

function readPemKey(block: string, passphrase: string): KeyObject {
  // OpenSSL's traditional format needs the blank line after its headers.
  const key = block.replace(/^DEK-Info:.*$/m, '$&\n');
  try {
    return createPrivateKey({ key, passphrase });
  } catch (cause) {
    if (!block.includes('ENCRYPTED')) throw cause;
    throw new WrongPasswordError('the key cannot be decrypted', { cause });
  }
}

function readPassword({ name, password, passwordPath }: StoreSettings): string {
  if (passwordPath === null) return password;
  try {
    return readTextFile(passwordPath).replace(/\r?\n$/, '');
  } catch (error) {
    const problem = isMissing(error) ? 'there is no such file' : errorMessage(error);
    // The value is left out in case it is the password itself.
    throw new ConfigError(null, `${name}.passwordPath: ${problem}`);
  }
}

function describeFailure(store: StoreSettings, password: string, error: unknown): string {
  if (error instanceof WrongPasswordError) {
    if (store.passwordPath !== null) return `the password in ${store.passwordPath} is wrong`;
    return password === ''
      ? `it is protected by a password; set ${store.name}.password`
      : `${store.name}.password is wrong`;
  }
  if (error instanceof UnsupportedAlgorithmError) {
    return `it is encrypted with an unsupported algorithm (${error.message}); convert it with Java 17 or later: ${convertCommand(store)}`;
  }
  return isMissing(error) ? 'there is no such file' : `it cannot be read: ${errorMessage(error)}`;
}

function convertCommand({ location }: StoreSettings): string {
  const base = location.replace(/\.\w+$/, '');
  const target = location.endsWith('.p12') ? `${base}-new.p12` : `${base}.p12`;
  return `keytool -importkeystore -srckeystore "${location}" -destkeystore "${target}" -deststoretype PKCS12`;
}

const isMissing = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'ENOENT';

const storeError = ({ name, location }: StoreSettings, problem: string): ConfigError =>
  new ConfigError(null, `${name}.location=${location}: ${problem}`);
