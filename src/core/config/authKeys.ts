/**
 * Parses the authentication keys of `zoo.cfg`, and refuses the security settings that this server
 * does not implement, so that it never starts with less protection than its operator expects.
 */

import { type AuthConfig, requiredSchemes } from './authConfig.ts';
import { ConfigError } from './configError.ts';
import type { PropertyEntry } from './javaProperties.ts';
import {
  isSimilarKey,
  parseBooleanProperty as boolean,
  parseListProperty as words,
  parseTextProperty as text,
} from './zooCfgKeys.ts';

type Read = (entry: PropertyEntry) => Partial<AuthConfig>;

const AUTH_KEYS: ReadonlyMap<string, Read> = new Map<string, Read>([
  ['java.security.auth.login.config', (e) => ({ jaasFile: text(e) })],
  ['quorum.auth.enableSasl', (e) => ({ quorumEnableSasl: boolean(e) })],
  ['quorum.auth.learnerRequireSasl', (e) => ({ quorumLearnerRequireSasl: boolean(e) })],
  ['quorum.auth.serverRequireSasl', (e) => ({ quorumServerRequireSasl: boolean(e) })],
  ['quorum.auth.learner.saslLoginContext', (e) => ({ quorumLearnerLoginContext: text(e) })],
  ['quorum.auth.server.saslLoginContext', (e) => ({ quorumServerLoginContext: text(e) })],
  ['sasl.serverconfig', (e) => ({ saslServerLoginContext: text(e) })],
  ['enforce.auth.enabled', (e) => ({ enforceAuthEnabled: boolean(e) })],
  ['enforce.auth.schemes', (e) => ({ enforceAuthSchemes: words(e) })],
  ['sessionRequireClientSASLAuth', (e) => ({ sessionRequireClientSASLAuth: boolean(e) })],
  ['allowSaslFailedClients', (e) => ({ allowSaslFailedClients: boolean(e) })],
  ['SASLAuthenticationProvider.superPassword', (e) => ({ saslSuperPassword: text(e) })],
  ['fips-mode', (e) => ({ fipsMode: boolean(e) })],
]);

const SUPER_USER_KEY = /^superUser(\.|$)/;
const PROVIDER_KEY = /^authProvider\./;

const BUILT_IN_PROVIDER =
  /^org\.apache\.zookeeper\.server\.auth\.(SASL|X509|Digest|IP)AuthenticationProvider$/;

const NO_KERBEROS = 'Kerberos is not supported; use DIGEST-MD5';

/** Keys that stop the server unless their value is ZooKeeper's default. */
const REFUSED: readonly { key: RegExp; defaultValue?: RegExp; reason: string }[] = [
  { key: /^(quorum\.auth\.)?kerberos\./i, defaultValue: /^false$/i, reason: NO_KERBEROS },
  { key: /^requireKerberosConfig$/i, defaultValue: /^false$/i, reason: NO_KERBEROS },
  { key: /^security\.auth.to.local$/i, defaultValue: /^DEFAULT$/, reason: NO_KERBEROS },
  { key: /^letAnySaslUserDoX$/i, reason: 'an ACL must name each SASL user' },
  { key: /^ensembleAuthName$/i, reason: 'the ensemble scheme is not supported' },
  { key: /^audit\.enable$/i, defaultValue: /^false$/i, reason: 'there is no audit log' },
  {
    key: /^DigestAuthenticationProvider\.digestAlg$/i,
    defaultValue: /^SHA-?1$/i,
    reason: 'digests always use SHA-1',
  },
  {
    key: /^DigestAuthenticationProvider\.enabled$/i,
    defaultValue: /^true$/i,
    reason: 'the digest scheme is always enabled',
  },
  {
    key: /^IPAuthenticationProvider\.usexforwardedfor$/i,
    defaultValue: /^false$/i,
    reason: 'the ip scheme always uses the address of the connection',
  },
  // Many guides spell these two keys this way. ZooKeeper ignores them and uses the default sections.
  {
    key: /^quorum\.auth\.(learner|server)\.loginContext$/,
    defaultValue: /^Quorum(Learner|Server)$/,
    reason: 'write saslLoginContext instead of loginContext',
  },
  { key: /^(quorum|enforce)\.auth\./i, reason: 'there is no such key' },
];

