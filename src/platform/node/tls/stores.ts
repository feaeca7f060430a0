/** Loads key stores and trust stores. The format is detected from the content. */

import { createPrivateKey, getCiphers, type KeyObject, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { errorMessage } from '../../../core/base/errors.ts';
import { ConfigError } from '../../../core/config/configError.ts';
import type { StoreSettings } from '../../../core/config/tlsSettings.ts';
import { readTextFile } from '../textFile.ts';
import { Der } from './der.ts';
import { readJks } from './jks.ts';
import { passwordEncodings } from './passwordEncryption.ts';
import { decryptKey, readPkcs12 } from './pkcs12.ts';
import {
  IntegrityError,
  KeyPasswordError,
  type StoreContents,
  type StoreUse,
  UnsupportedAlgorithmError,
  WrongPasswordError,
} from './storeContents.ts';

export interface KeyStore {
  readonly key: KeyObject;
  /** The key's certificate, followed by its issuers. */
  readonly chain: readonly [X509Certificate, ...X509Certificate[]];
}

const JKS_MAGIC = 'feedfeed';
const JCEKS_MAGIC = 'cececece';
/** A sequence that starts with the version number, 3. */
const PKCS12_START = /^30(8[0-4])?(..){0,4}020103/;
const PEM_BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----[^]*?-----END \1-----/g;

/** @throws ConfigError that names the setting, the file and the cause */
export function loadKeyStore(store: StoreSettings): KeyStore {
  const { keys, certificates } = readStore(store, 'keys');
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
  const { certificates, markedTrusted } = readStore(store, 'trust');
  if (certificates.length === 0) throw storeError(store, 'it contains no certificates');
  // Java trusts only the marked ones, but OpenSSL marks none by default.
  return markedTrusted.length > 0 ? markedTrusted : certificates;
}

function readStore(store: StoreSettings, use: StoreUse): StoreContents {
  const password = readPassword(store);
  try {
    return parseStore(store, password, use);
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    throw storeError(store, describeFailure(store, password, error));
  }
}

function parseStore(store: StoreSettings, password: string, use: StoreUse): StoreContents {
  const bytes = readFileSync(store.location);
  const magic = bytes.toString('hex', 0, 4);
  if (magic === JKS_MAGIC) return readJks(bytes, password, use);
  if (magic === JCEKS_MAGIC) {
    const problem = `JCEKS stores are not supported; convert it with: ${convertCommand(store)}`;
    throw storeError(store, problem);
  }
  if (PKCS12_START.test(bytes.toString('hex', 0, 9))) return readPkcs12(bytes, password, use);
  // Zero bytes are removed so that UTF-16 is recognized too.
  if (bytes.toString('latin1').replaceAll('\0', '').includes('-----BEGIN ')) {
    return readPem(readTextFile(store.location), password, use);
  }
  throw storeError(
    store,
    /\.bcfks$/i.test(store.location)
      ? 'BCFKS stores are not supported; convert it to PKCS12 or PEM'
      : 'it is not a JKS, PKCS12 or PEM file',
  );
}

function readPem(text: string, password: string, use: StoreUse): StoreContents {
  const blocks = [...text.replace(/\s*[\r\n]\s*/g, '\n').matchAll(PEM_BLOCK)];
  const labelled = (label: string): readonly string[] =>
    blocks.filter((block) => block[1]?.endsWith(label)).map(([block]) => block);
  return {
    keys:
      use === 'trust' ? [] : labelled('PRIVATE KEY').map((block) => readPemKey(block, password)),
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
    const cipher = /^DEK-Info: *([\w-]+)/m.exec(block)?.[1];
    if (cipher === undefined) return readLegacyPemKey(block, passphrase);
    if (getCiphers().includes(cipher.toLowerCase())) throw new WrongPasswordError();
    throw new Error(`its key is encrypted with ${cipher}, which is not supported; use AES`, {
      cause,
    });
  }
}

/** Node lacks some ciphers that Java reads, and its error does not say whether the password is the cause. */
function readLegacyPemKey(block: string, password: string): KeyObject {
  const encrypted = new Der(Buffer.from(block.replace(/-----.*?-----/g, ''), 'base64'));
  const key = decryptKey(encrypted, passwordEncodings(password));
  if (key === null) throw new WrongPasswordError();
  return key;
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
  const source =
    store.passwordPath === null
      ? `${store.name}.password`
      : `the password in ${store.passwordPath}`;
  if (error instanceof WrongPasswordError) {
    return password === '' && store.passwordPath === null
      ? `it is protected by a password; set ${source}`
      : `either ${source} is wrong, or the file is damaged`;
  }
  if (error instanceof IntegrityError) {
    return `${source} decrypts it, but its integrity check fails; the file is damaged, or the store and its key have different passwords`;
  }
  if (error instanceof KeyPasswordError) {
    return `${source} opens the store, but its key has another password; ZooKeeper needs the same one for both`;
  }
  if (error instanceof UnsupportedAlgorithmError) {
    return `it is encrypted with an unsupported algorithm (${error.message}); encrypt it with AES, for a PKCS12 file with Java 17 or later: ${convertCommand(store)}`;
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
