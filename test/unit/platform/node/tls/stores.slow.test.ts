/**
 * Key stores and trust stores. keytool 17 and OpenSSL 3 wrote the files in `test/golden/tls`, with the password
 * `changeit`. Those named `key-*` have a throwaway key for `CN=server`, and the others one trusted certificate.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ConfigError } from '../../../../../src/core/config/configError.ts';
import type { StoreSettings } from '../../../../../src/core/config/tlsSettings.ts';
import { loadKeyStore, loadTrustStore } from '../../../../../src/platform/node/tls/stores.ts';
import { Der } from '../../../../../src/platform/node/tls/der.ts';
import { sampleSize, TEST_SEED } from '../../../seed.ts';
import { issue } from './certificates.ts';
import { temporaryFile } from './tlsServers.ts';

const WRONG_PASSWORD = 'either ssl.store.password is wrong, or the file is damaged';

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

test.each(['keytool.jks', 'keytool.p12', 'openssl.p12', 'openssl-3des.p12'])(
  'the trust store %s opens with its password only',
  (name) => {
    expect(trustedIn(store(golden(name)))).toEqual(['CN=Golden CA']);
    expect(() => trustedIn(store(golden(name), 'hunter2'))).toThrow(
      new ConfigError(null, `ssl.store.location=${golden(name)}: ${WRONG_PASSWORD}`),
    );
    expect(() => trustedIn(store(golden(name), ''))).toThrow('set ssl.store.password');
  },
);

test('a trust store of an older JDK opens', () => {
  expect(trustedIn(store(golden('keytool-rc2.p12')))).toEqual(['CN=Golden CA']);
});

test('the content decides the format, not the file name', () => {
  const renamed = (from: string, to: string) =>
    store(temporaryFile(to, readFileSync(golden(from))));
  expect(trustedIn(renamed('keytool.p12', 'trust.jks'))).toEqual(['CN=Golden CA']);
  expect(trustedIn(renamed('keytool.jks', 'trust.p12'))).toEqual(['CN=Golden CA']);
});

test.each([
  ['key-keytool.jks', 'changeit'],
  ['key-rc2.p12', 'changeit'],
  ['key-rc2-128-emoji.p12', 'zoë🔑'],
  ['key-no-mac.p12', 'changeit'],
  ['key-empty-password.p12', ''],
  ['key-md5-des.pem', 'changeit'],
])('the key store %s opens with its password only', (name, password) => {
  expect(chainIn(store(golden(name), password))).toEqual(['CN=server']);
  expect(() => chainIn(store(golden(name), 'hunter2'))).toThrow(WRONG_PASSWORD);
});

test('a PKCS12 file may have indefinite lengths and split strings', () => {
  const file = new Der(readFileSync(golden('key-rc2.p12')));
  const open = (tag: number, ...parts: Buffer[]) =>
    Buffer.concat([Buffer.of(tag, 0x80), ...parts, Buffer.of(0, 0)]);
  const split = open(0x24, ...[...file.at(1, 1, 0).content].map((byte) => Buffer.of(4, 1, byte)));
  const safes = open(0x30, file.at(1, 0).encoded, open(0xa0, split));
  const bytes = open(0x30, file.at(0).encoded, safes, file.at(2).encoded);
  expect(chainIn(store(temporaryFile('ber.p12', bytes)))).toEqual(['CN=server']);
});

test('a key with a password of its own is named as the cause, and does not matter in a trust store', () => {
  const settings = store(golden('key-other-password.jks'));
  expect(() => chainIn(settings)).toThrow('opens the store, but its key has another password');
  expect(trustedIn(settings)).toEqual(['CN=server']);
});

test.each(['key-keytool.jks', 'key-rc2.p12'])(
  'damage to %s is not blamed on the password',
  (name) => {
    const bytes = readFileSync(golden(name));
    bytes.fill(0, bytes.length - 18, bytes.length - 16);
    expect(() => chainIn(store(temporaryFile(name, bytes)))).toThrow(
      'decrypts it, but its integrity check fails',
    );
  },
);

test('an unsupported cipher or a truncated PEM key is not blamed on the password', () => {
  expect(() => chainIn(store(golden('key-rc4.p12')))).toThrow('unsupported algorithm');
  const pem = (type: 'sec1' | 'pkcs8') =>
    host.privateKey
      .export({ type, format: 'pem', cipher: 'des-ede3-cbc', passphrase: 'right' })
      .toString();
  expect(() => chainIn(pemStore(pem('sec1').replace('DES-EDE3', 'DES'), 'right'))).toThrow(
    'DES-CBC, which is not supported',
  );
  expect(() => chainIn(pemStore(pem('pkcs8').replace(/.*\n(?=-----END)/, ''), 'right'))).toThrow(
    'truncated',
  );
});

test.each(['key-keytool.jks', 'key-rc2.p12', 'key-no-mac.p12', 'key-md5-des.pem'])(
  'after random edits, %s gives the same key or a configuration error',
  async (name) => {
    const original = readFileSync(golden(name));
    const { key } = loadKeyStore(store(golden(name)));
    const file = temporaryFile(name, original);
    const edit = fc.tuple(fc.nat(original.length), fc.nat(2), fc.uint8Array({ maxLength: 2 }));
    await fc.assert(
      fc.property(fc.array(edit, { minLength: 1, maxLength: 2 }), (edits) => {
        const bytes = [...original];
        for (const [at, count, inserted] of edits) bytes.splice(at, count, ...inserted);
        writeFileSync(file, Buffer.from(bytes));
        let loaded;
        try {
          loaded = loadKeyStore(store(file));
        } catch (error) {
          expect(error).toBeInstanceOf(ConfigError);
          expect(String(error)).not.toMatch(/changeit|undefined|out of range|call stack/);
          return;
        }
        expect(loaded.key.equals(key)).toBe(true);
      }),
      { seed: TEST_SEED, numRuns: sampleSize(150, 5_000) },
    );
  },
);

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
  expect(() => chainIn(pemStore(text, 'hunter2'))).toThrow(WRONG_PASSWORD);
});

test('an unusable store names the cause', () => {
  expect(() => chainIn(store('missing.p12'))).toThrow('missing.p12: there is no such file');
  expect(() => chainIn(pemStore(host.cert))).toThrow('it contains 0 private keys');
  expect(() => chainIn(pemStore(host.key + ca.cert))).toThrow('no certificate for its private key');
  expect(() => trustedIn(pemStore(host.key))).toThrow('it contains no certificates');
  expect(() => trustedIn(pemStore('text'))).toThrow('not a JKS, PKCS12 or PEM file');
  expect(() => trustedIn(store(golden('openssl.p12'), '', 'missing'))).toThrow(
    'ssl.store.passwordPath: there is no such file',
  );
});
