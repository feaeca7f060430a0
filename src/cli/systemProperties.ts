/**
 * Reads Java system properties from the environment: the `-D` options that `zkServer.sh` would pass to the JVM, and
 * variables named after a property.
 */

import { intendedAuthKey, rejectUnimplemented } from '../core/config/authKeys.ts';
import { ConfigError } from '../core/config/configError.ts';
import { intendedRestriction, type MonitoringSettings } from '../core/config/monitoringSettings.ts';
import { intendedTlsKey } from '../core/config/tlsSettings.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** In the order in which `zkServer.sh` passes them to Java, where the last value of a property wins. */
const FLAG_VARIABLES = ['SERVER_JVMFLAGS', 'JVMFLAGS'];

/** Settings that have no `zookeeper.` prefix in Java. An entry that ends in a dot is a prefix. */
const UNPREFIXED = [
  'jute.maxbuffer',
  'readonlymode.enabled',
  'znode.container.',
  'java.security.auth.login.config',
  'quorum.auth.',
];

/** JVM options whose value is the next word. */
const OPTION_WITH_ARGUMENT = /^(-cp|-classpath|-p|--[a-z-]+)$/;

/** A word in quotes, an option with its value in quotes, or a plain word. A quote anywhere else is literal. */
const WORD = /(["'])(.*?)\1(?!\S)|([^\s=]+=)(["'])(.*?)\4(?!\S)|\S+/gs;

/**
 * Returns the properties by their Java names. Shells allow no dots in names, so the variable
 * `zookeeper_admin_enableServer` stands for `-Dzookeeper.admin.enableServer`, and overrides that option.
 *
 * @throws ConfigError if the JVM would not start with these flags
 */
export function readJavaProperties(environment: Environment): ReadonlyMap<string, string> {
  const properties = readFlags(environment);
  for (const [name, value] of Object.entries(environment)) {
    const dotted = name.replaceAll('_', '.');
    if (value === undefined || toSettingKey(dotted) === null) continue;
    properties.delete(dotted);
    properties.set(dotted, value);
  }
  return properties;
}

/** Returns the properties that configure ZooKeeper, by their keys in `zoo.cfg`. */
export function readSystemProperties(environment: Environment): ReadonlyMap<string, string> {
  const settings = new Map<string, string>();
  for (const [name, value] of readJavaProperties(environment)) {
    const key = toSettingKey(name);
    if (key !== null) settings.set(key, value);
  }
  return settings;
}

/** Returns the same properties by their Java names. */
export const listSystemProperties = (
  environment: Environment,
): readonly (readonly [name: string, value: string])[] =>
  [...readJavaProperties(environment)].filter(([name]) => toSettingKey(name) !== null);

/**
 * Looks for security settings among the options and variables that {@link readSystemProperties} leaves out, because
 * their prefix is missing or in another letter case.
 *
 * @throws ConfigError if there is one
 */
export function checkIgnoredProperties(
  environment: Environment,
  monitoring: MonitoringSettings = { admin: null, prometheus: null },
): void {
  const check = (
    name: string,
    key: string,
    value: string,
    spell: (key: string) => string,
  ): void => {
    if (toSettingKey(key) !== null) return;
    const entry = { key, value: value.trim(), line: null };
    const securityKey = intendedAuthKey(key) ?? intendedTlsKey(key);
    const meant = securityKey ?? intendedRestriction(monitoring, entry);
    if (meant === undefined) return rejectUnimplemented(entry);
    // No protection is lost by ignoring an authentication or TLS setting that is off.
    if (securityKey !== undefined && /^false$/i.test(entry.value)) return;
    const correct = spell(isUnprefixed(meant) ? meant : `zookeeper.${meant}`);
    throw new ConfigError(null, `${name} is a misspelled security setting; write ${correct}`);
  };
  for (const [key, value] of readFlags(environment)) {
    check(`-D${key}`, key, value, (correct) => `-D${correct}`);
  }
  for (const [name, value = ''] of Object.entries(environment)) {
    const key = name.replaceAll('_', '.');
    // A variable without a prefix, such as SUPERUSER, belongs to another program.
    if (toSettingKey(key.toLowerCase()) === null) continue;
    check(name, key, value, (correct) => correct.replaceAll('.', '_'));
  }
}

const isUnprefixed = (property: string): boolean =>
  UNPREFIXED.some((name) => (name.endsWith('.') ? property.startsWith(name) : property === name));

const toSettingKey = (property: string): string | null =>
  isUnprefixed(property) ? property : (/^zookeeper\.(.+)/.exec(property)?.[1] ?? null);

const readFlags = (environment: Environment): Map<string, string> =>
  new Map(FLAG_VARIABLES.flatMap((name) => parseFlags(name, environment[name] ?? '')));

function parseFlags(variable: string, text: string): (readonly [string, string])[] {
  const words = splitWords(text);
  return words.flatMap((word, index) => {
    const [, key, value = ''] = /^-D([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (key !== undefined) return [[key, value] as const];
    const isOption = word.startsWith('-') && word !== '-D';
    if (isOption || OPTION_WITH_ARGUMENT.test(words[index - 1] ?? '')) return [];
    // The word is not shown, because it may be part of a password.
    throw new ConfigError(
      null,
      `word ${index + 1} of ${variable} is not a JVM option; write -Dkey=value, and put a value that contains spaces in quotes`,
    );
  });
}

/**
 * Splits at white space, as `zkServer.sh` does. It also removes the quotes and line continuations that a Compose
 * file or an env file leaves in the value.
 */
function splitWords(text: string): string[] {
  const words = [...text.matchAll(WORD)].flatMap(([word, , quoted, option, , value]) => {
    if (quoted === undefined) return option === undefined ? [word] : [`${option}${value}`];
    const isList = /\s-/.test(quoted) || quoted.trim() === '';
    return isList ? splitWords(quoted) : [quoted.trim()];
  });
  return words.filter((word) => word !== '\\');
}
