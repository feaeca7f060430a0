/**
 * Reads the TLS settings of `zoo.cfg` (`X509Util`). They stay out of `PeerConfig`, because they
 * contain passwords and only the host's network uses them.
 */

import { ConfigError } from './configError.ts';
import type { PropertyEntry } from './javaProperties.ts';
import type { PeerConfig } from './peerConfig.ts';
import { isSimilarKey, parseBooleanProperty, parseIntegerProperty } from './zooCfgKeys.ts';

export type TlsVersion = 'TLSv1.2' | 'TLSv1.3';

/** A key store or a trust store. */
export interface StoreSettings {
  /** The start of its keys, such as `ssl.quorum.keyStore`, for messages. */
  readonly name: string;
  readonly location: string;
  readonly password: string;
  /** A file that contains the password. It takes precedence over `password`. */
  readonly passwordPath: string | null;
}

export interface Stores {
  readonly keyStore: StoreSettings;
  /** Null only if no certificate is ever checked. */
  readonly trustStore: StoreSettings | null;
}

/** The `ssl.*` keys for clients, or the `ssl.quorum.*` keys for other servers. */
export interface TlsEndpointSettings {
  readonly prefix: Prefix;
  /** The stores for connections that this server accepts. */
  readonly accepting: Stores;
  /** The stores for connections that it opens. Null for `ssl.`, because a server never connects to a client. */
  readonly dialling: Stores | null;
  readonly clientAuth: 'none' | 'want' | 'need';
  /** In ascending order, and never empty. */
  readonly versions: readonly TlsVersion[];
  /** IANA names, or null for the default. */
  readonly cipherSuites: readonly string[] | null;
  readonly verifiesServerHost: boolean;
  readonly verifiesClientHost: boolean;
  readonly allowsReverseDns: boolean;
  readonly handshakeTimeoutMs: number;
  /** Whether the stores are read again when their files change. */
  readonly reloadsStores: boolean;
}

export interface TlsSettings {
  /** Null if no client port accepts TLS at the start. */
  readonly client: TlsEndpointSettings | null;
  /**
   * Reads the `ssl.*` keys when a reconfiguration opens the first secure client port. Until then they are unused, and
   * a mistake in them must not stop the server.
   * @throws ConfigError
   */
  readClient(): TlsEndpointSettings;
  /** Null if the election and quorum ports do not accept TLS. */
  readonly quorum: TlsEndpointSettings | null;
  /** Whether this server uses TLS when it connects to another. */
  readonly sslQuorum: boolean;
  /** Whether the election and quorum ports accept both TLS and plaintext. */
  readonly portUnification: boolean;
  /** `client.portUnification`: the same for `clientPort`. */
  readonly clientPortUnification: boolean;
}

/** The parsed file. */
export interface Entries {
  get(key: string): PropertyEntry | null;
  all(): readonly PropertyEntry[];
  warn(line: number | null, key: string, message: string): void;
}

type Prefix = 'ssl.' | 'ssl.quorum.';

const DEFAULT_HANDSHAKE_TIMEOUT_MS = 5_000;
const VERSIONS: readonly TlsVersion[] = ['TLSv1.2', 'TLSv1.3'];
/** Java accepts these names but disables the protocols. */
const OBSOLETE_VERSIONS = ['SSLv2Hello', 'SSLv3', 'TLSv1', 'TLSv1.1'];

const SWITCHES = [
  'secureClientPort',
  'secureClientPortAddress',
  'sslQuorum',
  'sslQuorumReloadCertFiles',
  'portUnification',
  'client.portUnification',
  'client.certReload',
  'X509AuthenticationProvider.superUser',
];

const ENDPOINT_KEYS = [
  ...['keyStore', 'trustStore', 'client.keyStore', 'server.trustStore'].flatMap((store) =>
    ['location', 'password', 'passwordPath', 'type'].map((field) => `${store}.${field}`),
  ),
  'protocol',
  'enabledProtocols',
  'ciphersuites',
  'clientAuth',
  'hostnameVerification',
  'clientHostnameVerification',
  'allowReverseDnsLookup',
  'handshakeDetectionTimeoutMillis',
  'crl',
  'ocsp',
  'context.supplier.class',
  'authProvider',
  // Chooses between two Java implementations of the same protocol.
  'sslProvider',
];

const KEYS = [...SWITCHES, ...ENDPOINT_KEYS.flatMap((key) => [`ssl.${key}`, `ssl.quorum.${key}`])];

/** The TLS key that `key` is, or is a misspelling of. */
export const intendedTlsKey = (key: string): string | undefined =>
  KEYS.find((known) => isSimilarKey(known, key));

export const normalize = (key: string): string => key.replace(/^zookeeper\./i, '').toLowerCase();