/** Whether {@link readAuthSettings} handles the key, by reading or refusing it. */
export const isAuthKey = (key: string): boolean =>
  isSupported(key) || intendedAuthKey(key) !== undefined || refusalOf(key) !== undefined;

/**
 * Reads the authentication settings among the entries. Each key must appear only once.
 * @throws ConfigError for an invalid value, or a security setting that is misspelled or not implemented
 */
export function readAuthSettings(entries: readonly PropertyEntry[]): Partial<AuthConfig> {
  for (const entry of entries) if (!isSupported(entry.key)) checkUnsupported(entry);
  const saslSuperUsers = entries.filter(({ key }) => SUPER_USER_KEY.test(key)).map(text);
  const providers = entries.filter(({ key }) => PROVIDER_KEY.test(key)).map(providerName);
  return entries.reduce<Partial<AuthConfig>>(
    (all, entry) => ({ ...all, ...AUTH_KEYS.get(entry.key)?.(entry) }),
    {
      ...(saslSuperUsers.length === 0 ? {} : { saslSuperUsers }),
      ...(providers.includes('SASL') ? { hasSaslProvider: true } : {}),
    },
  );
}

/**
 * Many guides recommend `requireClientAuthScheme=sasl`, which ZooKeeper ignores.
 * @throws ConfigError if no other setting enforces it
 */
export function checkRequiredScheme(entries: readonly PropertyEntry[], config: AuthConfig): void {
  const entry = entries.find(({ key }) => isSimilarKey('requireClientAuthScheme', key));
  if (entry === undefined || !/sasl/i.test(entry.value)) return;
  if (requiredSchemes(config).includes('sasl')) return;
  throw new ConfigError(
    entry.line,
    `${entry.key}=${entry.value} has no effect, so clients would need no login; to require SASL, set sessionRequireClientSASLAuth=true, or else remove this setting`,
  );
}

const isSupported = (key: string): boolean =>
  AUTH_KEYS.has(key) || SUPER_USER_KEY.test(key) || PROVIDER_KEY.test(key);

const withoutPrefix = (key: string): string => key.replace(/^zookeeper\./i, '');

const refusalOf = (key: string) => REFUSED.find((each) => each.key.test(withoutPrefix(key)));

/** The supported key that `key` is, or is a misspelling of. */
export function intendedAuthKey(key: string): string | undefined {
  const bare = withoutPrefix(key);
  const respelled = bare
    .replace(/^superUser/i, 'superUser')
    .replace(/^authProvider/i, 'authProvider');
  if (isSupported(respelled)) return respelled;
  return [...AUTH_KEYS.keys()].find((known) => isSimilarKey(known, key));
}

function checkUnsupported(entry: PropertyEntry): void {
  const { key, line } = entry;
  const intended = intendedAuthKey(key);
  if (intended !== undefined) {
    throw new ConfigError(line, `${key} is a misspelled security setting; write ${intended}`);
  }
  rejectUnimplemented(entry);
}

/** @throws ConfigError if the entry asks for a protection that this server does not implement */
export function rejectUnimplemented({ key, value, line }: PropertyEntry): void {
  const refusal = refusalOf(key);
  if (refusal === undefined || refusal.defaultValue?.test(value) === true) return;
  throw new ConfigError(
    line,
    `${key} is a security setting that this server cannot apply: ${refusal.reason}`,
  );
}

function providerName({ key, value, line }: PropertyEntry): string {
  const name = BUILT_IN_PROVIDER.exec(value)?.[1];
  if (name !== undefined) return name;
  throw new ConfigError(
    line,
    `${key}=${value}: this server cannot load Java classes; it has only ZooKeeper's SASL, X509, Digest and IP providers`,
  );
}
