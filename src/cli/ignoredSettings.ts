/**
 * Finds security settings in the environment that the server would not apply: under a misspelled name, in the variables
 * from which container images write `zoo.cfg`, or in the JVM options of another program.
 */

import { intendedAuthKey, isAuthKey, rejectUnimplemented } from '../core/config/authKeys.ts';
import { ConfigError } from '../core/config/configError.ts';
import { intendedRestriction, type MonitoringSettings } from '../core/config/monitoringSettings.ts';
import { intendedTlsKey } from '../core/config/tlsSettings.ts';
import { isSimilarKey } from '../core/config/zooCfgKeys.ts';
import { type Environment, readFlags, toPropertyName, toSettingKey } from './systemProperties.ts';

/** By their keys in `zoo.cfg`. */
type Settings = ReadonlyMap<string, string>;

/** Keys that control access, apart from those for SASL and TLS. */
const ACCESS_KEY =
  /^zookeeper\.(ssl\.|admin\.(?!serverPort)|skipACL|4lw\.|DigestAuthenticationProvider\.)/i;

/** The switches of Bitnami's image, each with a setting that the image makes from it. */
const IMAGE_SWITCHES = {
  ZOO_ENABLE_AUTH: 'java.security.auth.login.config',
  ZOO_ENABLE_QUORUM_AUTH: 'quorum.auth.enableSasl',
  ZOO_TLS_CLIENT_ENABLE: 'secureClientPort',
  ZOO_TLS_QUORUM_ENABLE: 'sslQuorum',
};

export interface AppliedSettings {
  readonly settings: Settings;
  /** The variables whose `-D` options were read. */
  readonly variables: readonly string[];
  readonly monitoring: MonitoringSettings;
}

/** The `-D` options anywhere in `text` that concern security. */
export const findSecurityOptions = (text: string): readonly { key: string; value: string }[] =>
  [...text.matchAll(/-D([\w.-]+)=?["']?([^\s"']*)/g)]
    .map(([, key = '', value = '']) => ({ key, value }))
    .filter(
      ({ key }) => isAuthKey(key) || intendedTlsKey(key) !== undefined || ACCESS_KEY.test(key),
    );

const normalized = (value: string): string =>
  value.trim().replace(/^(true|false)$/i, (flag) => flag.toLowerCase());

/** Whether `settings` already have this value, however the key is spelled. */
const agreesWith = (settings: Settings, key: string, value: string): boolean =>
  [...settings].some(
    ([known, set]) => isSimilarKey(known, key) && normalized(set) === normalized(value),
  );

/** Such a property adds nothing, so its spelling does not matter. */
export const repeatsSecuritySetting = (settings: Settings, key: string, value: string): boolean =>
  (intendedAuthKey(key) ?? intendedTlsKey(key)) !== undefined && agreesWith(settings, key, value);

/**
 * Returns warnings about settings that may be meant for another program.
 *
 * @throws ConfigError for a security setting that is meant for the server, and not in effect
 */
export function checkIgnoredSettings(
  environment: Environment,
  applied: AppliedSettings,
): readonly string[] {
  for (const [key, value] of readFlags(environment, applied.variables)) {
    const meant = findMissingKey(key, value, applied);
    if (meant === undefined) continue;
    throw new ConfigError(
      null,
      `-D${key} is a misspelled security setting; write -D${toPropertyName(meant)}`,
    );
  }
  for (const [name, value = ''] of Object.entries(environment)) {
    // Confluent's image spells two keys differently.
    const key = name
      .replace('AUTH_PROVIDER_', 'authProvider_')
      .replace(/OCPS$/, 'OCSP')
      .replaceAll('_', '.');
    // A variable without a prefix, such as SUPERUSER, belongs to another program.
    if (value === '' || toSettingKey(key.toLowerCase()) === null) continue;
    const meant = findMissingKey(key, value, applied);
    if (meant === undefined) continue;
    throw new ConfigError(
      null,
      `${name} is a security setting that this server does not read; give ${meant} the same value in zoo.cfg, or write ${toPropertyName(meant).replaceAll('.', '_')}`,
    );
  }
  checkImageVariables(environment, applied.settings);
  return Object.entries(environment).flatMap(([name, text = '']) =>
    applied.variables.includes(name) || /CLIENT|^npm_/.test(name)
      ? []
      : findSecurityOptions(text)
          .filter(({ key, value }) => !agreesWith(applied.settings, key, value))
          .map(
            ({ key }) =>
              `the security setting -D${key} in ${name} has no effect; to apply it, put it in SERVER_JVMFLAGS`,
          ),
  );
}

/** The security key that a misspelled property stands for, unless it already has that value. */
function findMissingKey(
  key: string,
  value: string,
  { settings, monitoring }: AppliedSettings,
): string | undefined {
  if (toSettingKey(key) !== null || agreesWith(settings, key, value)) return undefined;
  const entry = { key, value: value.trim(), line: null };
  const securityKey = intendedAuthKey(key) ?? intendedTlsKey(key);
  // No protection is lost by ignoring an authentication or TLS setting that is off.
  if (securityKey !== undefined) return /^false$/i.test(entry.value) ? undefined : securityKey;
  rejectUnimplemented(entry);
  return intendedRestriction(monitoring, entry);
}

function checkImageVariables(environment: Environment, settings: Settings): void {
  const missing = (name: string, key: string): ConfigError =>
    new ConfigError(
      null,
      `${name} asks for a protection, but only a container image reads it; set ${key} in zoo.cfg`,
    );
  for (const [name, key] of Object.entries(IMAGE_SWITCHES)) {
    const isOn = /^(yes|true|1)$/i.test(environment[name] ?? '');
    if (isOn && normalized(settings.get(key) ?? 'false') === 'false') throw missing(name, key);
  }
  // Docker's official image appends each word to zoo.cfg.
  const extra = (environment['ZOO_CFG_EXTRA'] ?? '').replace(/[^\s"']+/g, '-D$&');
  for (const { key, value } of findSecurityOptions(extra)) {
    if (!agreesWith(settings, key, value)) throw missing('ZOO_CFG_EXTRA', key);
  }
}
