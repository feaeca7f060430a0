/** The server settings of `tabkeeper ensemble`: `zoo.cfg` keys from `--set` and from the environment. */

import { isAuthKey, readAuthSettings } from '../core/config/authKeys.ts';
import { ConfigError } from '../core/config/configError.ts';
import { intendedTlsKey } from '../core/config/tlsSettings.ts';
import {
  FILE_ONLY_KEYS,
  parseIntegerProperty,
  MIN_COMMIT_LOG_COUNT,
  MIN_SNAP_COUNT,
  MIN_SNAP_RETAIN_COUNT,
  VALUE_KEYS,
} from '../core/config/zooCfgKeys.ts';
import type { EnsembleArguments } from './commandLine.ts';
import { readJaas } from '../platform/node/readJaas.ts';
import { checkIgnoredSettings } from './ignoredSettings.ts';
import {
  readJavaProperties,
  readSystemProperties,
  ZOOKEEPER_VARIABLES,
} from './systemProperties.ts';
import type { ServerSettings } from '../testing/ensembleOptions.ts';

/** Keys that need files, or a separate host for each server. */
const UNSUPPORTED_KEYS = new Set(['dataDir', 'dataLogDir', 'oraclePath', 'observerMasterPort']);

const MINIMUMS: ReadonlyMap<string, number> = new Map([
  ['snapCount', MIN_SNAP_COUNT],
  ['commitLogCount', MIN_COMMIT_LOG_COUNT],
  ['autopurge.snapRetainCount', MIN_SNAP_RETAIN_COUNT],
]);

/**
 * Merges the settings from `--set` and the environment. `--set` takes precedence, as `zoo.cfg` does for `tabkeeper
 * server`. An unsupported key in the environment only causes a warning, since it may be meant for another program,
 * unless it is an authentication or TLS setting.
 *
 * @throws Error for an invalid value, or an unsupported key in `flags`
 */
export function readEnsembleSettings(
  flags: EnsembleArguments['settings'],
  environment: Readonly<Record<string, string | undefined>>,
): { readonly settings: ServerSettings; readonly warnings: readonly string[] } {
  const settings: ServerSettings = {};
  // Variables such as JAVA_TOOL_OPTIONS are meant for the program under test.
  const variables = ZOOKEEPER_VARIABLES;
  const properties = readSystemProperties(environment, variables);
  const given = new Map([...properties, ...flags]);
  const monitoring = { admin: null, prometheus: null };
  const warnings = [
    ...checkIgnoredSettings(environment, { settings: given, variables, monitoring }),
  ];
  for (const [key, value] of properties) {
    if (isAuthKey(key)) continue;
    if (intendedTlsKey(key) !== undefined && !/^false$/i.test(value.trim())) {
      throw new Error(
        `${key} is set in the environment, but this ensemble has no TLS; unset it, or use tabkeeper server.`,
      );
    }
    const fields = FILE_ONLY_KEYS.has(key) ? null : readSetting(key, value.trim(), null);
    if (fields === null) warnings.push(`${key} in the environment has no effect on this ensemble.`);
    else Object.assign(settings, fields);
  }
  const seen = new Set<string>();
  for (const [key, value] of flags) {
    if (seen.has(key)) warnings.push(`--set ${key} is given more than once; the last one is used.`);
    seen.add(key);
    if (!isAuthKey(key)) Object.assign(settings, readFlag(key, value));
  }
  const auth = readAuth(given);
  const jaas = readJaas(auth, readJavaProperties(environment, variables));
  return { settings: { ...settings, ...auth, ...jaas }, warnings };
}

function readAuth(values: ReadonlyMap<string, string>): ServerSettings {
  const entries = [...values].map(([key, value]) => ({ key, value: value.trim(), line: null }));
  try {
    return readAuthSettings(entries);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    // The value may have come from `--set` instead.
    throw new Error(error.message.replace(' (from the environment)', ''), { cause: error });
  }
}

/** Parses one setting, or returns null if the key is unsupported. `line` is null for environment variables. */
function readSetting(key: string, value: string, line: number | null): ServerSettings | null {
  const read = VALUE_KEYS.get(key);
  if (read === undefined || UNSUPPORTED_KEYS.has(key)) return null;
  const minimum = MINIMUMS.get(key);
  if (minimum !== undefined) parseIntegerProperty({ key, value, line }, minimum);
  return read({ key, value, line });
}

function readFlag(key: string, value: string): ServerSettings {
  try {
    const fields = readSetting(key, value, 1);
    if (fields !== null) return fields;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new Error(error.message.replace('line 1:', '--set'), { cause: error });
  }
  const bare = key.replace(/^zookeeper\./, '').toLowerCase();
  const suggestion = [...VALUE_KEYS.keys()].find((known) => known.toLowerCase() === bare);
  if (suggestion !== undefined && suggestion !== key)
    throw new Error(`--set ${key}: write ${suggestion}.`);
  if (key === 'clientPort') throw new Error('--set clientPort: use --port instead.');
  throw new Error(`--set ${key}: this ensemble has no such setting. See docs/server.md.`);
}
