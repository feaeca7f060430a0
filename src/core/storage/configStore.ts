/**
 * Persists the configurations that a server has learned through dynamic reconfiguration. By default
 * they are kept in the data directory. `tabkeeper server` keeps them next to `zoo.cfg` instead, as
 * ZooKeeper does.
 */

import { ConfigError } from '../config/configError.ts';
import { parseQuorumVerifier } from '../config/configText.ts';
import type { QuorumVerifier } from '../config/quorumVerifier.ts';
import type { Disk } from '../ports/disk.ts';
import { decodeUtf8, encodeUtf8 } from '../wire/utf8.ts';
import { failure, type StorageDone, type StorageResult } from './storageError.ts';

export interface StoredConfigs {
  readonly active: QuorumVerifier;
  /** A newer configuration that was proposed, but is not known to be committed. */
  readonly next: QuorumVerifier | null;
}

export interface ConfigStore {
  /** Yields null if nothing was ever saved. */
  load(done: StorageDone<StoredConfigs | null>): void;
  /**
   * Must be durable before any `Disk` operation that is called later, because the ACK of a
   * reconfiguration only waits for the log.
   */
  save(configs: StoredConfigs, done: StorageDone<void>): void;
}

export const CONFIG_FILE = 'dynamicConfig';

/** The file is this line, the active configuration and the next one, separated by blank lines. */
const HEADER = '# Tabkeeper dynamic configuration, format 1';
/** Two configurations, each no larger than the largest election message. */
const MAX_FILE_BYTES = 1024 * 1024;

export class DataDirectoryConfigStore implements ConfigStore {
  readonly #disk: Disk;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  load(done: StorageDone<StoredConfigs | null>): void {
    this.#disk.read(CONFIG_FILE, 0, MAX_FILE_BYTES, (result) => {
      if (result.ok) done(parseStoredConfigs(result.value));
      else done(result.error.kind === 'missing' ? { ok: true, value: null } : result);
    });
  }

  save({ active, next }: StoredConfigs, done: StorageDone<void>): void {
    const parts = [HEADER, active.toString(), ...(next === null ? [] : [next.toString()])];
    this.#disk.replace(CONFIG_FILE, [encodeUtf8(`${parts.join('\n\n')}\n`)], done);
  }
}

function parseStoredConfigs(bytes: Uint8Array): StorageResult<StoredConfigs> {
  const damaged = (problem: string): StorageResult<StoredConfigs> =>
    failure(
      'corrupt',
      CONFIG_FILE,
      `${CONFIG_FILE} cannot be read: ${problem}. Restore it from a copy.`,
    );
  const [header, active, next, ...extra] = decodeUtf8(bytes)
    .trim()
    .split(/\r?\n\r?\n/);
  if (header !== HEADER || active === undefined || extra.length > 0) {
    return damaged('it is damaged, or was written by a newer version');
  }
  try {
    const value = {
      active: parseQuorumVerifier(active),
      next: next === undefined ? null : parseQuorumVerifier(next),
    };
    return { ok: true, value };
  } catch (error) {
    if (error instanceof ConfigError) return damaged(error.message);
    throw error;
  }
}
