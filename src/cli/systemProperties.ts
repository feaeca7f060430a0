/**
 * Reads Java system properties from the environment: the `-D` options that a start script would pass to the JVM, and
 * variables named after a property.
 */

import { ConfigError } from '../core/config/configError.ts';
import { readTextFile } from '../platform/node/textFile.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** In the order in which `zkServer.sh` passes them to Java, where the last value of a property wins. */
export const ZOOKEEPER_VARIABLES: readonly string[] = ['SERVER_JVMFLAGS', 'JVMFLAGS'];

/** Adds the variables of the JVM itself, of Debian's service, and of Kafka's and Confluent's scripts. */
export const SERVER_VARIABLES: readonly string[] = [
  'JAVA_TOOL_OPTIONS',
  'JDK_JAVA_OPTIONS',
  'JAVA_OPTS',
  'KAFKA_HEAP_OPTS',
  'KAFKA_JVM_PERFORMANCE_OPTS',
  'KAFKA_GC_LOG_OPTS',
  'KAFKA_JMX_OPTS',
  'KAFKA_LOG4J_OPTS',
  'KAFKA_OPTS',
  'EXTRA_ARGS',
  ...ZOOKEEPER_VARIABLES,
  '_JAVA_OPTIONS',
];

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
export function readJavaProperties(
  environment: Environment,
  variables = SERVER_VARIABLES,
): ReadonlyMap<string, string> {
  const properties = readFlags(environment, variables);
  for (const [name, value] of Object.entries(environment)) {
    const dotted = name.replaceAll('_', '.');
    if (value === undefined || toSettingKey(dotted) === null) continue;
    properties.delete(dotted);
    properties.set(dotted, value);
  }
  return properties;
}

/** Returns the properties that configure ZooKeeper, by their keys in `zoo.cfg`. */
export function readSystemProperties(
  environment: Environment,
  variables = SERVER_VARIABLES,
): ReadonlyMap<string, string> {
  const settings = new Map<string, string>();
  for (const [name, value] of readJavaProperties(environment, variables)) {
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

export const toPropertyName = (key: string): string =>
  isUnprefixed(key) ? key : `zookeeper.${key}`;

const isUnprefixed = (property: string): boolean =>
  UNPREFIXED.some((name) => (name.endsWith('.') ? property.startsWith(name) : property === name));

export const toSettingKey = (property: string): string | null =>
  isUnprefixed(property) ? property : (/^zookeeper\.(.+)/.exec(property)?.[1] ?? null);

export const readFlags = (
  environment: Environment,
  variables: readonly string[],
): Map<string, string> =>
  new Map(variables.flatMap((name) => parseFlags(name, environment[name] ?? '')));

function parseFlags(variable: string, text: string): (readonly [string, string])[] {
  const isShared = !ZOOKEEPER_VARIABLES.includes(variable);
  const words = splitWords(text).flatMap((word) => {
    const [, prefix, file] = /^(@|-XX:VMOptionsFile=)(.+)/.exec(word) ?? [];
    if (file === undefined || (prefix === '@' && !isShared)) return [word];
    return splitWords(readTextFile(file).replace(/(^|\s)#.*/g, ''));
  });
  return words.flatMap((word, index) => {
    const [, key, value = ''] = /^-D([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (key !== undefined) return [[key, value] as const];
    const isOption = word.startsWith('-') && word !== '-D';
    if (isOption || OPTION_WITH_ARGUMENT.test(words[index - 1] ?? '')) return [];
    // Such as `-name zookeeper`, which is for Kafka's script.
    if (isShared && !word.includes('zookeeper.') && !words[index - 1]?.startsWith('-Dzookeeper.'))
      return [];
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
