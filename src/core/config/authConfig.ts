/** The authentication settings of a server, their defaults, and the checks of their combinations. */

import { assert } from '../base/assert.ts';

/** The options of each section of a JAAS file, such as `{ Server: { user_alice: 'secret' } }`. */
export type JaasSections = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Comments give the `zoo.cfg` key where it differs. */
export interface AuthConfig {
  /** `java.security.auth.login.config`: the file from which the host reads `jaas`. */
  readonly jaasFile: string | null;
  /** The JAAS sections that this server uses; null for none. */
  readonly jaas: JaasSections | null;
  /** `quorum.auth.enableSasl`: accept SASL from other servers. */
  readonly quorumEnableSasl: boolean;
  /** `quorum.auth.learnerRequireSasl`: authenticate on every connection to another server. */
  readonly quorumLearnerRequireSasl: boolean;
  /** `quorum.auth.serverRequireSasl`: refuse servers that do not authenticate. */
  readonly quorumServerRequireSasl: boolean;
  /** `quorum.auth.learner.saslLoginContext` */
  readonly quorumLearnerLoginContext: string;
  /** `quorum.auth.server.saslLoginContext` */
  readonly quorumServerLoginContext: string;
  /** `sasl.serverconfig`: the JAAS section that lists the clients' passwords. */
  readonly saslServerLoginContext: string;
  /** Whether an `authProvider.N` line names `SASLAuthenticationProvider`. */
  readonly hasSaslProvider: boolean;
  /** `enforce.auth.enabled` */
  readonly enforceAuthEnabled: boolean;
  /** `enforce.auth.schemes` */
  readonly enforceAuthSchemes: readonly string[];
  readonly sessionRequireClientSASLAuth: boolean;
  readonly allowSaslFailedClients: boolean;
  /** `superUser` and `superUser.N`: the SASL users who pass every ACL check. */
  readonly saslSuperUsers: readonly string[];
  /** `SASLAuthenticationProvider.superPassword`: replaces the password of the user `super`. */
  readonly saslSuperPassword: string | null;
  /** `fips-mode`: forbids DIGEST-MD5, both to clients and for this server's own login. */
  readonly fipsMode: boolean;
}

/** ZooKeeper's defaults, except that `fips-mode` is off, as it was before 3.9. */
export const AUTH_DEFAULTS: AuthConfig = {
  jaasFile: null,
  jaas: null,
  quorumEnableSasl: false,
  quorumLearnerRequireSasl: false,
  quorumServerRequireSasl: false,
  quorumLearnerLoginContext: 'QuorumLearner',
  quorumServerLoginContext: 'QuorumServer',
  saslServerLoginContext: 'Server',
  hasSaslProvider: false,
  enforceAuthEnabled: false,
  enforceAuthSchemes: [],
  sessionRequireClientSASLAuth: false,
  allowSaslFailedClients: false,
  saslSuperUsers: [],
  saslSuperPassword: null,
  fipsMode: false,
};

const USER_PREFIX = 'user_';

/** The passwords in a section's `user_<name>` options, by user name. */
export function jaasPasswords({ jaas }: AuthConfig, section: string): Map<string, string> {
  const users = Object.entries(jaas?.[section] ?? {}).filter(([key]) =>
    key.startsWith(USER_PREFIX),
  );
  return new Map(users.map(([key, password]) => [key.slice(USER_PREFIX.length), password]));
}

/** The `username` and `password` of a section, which {@link findAuthProblems} has checked. */
export function jaasCredentials(
  { jaas }: AuthConfig,
  section: string,
): { readonly username: string; readonly password: string } {
  const { username, password } = jaas?.[section] ?? {};
  assert(username !== undefined && password !== undefined, `${section} has no credentials`);
  return { username, password };
}

export const hasClientSasl = (config: AuthConfig): boolean =>
  config.jaas?.[config.saslServerLoginContext] !== undefined;

type SchemeConfig = AuthConfig & { readonly x509Enabled: boolean };

/** The schemes that the configuration enables, in addition to `digest` and `ip`. */
export const optionalSchemes = (config: SchemeConfig): readonly string[] => [
  ...(config.hasSaslProvider || hasClientSasl(config) ? ['sasl'] : []),
  ...(config.x509Enabled ? ['x509'] : []),
];

/** A client must authenticate with one of these schemes. Empty if it need not. */
export function requiredSchemes(config: AuthConfig): readonly string[] {
  if (config.sessionRequireClientSASLAuth) return ['sasl'];
  return config.enforceAuthEnabled ? config.enforceAuthSchemes : [];
}

interface Problem {
  readonly key: string;
  readonly message: string;
}

/** Finds settings that contradict each other or lack a JAAS section. */
export const findAuthProblems = (config: SchemeConfig): readonly Problem[] =>
  [quorumProblem(config), clientProblem(config)].filter((problem) => problem !== null);

function quorumProblem(config: AuthConfig): Problem | null {
  const { quorumEnableSasl, quorumLearnerRequireSasl, quorumServerRequireSasl } = config;
  const enable = 'quorum.auth.enableSasl';
  const learner = 'quorum.auth.learnerRequireSasl';
  const server = 'quorum.auth.serverRequireSasl';
  if (quorumServerRequireSasl && !quorumLearnerRequireSasl) return needs(server, `${learner}=true`);
  if (!quorumEnableSasl) return quorumLearnerRequireSasl ? needs(learner, `${enable}=true`) : null;
  if (jaasPasswords(config, config.quorumServerLoginContext).size === 0) {
    return needsSection(config, enable, config.quorumServerLoginContext, 'a user_<name> option');
  }
  const { username, password } = config.jaas?.[config.quorumLearnerLoginContext] ?? {};
  if (username === undefined || password === undefined) {
    return needsSection(
      config,
      enable,
      config.quorumLearnerLoginContext,
      'a username and a password',
    );
  }
  if (!config.fipsMode || !quorumLearnerRequireSasl) return null;
  return {
    key: 'fips-mode',
    message: `fips-mode=true forbids DIGEST-MD5, which ${learner} needs because Kerberos is not supported; set fips-mode=false`,
  };
}

function clientProblem(config: SchemeConfig): Problem | null {
  const schemes = ['digest', 'ip', ...optionalSchemes(config)];
  const required = requiredSchemes(config);
  const key = config.sessionRequireClientSASLAuth
    ? 'sessionRequireClientSASLAuth'
    : 'enforce.auth.enabled';
  const section = config.saslServerLoginContext;
  if (config.enforceAuthEnabled && required.length === 0) return needs(key, 'enforce.auth.schemes');
  if (!hasClientSasl(config) && required.includes('sasl')) {
    return needsSection(config, key, section, 'a user_<name> option');
  }
  if (!hasClientSasl(config) && section !== AUTH_DEFAULTS.saslServerLoginContext) {
    return needsSection(config, 'sasl.serverconfig', section, 'a user_<name> option');
  }
  const unknown = required.find((scheme) => !schemes.includes(scheme));
  if (unknown === undefined) return null;
  return {
    key: 'enforce.auth.schemes',
    message: `enforce.auth.schemes names "${unknown}", but the enabled schemes are ${schemes.join(', ')}`,
  };
}

const needs = (key: string, other: string): Problem => ({
  key,
  message: `${key} also needs ${other}`,
});

function needsSection(
  { jaas, jaasFile }: AuthConfig,
  key: string,
  section: string,
  content: string,
): Problem {
  if (jaas === null) return needs(key, 'a JAAS file; set java.security.auth.login.config');
  return needs(key, `a section ${section} with ${content} in ${jaasFile ?? 'the setting jaas'}`);
}
