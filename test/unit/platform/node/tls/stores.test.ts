/**
 * Key stores and trust stores. The files in `test/golden/tls` are trust stores with one certificate
 * and the password `changeit`, written by keytool 17 and OpenSSL 3. PKCS12 key stores are covered
 * by `test/interop/tls.test.ts`, which has those tools.
 */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ConfigError } from '../../../../../src/core/config/configError.ts';
import type { StoreSettings } from '../../../../../src/core/config/tlsSettings.ts';
import { loadKeyStore, loadTrustStore } from '../../../../../src/platform/node/tls/stores.ts';
import { issue } from './certificates.ts';
import { temporaryFile } from './tlsServers.ts';

const ca = issue('Test CA', { isCa: true });
const host = issue('server', { issuer: ca });

const golden = (name: string): string => `test/golden/tls/${name}`;
const store = (
  location: string,
  password = 'changeit',
  passwordPath: string | null = null,
): StoreSettings => ({
  name: 'ssl.store',
  location,
  password,
  passwordPath,
});
const pemStore = (content: string | Uint8Array, password = ''): StoreSettings =>
  store(temporaryFile('store.pem', content), password);
const trustedIn = (settings: StoreSettings) =>
  loadTrustStore(settings).map(({ subject }) => subject);
const chainIn = (settings: StoreSettings) =>
  loadKeyStore(settings).chain.map(({ subject }) => subject);

test.each(['keytool.p12', 'openssl.p12', 'openssl-3des.p12'])(
  'the trust store %s opens with its password only',
  (name) => {
    expect(trustedIn(store(golden(name)))).toEqual(['CN=Golden CA']);
    expect(() => trustedIn(store(golden(name), 'hunter2'))).toThrow(
      new ConfigError(null, `ssl.store.location=${golden(name)}: ssl.store.password is wrong`),
    );
    expect(() => trustedIn(store(golden(name), ''))).toThrow('set ssl.store.password');
  },
);

test('the content decides the format, not the file name', () => {
  const renamed = (from: string, to: string) =>
    store(temporaryFile(to, readFileSync(golden(from))));
  expect(trustedIn(renamed('keytool.p12', 'trust.jks'))).toEqual(['CN=Golden CA']);
  expect(() => trustedIn(renamed('keytool.jks', 'trust.p12'))).toThrow(
    'JKS stores are not supported',
  );
});

test.each([
  ['keytool.jks', 'keytool.p12', 'JKS stores are not supported'],
  ['keytool-rc2.p12', 'keytool-rc2-new.p12', 'unsupported algorithm (RC2)'],
])('%s is refused with the command that converts it', (name, converted, cause) => {
  const load = () => trustedIn(store(golden(name)));
  expect(load).toThrow(cause);
  expect(load).toThrow(
    `keytool -importkeystore -srckeystore "${golden(name)}" -destkeystore "${golden(converted)}" -deststoretype PKCS12`,
  );
});

test('a truncated PKCS12 file is a configuration error', () => {
  const bytes = readFileSync(golden('openssl.p12'));
  for (const length of [0, 1, 7, 30, bytes.length - 1]) {
    expect(() => trustedIn(store(temporaryFile('cut.p12', bytes.subarray(0, length))))).toThrow(
      ConfigError,
    );
  }
});

test.each(['changeit', 'changeit\n', '\ufeffchangeit\r\n'])(
  'passwordPath wins, and may contain %j',
  (content) => {
    const settings = store(golden('openssl.p12'), 'ignored', temporaryFile('password', content));
    expect(trustedIn(settings)).toEqual(['CN=Golden CA']);
  },
);

test('a PEM key store may have any order, encoding and line ending', () => {
  const text = `Bag Attributes\n${ca.cert}\n${issue('unrelated').cert}${host.cert}${host.key}`;
  const variants = [
    text,
    `\ufeff${text.replaceAll('\n', '\r\n\r\n')}`,
    Buffer.from(`\ufeff${text}`, 'utf16le'),
  ];
  for (const content of variants)
    expect(chainIn(pemStore(content))).toEqual(['CN=server', 'CN=Test CA']);
});

test.each(['pkcs8', 'sec1'] as const)('an encrypted %s key needs its password', (type) => {
  const key = host.privateKey.export({
    type,
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: 'right',
  });
  const text = `${key.toString()}${host.cert}`;
  expect(chainIn(pemStore(text, 'right'))).toEqual(['CN=server']);
  expect(() => chainIn(pemStore(text, 'hunter2'))).toThrow(/: ssl.store.password is wrong$/);
});

test('an unusable store names the cause', () => {
  expect(() => chainIn(store('missing.p12'))).toThrow('missing.p12: there is no such file');
  expect(() => chainIn(pemStore(host.cert))).toThrow('it contains 0 private keys');
  expect(() => chainIn(pemStore(host.key + ca.cert))).toThrow('no certificate for its private key');
  expect(() => trustedIn(pemStore(host.key))).toThrow('it contains no certificates');
  expect(() => trustedIn(pemStore('text'))).toThrow('neither a PEM nor a PKCS12 file');
  expect(() => trustedIn(store(golden('openssl.p12'), '', 'missing'))).toThrow(
    'ssl.store.passwordPath: there is no such file',
  );
});
