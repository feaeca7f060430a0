/** Collects what the AdminServer reports about the process and its settings, without secrets. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { AdminHost } from '../../core/admin/command.ts';
import { parseProperties } from '../../core/config/javaProperties.ts';

type Property = readonly [name: string, value: string];

export interface HostFacts {
  /** What `envi` prints. */
  readonly environment: readonly Property[];
  /** ZooKeeper's system properties, by their Java names. */
  readonly properties: readonly Property[];
  /** The text of `zoo.cfg`, if there is one. */
  readonly configText: string | null;
}

/**
 * A value is hidden if its key or the value itself matches. The value counts because a missing line break or space
 * joins the next setting to it.
 */
const SECRET = /passw|pwd|secret|token|credential|superdigest|api.?key/i;

const redact = ([name, value]: Property): Property => [
  name,
  SECRET.test(name) || SECRET.test(value) ? '<hidden>' : value,
];

export function adminHost(facts: HostFacts, snapshotFolder: string): AdminHost {
  const { environment, properties, configText } = facts;
  const sorted = [...environment, ...properties.map(redact)].sort(([a], [b]) => (a < b ? -1 : 1));
  // Comments are left out, since they often hold old passwords.
  const lines = parseProperties(configText ?? '').map(({ key, value }) => redact([key, value]));
  return {
    environment: Object.fromEntries(environment),
    systemProperties: Object.fromEntries(sorted),
    initialConfiguration:
      configText === null ? null : lines.map(([key, value]) => `${key}=${value}\n`).join(''),
    snapshotTimeMs: (file) =>
      statSync(join(snapshotFolder, file), { throwIfNoEntry: false })?.mtimeMs ?? null,
  };
}