const isX509Provider = ({ key, value }: PropertyEntry): boolean =>
  key.startsWith('authProvider.') &&
  value === 'org.apache.zookeeper.server.auth.X509AuthenticationProvider';

/** Whether this module handles the entry, which includes rejecting a misspelt key. */
export const isTlsEntry = (entry: PropertyEntry): boolean =>
  normalize(entry.key).startsWith('ssl.') ||
  SWITCHES.some((known) => isSimilarKey(known, entry.key)) ||
  isX509Provider(entry) ||
  // ZooKeeper needs Netty for TLS.
  (entry.key === 'serverCnxnFactory' && entry.value.endsWith('.NettyServerCnxnFactory'));

/** The settings of the `x509` scheme, which the core needs. */
export function readX509Config(
  cfg: Entries,
  hasSecureClientPort: boolean,
): Pick<PeerConfig, 'x509Enabled' | 'x509SuperUser'> {
  return {
    x509Enabled:
      hasSecureClientPort ||
      readFlag(cfg, 'client.portUnification', false) ||
      cfg.all().some(isX509Provider),
    // An empty value must not match a certificate with an empty subject.
    x509SuperUser: cfg.get('X509AuthenticationProvider.superUser')?.value || null,
  };
}

/** @throws ConfigError for a setting that is invalid, or that asks for protection we do not implement */
export function readTlsSettings(
  cfg: Entries,
  hasSecureClientPort: boolean,
  adminUsesTls: boolean,
): TlsSettings {
  for (const entry of cfg.all()) {
    const known = SWITCHES.find((key) => isSimilarKey(key, entry.key));
    if (known !== undefined && known !== entry.key) throw unknownKey(entry, known);
  }
  const sslQuorum = readFlag(cfg, 'sslQuorum', false);
  const portUnification = readFlag(cfg, 'portUnification', false);
  const clientPortUnification = readFlag(cfg, 'client.portUnification', false);
  return {
    client:
      hasSecureClientPort || clientPortUnification
        ? readEndpoint(cfg, 'ssl.')
        : warnUnused(cfg, 'ssl.', 'secureClientPort or client.portUnification=true'),
    readClient: () => readEndpoint(cfg, 'ssl.'),
    quorum:
      sslQuorum || portUnification
        ? readEndpoint(cfg, 'ssl.quorum.')
        : adminUsesTls
          ? null
          : warnUnused(cfg, 'ssl.quorum.', 'sslQuorum=true or portUnification=true'),
    sslQuorum,
    portUnification,
    clientPortUnification,
  };
}

function entriesOf(cfg: Entries, prefix: Prefix): readonly PropertyEntry[] {
  return cfg.all().filter(({ key }) => {
    const name = normalize(key);
    return name.startsWith(prefix) && (prefix !== 'ssl.' || !name.startsWith('ssl.quorum.'));
  });
}

function warnUnused(cfg: Entries, prefix: Prefix, switches: string): null {
  const [first] = entriesOf(cfg, prefix);
  if (first !== undefined) {
    const message = `${first.key} has no effect without ${switches}; these connections are not encrypted`;
    cfg.warn(first.line, first.key, message);
  }
  return null;
}

export function readEndpoint(cfg: Entries, prefix: Prefix): TlsEndpointSettings {
  rejectUnsupported(cfg, prefix);
  const isQuorum = prefix === 'ssl.quorum.';
  const clientAuth = readClientAuth(cfg.get(`${prefix}clientAuth`));
  const verifiesServerHost = readFlag(cfg, `${prefix}hostnameVerification`, true);
  const timeout = cfg.get(`${prefix}handshakeDetectionTimeoutMillis`);
  const timeoutMs = timeout === null ? 0 : parseIntegerProperty(timeout, -(2 ** 31));
  const suites = splitList(cfg.get(`${prefix}ciphersuites`));
  /** Apache's names describe the role in the handshake: `client.` dials, and `server.` accepts. */
  const nameFor = (role: 'client.' | 'server.', store: string): string =>
    cfg.get(`${prefix}${role}${store}.location`)?.value ? prefix + role + store : prefix + store;
  const keyStore = (name: string): StoreSettings =>
    readStore(cfg, name, 'this server’s private key and certificate');
  const trustStore = (name: string): StoreSettings =>
    readStore(cfg, name, 'the certificates to trust');
  return {
    prefix,
    accepting: {
      keyStore: keyStore(`${prefix}keyStore`),
      trustStore:
        isQuorum || clientAuth !== 'none' ? trustStore(nameFor('server.', 'trustStore')) : null,
    },
    dialling: isQuorum
      ? {
          keyStore: keyStore(nameFor('client.', 'keyStore')),
          trustStore: trustStore(`${prefix}trustStore`),
        }
      : null,
    clientAuth,
    versions: readVersions(cfg, prefix),
    cipherSuites: suites.length === 0 ? null : suites,
    verifiesServerHost,
    verifiesClientHost:
      readFlag(cfg, `${prefix}clientHostnameVerification`, isQuorum) && verifiesServerHost,
    allowsReverseDns: readFlag(cfg, `${prefix}allowReverseDnsLookup`, isQuorum),
    handshakeTimeoutMs: timeoutMs < 1 ? DEFAULT_HANDSHAKE_TIMEOUT_MS : timeoutMs,
    reloadsStores: readFlag(
      cfg,
      isQuorum ? 'sslQuorumReloadCertFiles' : 'client.certReload',
      false,
    ),
  };
}

