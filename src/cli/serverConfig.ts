/**
 * Reads a server's configuration from the machine: `zoo.cfg`, `myid`, the dynamic file, and environment variables in
 * place of a JVM's system properties.
 */

import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { ConfigError, type ConfigWarning } from '../core/config/configError.ts';
import { parseProperties, type PropertyEntry } from '../core/config/javaProperties.ts';
import {
  type ConfigSources,
  findDynamicConfigFile,
  parseZooCfg,
  type ParsedConfig,
} from '../core/config/zooCfg.ts';
import { readJaas } from '../platform/node/readJaas.ts';
import { readTextFileIfExists, readTextFile } from '../platform/node/textFile.ts';
import { loadEnvironmentFiles } from './environmentFiles.ts';
import { checkIgnoredSettings, repeatsSecuritySetting } from './ignoredSettings.ts';
import {
  type Environment,
  listSystemProperties,
  readJavaProperties,
  readSystemProperties,
  SERVER_VARIABLES,
} from './systemProperties.ts';

export interface ServerConfig extends ParsedConfig {
  /** The text of `zoo.cfg`, if there is one. */
  readonly text?: string;
  /** ZooKeeper's system properties, by their Java names. */
  readonly properties: readonly (readonly [name: string, value: string])[];
  /** The shell files whose variables were read. */
  readonly environmentFiles: readonly string[];
}

/** Arguments of a standalone server, which ZooKeeper starts without a `zoo.cfg`. Null selects the default. */
export interface StandaloneArguments {
  readonly clientPort: number;
  readonly dataDir: string;
  readonly tickTime: number | null;
  readonly maxClientCnxns: number | null;
}

/** Throws a `ConfigError`, or the system's error if a file exists but cannot be read. */
export function readConfig(configFile: string, environment: Environment): ServerConfig {
  const text = readTextFile(configFile);
  const entries = parseProperties(text);
  const folders = ['dataDir', 'dataLogDir'].flatMap(
    (name) => entries.findLast(({ key }) => key === name) ?? [],
  );
  const dataDir = folders.find(({ key }) => key === 'dataDir')?.value.trim();
  const myid =
    dataDir === undefined ? null : readTextFileIfExists(join(resolveJavaFolder(dataDir), 'myid'));
  const dynamic = findDynamicConfigFile(text);
  const warnings = folders.flatMap(relativeWarning);
  const loaded = loadEnvironmentFiles(configFile, environment);
  try {
    const parsed = parseWithEnvironment(text, loaded.environment, {
      myid,
      dynamicConfig: dynamic === null ? null : readDynamicFile(dynamic, configFile),
    });
    const { config, warnings: others } = withJavaFolders(parsed);
    return {
      ...parsed,
      config,
      text,
      environmentFiles: loaded.files,
      warnings: [...others, ...warnings, ...loaded.warnings.map(environmentWarning)],
    };
  } catch (error) {
    if (error instanceof ConfigError && error.line === null && loaded.files.length > 0) {
      error.message += ` (variables were also read from ${loaded.files.join(', ')})`;
    }
    // A mistyped folder may be why `myid` was not found.
    if (error instanceof ConfigError && myid === null && error.line === null) {
      for (const { message } of warnings) error.message += `; ${message}`;
    }
    throw error;
  }
}

/** ZooKeeper also warns about a relative folder, which is often a mistake. */
function relativeWarning({ key, value, line }: PropertyEntry): readonly ConfigWarning[] {
  const folder = value.trim();
  if (isAbsolute(folder) || /^\.([\\/]|$)/.test(folder)) return [];
  const problem = /^[a-z]:[^\\/]*$/i.test(folder)
    ? 'a single \\ is left out; write forward slashes, as in C:/zookeeper/data'
    : `${whyRelative(folder)}; write the whole path, or ./${folder} if that is the folder`;
  const message = `${key} leads to ${resolve(folder)}, since ${problem}`;
  return [{ line, key, message }];
}

function whyRelative(folder: string): string {
  const [shellWord] = /^(~|\$\w+|\$\{\w+\})/.exec(folder) ?? [];
  return shellWord === undefined ? 'it is relative' : `${shellWord} is not replaced`;
}

/** Builds a standalone server's configuration. Throws a `ConfigError` for an invalid environment variable. */
export function standaloneConfig(
  { clientPort, dataDir, tickTime, maxClientCnxns }: StandaloneArguments,
  environment: Environment,
): ServerConfig {
  const lines = [
    `clientPort=${clientPort}`,
    `dataDir=${dataDir.replaceAll('\\', '\\\\')}`,
    ...(tickTime === null ? [] : [`tickTime=${tickTime}`]),
    ...(maxClientCnxns === null ? [] : [`maxClientCnxns=${maxClientCnxns}`]),
  ];
  return parseWithEnvironment(lines.join('\n'), environment, { myid: null, dynamicConfig: null });
}

function parseWithEnvironment(
  text: string,
  environment: Environment,
  files: Pick<ConfigSources, 'myid' | 'dynamicConfig'>,
): ServerConfig {
  const inFile = new Map(parseProperties(text).map(({ key, value }) => [key, value]));
  const properties = [...readSystemProperties(environment)].filter(
    ([key, value]) => !repeatsSecuritySetting(inFile, key, value),
  );
  const parsed = parseZooCfg(text, {
    ...files,
    properties: new Map(properties),
    readJaas: (settings) => readJaas(settings, readJavaProperties(environment)),
  });
  const ignored = checkIgnoredSettings(environment, {
    settings: new Map([...properties, ...inFile]),
    variables: SERVER_VARIABLES,
    monitoring: parsed.monitoring,
  });
  const warnings = [...parsed.warnings, ...ignored.map(environmentWarning)];
  return {
    ...parsed,
    warnings,
    properties: listSystemProperties(environment),
    environmentFiles: [],
  };
}

const environmentWarning = (message: string): ConfigWarning => ({ line: null, key: '', message });

/** ZooKeeper resolves the name from the working directory. Earlier releases of Tabkeeper looked beside `zoo.cfg`. */
const readDynamicFile = (name: string, configFile: string): string | null =>
  readTextFileIfExists(name) ?? readTextFileIfExists(resolve(dirname(configFile), name));

/** Switches to the data folders that Apache ZooKeeper created, if it decoded their names differently. */
function withJavaFolders({
  config,
  warnings,
}: ParsedConfig): Pick<ParsedConfig, 'config' | 'warnings'> {
  const folders = {
    dataDir: resolveJavaFolder(config.dataDir),
    dataLogDir: resolveJavaFolder(config.dataLogDir),
  };
  const changed = (['dataDir', 'dataLogDir'] as const).filter(
    (key) => folders[key] !== config[key],
  );
  const renamed = changed.map((key) => ({
    line: null,
    key,
    message: `${key} is ${folders[key]}, as ZooKeeper reads the name, since there is no ${config[key]}`,
  }));
  return { config: { ...config, ...folders }, warnings: [...warnings, ...renamed] };
}

/**
 * Returns the Latin-1 reading of the name if only that folder exists. ZooKeeper reads `zoo.cfg` as Latin-1, so it
 * creates a UTF-8 name such as `Zürich` under a garbled name.
 */
function resolveJavaFolder(folder: string): string {
  const latin1Name = Buffer.from(folder).toString('latin1');
  return !existsSync(folder) && existsSync(latin1Name) ? latin1Name : folder;
}
