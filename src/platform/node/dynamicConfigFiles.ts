/**
 * Saves reconfigurations next to `zoo.cfg`, in ZooKeeper's files, so that either server can continue with them:
 *
 * - `zoo.cfg.dynamic.<version>` has the members of each committed configuration.
 * - `zoo.cfg` loses its `server.N` lines and names the newest of those files. `zoo.cfg.bak` is the original.
 * - `zoo.cfg.dynamic.next` has a configuration that is proposed but not yet committed.
 *
 * Writes are synchronous, because they must be durable before the log is. They happen a few times per reconfiguration.
 */

import { accessSync, closeSync, constants, fsyncSync, openSync, readFileSync } from 'node:fs';
import { realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorMessage } from '../../core/base/errors.ts';
import { isMemberKey, parseQuorumVerifier, withoutVersion } from '../../core/config/configText.ts';
import { parseProperties } from '../../core/config/javaProperties.ts';
import type { QuorumServer } from '../../core/config/quorumServer.ts';
import type { QuorumVerifier } from '../../core/config/quorumVerifier.ts';
import type { ConfigStore, StoredConfigs } from '../../core/storage/configStore.ts';
import { failure, type StorageDone, type StorageResult } from '../../core/storage/storageError.ts';
import type { Sid } from '../../core/wire/ids.ts';
import { renameFileSync } from './renameFile.ts';
import { readTextFile, readTextFileIfExists } from './textFile.ts';

export class DynamicConfigFiles implements ConfigStore {
  readonly #configFile: string;
  readonly #sid: Sid;
  #active: QuorumVerifier;

  /** `active` is the configuration that `configFile` describes now. */
  constructor(configFile: string, sid: Sid, active: QuorumVerifier) {
    this.#configFile = realpathSync(configFile);
    this.#sid = sid;
    this.#active = active;
  }

  /** Whether the files can be replaced. They cannot in a read-only folder, or if `zoo.cfg` is mounted on its own. */
  get isWritable(): boolean {
    const folder = dirname(this.#configFile);
    try {
      accessSync(folder, constants.W_OK);
    } catch (error) {
      if (error instanceof Error && 'code' in error) return false;
      throw error;
    }
    return statSync(folder).dev === statSync(this.#configFile).dev;
  }

  load(done: StorageDone<StoredConfigs | null>): void {
    complete(done, this.#nextFile, 'read', () => {
      const text = readTextFileIfExists(this.#nextFile);
      return text === null ? null : { active: this.#active, next: parseQuorumVerifier(text) };
    });
  }

  save({ active, next }: StoredConfigs, done: StorageDone<void>): void {
    complete(done, this.#configFile, 'updated', () => {
      if (active.version > this.#active.version) this.#saveActive(active);
      if (next !== null) replaceFile(this.#nextFile, next.toString(), this.#configFile);
      else rmSync(this.#nextFile, { force: true });
      syncFolder(dirname(this.#configFile));
    });
  }

  get #nextFile(): string {
    return `${this.#configFile}.dynamic.next`;
  }

  #saveActive(active: QuorumVerifier): void {
    const file = this.#configFile;
    const dynamicFile = `${file}.dynamic.${active.version.toString(16)}`;
    replaceFile(dynamicFile, withoutVersion(active).trimEnd(), file);
    const text = readTextFile(file);
    if (parseProperties(text).some(({ key }) => isMemberKey(key))) {
      replaceFile(`${file}.bak`, readFileSync(file), file);
    }
    syncFolder(dirname(file));
    // Only a file that was Latin-1 is not valid UTF-8. It stays Latin-1, or a folder's name would change.
    const isLatin1 = Buffer.from(text, 'latin1').equals(readFileSync(file));
    const edited = withDynamicConfigFile(text, dynamicFile, active.allMembers.get(this.#sid));
    replaceFile(file, Buffer.from(edited, isLatin1 ? 'latin1' : 'utf8'), file);
    this.#active = active;
  }
}

/**
 * Replaces the lines that describe the members with `dynamicConfigFile`. Unlike ZooKeeper, this keeps comments and the
 * order of the other lines. `clientPort` and `secureClientPort` stay unless the server's own line has that address (ZOOKEEPER-2847).
 */
function withDynamicConfigFile(
  text: string,
  dynamicFile: string,
  self: QuorumServer | undefined,
): string {
  const replaced = ['dynamicConfigFile', 'peerType'];
  if (self?.clientAddress) replaced.push('clientPort', 'clientPortAddress');
  if (self?.secureClientAddress) replaced.push('secureClientPort', 'secureClientPortAddress');
  const firstLines = new Set(
    parseProperties(text)
      .filter(({ key }) => isMemberKey(key) || replaced.includes(key))
      .map(({ line }) => line),
  );
  let isContinued = false;
  const kept = text.split(/\r\n|\r|\n/).filter((line, index) => {
    const isDropped = isContinued || firstLines.has(index + 1);
    isContinued = isDropped && /(^|[^\\])(\\\\)*\\$/.test(line);
    return !isDropped;
  });
  while (kept.at(-1) === '') kept.pop();
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  return [...kept, `dynamicConfigFile=${escapeValue(dynamicFile)}`, ''].join(newline);
}

const escapeValue = (value: string): string =>
  value.replace(/[^ -[\]-~]/g, (character) =>
    character === '\\' ? '\\\\' : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

/** Replaces a file atomically. It gets the permissions of `model`, since `zoo.cfg` may contain passwords. */
function replaceFile(file: string, content: string | Uint8Array, model: string): void {
  const temporary = `${file}.tmp`;
  rmSync(temporary, { force: true });
  writeFileSync(temporary, content, { flush: true, mode: statSync(model).mode });
  renameFileSync(temporary, file);
}

function syncFolder(folder: string): void {
  // Windows cannot open a folder.
  if (process.platform === 'win32') return;
  const descriptor = openSync(folder, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Runs `work` now. The result is reported in a microtask, before any other disk operation can complete. */
function complete<T>(done: StorageDone<T>, file: string, verb: string, work: () => T): void {
  let result: StorageResult<T>;
  try {
    result = { ok: true, value: work() };
  } catch (error) {
    result = failure('failed', file, `${file} cannot be ${verb}: ${errorMessage(error)}`);
  }
  queueMicrotask(() => done(result));
}
