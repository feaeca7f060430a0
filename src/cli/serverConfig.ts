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
import {
  checkIgnoredProperties,
  type Environment,
  readJavaProperties,
  readSystemProperties,
} from './systemProperties.ts';

export interface ServerConfig extends ParsedConfig {
  /** The text of `zoo.cfg`, if there is one. */
  readonly text?: string;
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
  try {
    const parsed = parseWithEnvironment(text, environment, {
      myid,
      dynamicConfig:
        dynamic === null ? null : readTextFileIfExists(resolve(dirname(configFile), dynamic)),
    });
    const { config, warnings: others } = withJavaFolders(parsed);
    return { ...parsed, config, text, warnings: [...others, ...warnings] };
  } catch (error) {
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
  const message = `${key} leads to ${resolve(folder)}, since ${whyRelative(folder)}; write the whole path, or ./${folder} if that is the folder`;
  return [{ line, key, message }];
}

function whyRelative(folder: string): string {
  if (/^[a-z]:[^\\/]*$/i.test(folder)) return 'a single \\ is left out';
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
): ParsedConfig {
  const parsed = parseZooCfg(text, {
    ...files,
    properties: readSystemProperties(environment),
    readJaas: (settings) => readJaas(settings, readJavaProperties(environment)),
  });
  checkIgnoredProperties(environment, parsed.monitoring);
  return parsed;
}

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
