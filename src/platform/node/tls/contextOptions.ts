/** Translates ZooKeeper's TLS settings and stores into the options of Node's TLS. */

import { constants, type X509Certificate } from 'node:crypto';
import { getCiphers, type SecureContextOptions } from 'node:tls';
import { ConfigError } from '../../../core/config/configError.ts';
import type { TlsEndpointSettings } from '../../../core/config/tlsSettings.ts';
import type { KeyStore } from './stores.ts';

/** ZooKeeper's default cipher suites, in its order of preference. */
const DEFAULT_SUITES = [
  ...[
    'AES_128_GCM_SHA256',
    'AES_256_GCM_SHA384',
    'AES_128_CBC_SHA256',
    'AES_128_CBC_SHA',
    'AES_256_CBC_SHA384',
    'AES_256_CBC_SHA',
  ].flatMap((cipher) => [`TLS_ECDHE_ECDSA_WITH_${cipher}`, `TLS_ECDHE_RSA_WITH_${cipher}`]),
  'TLS_AES_256_GCM_SHA384',
  'TLS_AES_128_GCM_SHA256',
  'TLS_CHACHA20_POLY1305_SHA256',
];

/** Java lists this signal among its cipher suites. */
const RENEGOTIATION_SIGNAL = 'TLS_EMPTY_RENEGOTIATION_INFO_SCSV';

/** OpenSSL's trust settings for a certificate: trusted for serverAuth and clientAuth. */
const TRUSTED_FOR_TLS = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');

/** @throws ConfigError if a cipher suite is unknown, or none fits the protocol versions */
export function contextOptions(
  settings: TlsEndpointSettings,
  { key, chain }: KeyStore,
  trusted: readonly X509Certificate[],
): SecureContextOptions {
  return {
    ...cipherOptions(settings),
    key: key.export({ type: 'pkcs8', format: 'pem' }),
    cert: chain.map(String).join(''),
    ca: trusted.map(toTrustAnchor),
    dhparam: 'auto',
    // Every connection has exactly one full handshake, so its certificate is always checked.
    secureOptions: constants.SSL_OP_NO_RENEGOTIATION | constants.SSL_OP_NO_TICKET,
  };
}

/** Java trusts an intermediate CA in a trust store. OpenSSL does so only if it is marked. */
function toTrustAnchor({ raw }: X509Certificate): string {
  const base64 = Buffer.concat([raw, TRUSTED_FOR_TLS]).toString('base64');
  return `-----BEGIN TRUSTED CERTIFICATE-----\n${base64.replace(/.{1,64}/g, '$&\n')}-----END TRUSTED CERTIFICATE-----\n`;
}

function cipherOptions(settings: TlsEndpointSettings): SecureContextOptions {
  const { prefix, cipherSuites } = settings;
  const suites = (cipherSuites ?? DEFAULT_SUITES).filter((name) => name !== RENEGOTIATION_SIGNAL);
  const available = getCiphers();
  const unknown = suites.find((suite) => !available.includes(openSslName(suite).toLowerCase()));
  if (unknown !== undefined) {
    throw new ConfigError(null, `${prefix}ciphersuites: ${unknown} is not supported; remove it`);
  }
  const names = suites.map(openSslName);
  // The suites of TLS 1.3 keep their IANA names, and work with no other version.
  const versions = settings.versions.filter((version) =>
    names.some((name) => name.startsWith('TLS_') === (version === 'TLSv1.3')),
  );
  const [minVersion] = versions;
  if (minVersion === undefined) {
    const problem = `none of them works with ${settings.versions.join(' or ')}`;
    throw new ConfigError(null, `${prefix}ciphersuites: ${problem}`);
  }
  return { ciphers: names.join(':'), minVersion, maxVersion: versions.at(-1) ?? minVersion };
}

/** `TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256` becomes `ECDHE-RSA-AES128-GCM-SHA256`. */
function openSslName(suite: string): string {
  const name = suite.toUpperCase();
  if (!name.includes('_WITH_')) return name;
  return name
    .replace(/^TLS_(RSA_WITH_)?|WITH_|CBC_|(?<=POLY1305)_SHA256/g, '')
    .replace('AES_', 'AES')
    .replaceAll('_', '-');
}
