/** Reads the JAAS file that a server's settings name. */

import { homedir } from 'node:os';
import { sep } from 'node:path';
import { errorMessage } from '../../core/base/errors.ts';
import { AUTH_DEFAULTS, type AuthConfig } from '../../core/config/authConfig.ts';
import { ConfigError } from '../../core/config/configError.ts';
import { parseJaasFile } from '../../core/config/jaasFile.ts';
import { readTextFile } from './textFile.ts';

/**
 * Returns the setting `jaas`, or nothing if it is already set or there is no `jaasFile`.
 * `properties` are the values for `${property}`.
 *
 * @throws ConfigError if the file cannot be read or is invalid
 */
export function readJaas(
  settings: Partial<AuthConfig>,
  properties: ReadonlyMap<string, string> = new Map(),
): Partial<AuthConfig> {
  const config = { ...AUTH_DEFAULTS, ...settings };
  if (config.jaasFile === null || config.jaas !== null) return {};
  // Java also accepts a file: URL, and a leading = that excludes its default JAAS files.
  const name = config.jaasFile.replace(/^=?(file:(\/\/)?)?/, '');
  const sections = config.quorumEnableSasl
    ? [config.quorumServerLoginContext, config.quorumLearnerLoginContext]
    : [];
  const builtIn = { '/': sep, 'user.home': homedir(), 'user.dir': process.cwd() };
  const source = {
    name,
    text: readText(name),
    properties: new Map([...Object.entries(builtIn), ...properties]),
  };
  return { jaas: parseJaasFile(source, [config.saslServerLoginContext, ...sections]) };
}

function readText(file: string): string {
  try {
    return readTextFile(file);
  } catch (error) {
    throw new ConfigError(null, `the JAAS file ${file} cannot be read: ${errorMessage(error)}`);
  }
}