function rejectUnsupported(cfg: Entries, prefix: Prefix): void {
  const keys = ENDPOINT_KEYS.map((key) => prefix + key);
  for (const entry of entriesOf(cfg, prefix)) {
    if (keys.includes(entry.key)) continue;
    throw unknownKey(entry, intendedTlsKey(entry.key));
  }
  for (const entry of [cfg.get(`${prefix}crl`), cfg.get(`${prefix}ocsp`)]) {
    if (entry !== null && parseBooleanProperty(entry)) {
      throw invalid(
        entry,
        'revocation checks (CRL and OCSP) are not implemented; remove the setting to run without them',
      );
    }
  }
  const supplier = cfg.get(`${prefix}context.supplier.class`);
  if (supplier !== null) {
    throw invalid(supplier, 'Java classes cannot be loaded; use a key store and a trust store');
  }
  const provider = cfg.get(`${prefix}authProvider`);
  if (provider !== null && provider.value !== 'x509') {
    throw invalid(provider, 'Java classes cannot be loaded; only x509 is supported');
  }
}

function readStore(cfg: Entries, name: string, contents: string): StoreSettings {
  const valueOf = (field: string): string => cfg.get(`${name}.${field}`)?.value ?? '';
  const location = valueOf('location');
  if (location === '') {
    const message = `${name}.location is not set; TLS needs a JKS, PKCS12 or PEM file with ${contents}`;
    throw new ConfigError(null, message);
  }
  // The file's content decides, because Java also loads a PKCS12 file as type JKS, and the reverse.
  const type = cfg.get(`${name}.type`);
  if (type !== null && !/^(PEM|PKCS12|JKS|)$/i.test(type.value)) {
    throw invalid(type, 'this store type is not supported; convert the store to PKCS12 or PEM');
  }
  const passwordPath = valueOf('passwordPath');
  return {
    name,
    location,
    password: valueOf('password'),
    passwordPath: passwordPath === '' ? null : passwordPath,
  };
}

function readClientAuth(entry: PropertyEntry | null): TlsEndpointSettings['clientAuth'] {
  if (entry === null || entry.value === '') return 'need';
  const value = entry.value.toLowerCase();
  if (value === 'none' || value === 'want' || value === 'need') return value;
  throw invalid(entry, 'expected none, want or need');
}

function readVersions(cfg: Entries, prefix: Prefix): readonly TlsVersion[] {
  const enabled = cfg.get(`${prefix}enabledProtocols`);
  const entry = enabled ?? cfg.get(`${prefix}protocol`);
  if (entry === null) return VERSIONS;
  // Between servers, `protocol` names the newest version. For clients it names the only one.
  const allowsBoth = entry.value === 'TLS' || (entry.value === 'TLSv1.3' && prefix !== 'ssl.');
  if (enabled === null && allowsBoth) return VERSIONS;
  const names = splitList(entry).filter((name) => !OBSOLETE_VERSIONS.includes(name));
  const versions = VERSIONS.filter((version) => names.includes(version));
  if (versions.length > 0 && versions.length === new Set(names).size) return versions;
  throw invalid(entry, 'only TLSv1.2 and TLSv1.3 are supported');
}

export function readFlag(cfg: Entries, key: string, defaultValue: boolean): boolean {
  const entry = cfg.get(key);
  return entry === null ? defaultValue : parseBooleanProperty(entry);
}

const splitList = (entry: PropertyEntry | null): readonly string[] =>
  entry?.value.match(/[^\s,]+/g) ?? [];

const invalid = ({ key, value, line }: PropertyEntry, problem: string): ConfigError =>
  new ConfigError(line, `${key}=${value}: ${problem}`);

/** Leaves out the value, which may be a password. */
function unknownKey({ key, line }: PropertyEntry, suggestion: string | undefined): ConfigError {
  return new ConfigError(
    line,
    suggestion === undefined
      ? `${key} is not a TLS setting that this server implements; remove it to run without it`
      : `${key} is not a known key; did you mean ${suggestion}?`,
  );
}
