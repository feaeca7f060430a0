/**
 * Keeps the history that a TRUNC or SNAP removes, in a folder that opens alone at the old last zxid.
 * A server cannot know that those transactions were never committed: an empty or restored majority
 * also elects a leader without them.
 *
 * The `keepingHistory` marker names the folder, so that the next load can deal with a crash:
 * - Before the history has changed, it removes the unfinished folder. The next attempt reuses its name.
 * - After a SNAP's commit point, it moves the remaining files.
 * - During a truncation, the folder is complete, and what remains needs no second one.
 */

import type {
  DiskCallback,
  KeptChange,
  KeptFolder,
  KeptFolders,
  NeededSpace,
} from '../ports/disk.ts';
import { epochOf, type Zxid, zxidFromString, zxidToString } from '../wire/ids.ts';
import { decodeUtf8, encodeUtf8 } from '../wire/utf8.ts';
import { type DataDirectory, type DataFile, logsFrom, readDirectory } from './dataDirectory.ts';
import { type DiskStep, inSequence } from './diskSteps.ts';
import {
  describeFolder,
  listWithPrefix,
  nextFolderName,
  purgeKeptFolders,
  STANDALONE_PREFIX,
  warnOfFolder,
} from './keptFolders.ts';
import { findLastWrite } from './lastWrite.ts';
import { loadSnapshot } from './snapshotReader.ts';
import type { StorageContext } from './storageContext.ts';
import { failure, type StorageDone } from './storageError.ts';
import { readTxnLogs } from './txnLogReader.ts';

const MARKER_FILE = 'keepingHistory';
const MAX_MARKER_BYTES = 128;
const MARKER = /^1 (TRUNC|SNAP) (0x[\da-f]{1,16}) (0x[\da-f]{1,16}) ([a-z]+-\d+|none) ([01])\n$/;
const DONE = { ok: true, value: undefined } as const;

interface Marker {
  readonly sync: 'TRUNC' | 'SNAP';
  /** The last zxid of the old history. */
  readonly from: Zxid;
  readonly to: Zxid;
  /** Null if the history need not be kept. */
  readonly folder: string | null;
  /** The copy for a TRUNC is durable. */
  readonly isCopied: boolean;
}

export interface HistoryChange {
  /** The last zxid of the old history. */
  readonly from: Zxid;
  readonly to: Zxid;
  /** Whether the new history is known to include this transaction of the old one. */
  readonly leaderHas: (zxid: Zxid) => boolean;
}

export class HistoryKeeper {
  readonly #context: StorageContext;
  readonly #kept: KeptFolders;
  /** The history is a snapshot that this process received and has not served. A leader has the same. */
  #isUnserved = false;
  /** A crash interrupted this truncation, so the history is a prefix of its folder's. */
  #interrupted: Marker | null = null;

  constructor(context: StorageContext, kept: KeptFolders) {
    this.#context = context;
    this.#kept = kept;
  }

  snapshotReceived(): void {
    this.#isUnserved = true;
  }

  served(): void {
    this.#isUnserved = false;
    this.#interrupted = null;
  }

  purge(needed: NeededSpace, done: () => void): void {
    if (this.#context.options.purgeIntervalHours === 0) return done();
    purgeKeptFolders(this.#context, this.#kept, needed, done);
  }

  /**
   * Copies the history, calls `truncate`, and passes on its result. `base` is a snapshot at or before
   * `to` that is known to load. Fails with `cannotTruncate` if there is no copy: a SNAP needs none.
   */
  aroundTruncation(
    to: Zxid,
    { from, base }: { readonly from: Zxid; readonly base: DataFile | null },
    truncate: DiskStep,
    done: StorageDone<void>,
  ): void {
    const refuse = (reason: string): void =>
      this.recover(() => {
        const message = `the log cannot be truncated to ${zxidToString(to)}, because no copy of it can be kept: ${reason}.`;
        done(failure('cannotTruncate', '', message));
      });
    const leaderHas = (zxid: Zxid): boolean => zxid <= to;
    this.#plan('TRUNC', { from, to, leaderHas }, (planned) => {
      if (!planned.ok) return refuse(planned.error.message);
      const { marker, directory } = planned.value;
      const { folder } = marker;
      if (folder === null) return truncate(done);
      const newer = directory.snapshots.filter(({ zxid }) => zxid > to);
      this.#findLoadable(newer, (newest) =>
        this.#listCopies(folder, newest ?? base, directory, (copies) => {
          if (!copies.ok) return refuse(copies.error.message);
          const changes = [{ kind: 'create', folder } as const, ...copies.value];
          inSequence([this.#write(marker), ...changes.map(this.#change)], (copied) => {
            if (!copied.ok) return refuse(copied.error.message);
            const complete = this.#write({ ...marker, isCopied: true });
            inSequence([complete, this.#report(marker), truncate, this.#removeMarker], done);
          });
        }),
      );
    });
  }

  /** Prepares the folder before the leader's snapshot is written to `file`. The history stays as it is. */
  beforeSnapshot(change: HistoryChange, file: FileToWrite, done: StorageDone<void>): void {
    const finish: StorageDone<void> = (result) => {
      if (result.ok) return done(result);
      const { kind, file: name, message: reason } = result.error;
      const message = `The old history cannot be kept before the leader's SNAP: ${reason}. The data is unchanged. Make room in dataDir and dataLogDir, check that they are writable, and start the server again`;
      done(failure(kind, name, message));
    };
    this.purge({ snapshotBytes: file.sizeBytes, logBytes: 0 }, () =>
      this.#plan('SNAP', change, (planned) => {
        if (!planned.ok) return finish(planned);
        const { marker, directory } = planned.value;
        const { folder } = marker;
        if (folder === null) return this.#write(marker)(finish);
        // The leader's snapshot is about to overwrite this one.
        const namesakes = directory.snapshots.filter(({ name }) => name === file.name);
        const links = namesakes.map(
          ({ name, sizeBytes }): DiskStep =>
            (next) =>
              this.#kept.change({ kind: 'link', folder, name }, (linked) => {
                if (linked.ok) next(linked);
                else this.#kept.change({ kind: 'copy', folder, name, sizeBytes }, next);
              }),
        );
        const create = this.#change({ kind: 'create', folder });
        inSequence([this.#write(marker), create, ...links], finish);
      }),
    );
  }

  /** Moves the files that a durable snapshot has replaced, or removes them if they need not be kept. */
  afterSnapshot(files: readonly DataFile[], done: StorageDone<void>): void {
    const { disk } = this.#context;
    const removals = files.map(
      ({ name }): DiskStep =>
        (next) =>
          disk.remove(name, next),
    );
    this.#readMarker((read) => {
      if (!read.ok) return done(read);
      const marker = read.value?.sync === 'SNAP' ? read.value : null;
      if (marker === null && isStandaloneHistory(files)) return this.#resumeUnmarked(files, done);
      if (marker === null || marker.folder === null)
        return inSequence([...removals, this.#removeMarker], done);
      const steps = [this.#move(files, marker.folder), this.#report(marker), this.#removeMarker];
      inSequence(steps, done);
    });
  }

  /** Clears up after a crash or a failure. Call it when no snapshot is being installed. */
  recover(done: StorageDone<void>): void {
    this.#readMarker((read) => {
      if (!read.ok) return done(read);
      const marker = read.value;
      if (marker === null) return done(DONE);
      if (marker.isCopied) this.#interrupted = marker;
      const step = marker.isCopied ? this.#report(marker) : this.#discard(marker);
      inSequence([step, this.#removeMarker], done);
    });
  }

  #plan(
    sync: Marker['sync'],
    { from: logged, to, leaderHas }: HistoryChange,
    done: StorageDone<{ readonly marker: Marker; readonly directory: DataDirectory }>,
  ): void {
    this.#list((listed) => {
      if (!listed.ok) return done(listed);
      const { folders, directory } = listed.value;
      // An observer without a log may still be writing its newest snapshot.
      const snapshotZxid = directory.snapshots[0]?.zxid ?? logged;
      const from = snapshotZxid > logged ? snapshotZxid : logged;
      const earlier = this.#interrupted;
      const isKept =
        earlier !== null &&
        from <= earlier.from &&
        folders.some(({ name }) => name === earlier.folder);
      const finish = (isNeeded: boolean): void => {
        const folder = isNeeded ? nextFolderName(folders, from) : null;
        const marker = { sync, from, to, folder, isCopied: false };
        done({ ok: true, value: { marker, directory } });
      };
      const { selective } = this.#kept;
      if (from <= 0n || this.#isUnserved || isKept) return finish(false);
      if (selective === undefined) return finish(true);
      const search = { from, to, ...selective };
      findLastWrite(this.#context, directory, search, (zxid) => finish(!leaderHas(zxid)));
    });
  }

  #findLoadable(snapshots: readonly DataFile[], done: (file: DataFile | null) => void): void {
    const [file, ...older] = snapshots;
    if (file === undefined) return done(null);
    const { disk, treeOptions } = this.#context;
    const quiet = { ...treeOptions, digestMismatched: () => {} };
    loadSnapshot(disk, file, quiet, (loaded) =>
      loaded.ok ? done(file) : this.#findLoadable(older, done),
    );
  }

  /** A log is never linked, because it is truncated in place. Its copy ends with its last record. */
  #listCopies(
    folder: string,
    snapshot: DataFile | null,
    { logs }: DataDirectory,
    done: StorageDone<readonly KeptChange[]>,
  ): void {
    const { disk, clock } = this.#context;
    const changes = new Map<string, KeptChange>();
    if (snapshot !== null)
      changes.set(snapshot.name, { kind: 'link', folder, name: snapshot.name });
    readTxnLogs(
      disk,
      clock,
      snapshot === null ? logs : logsFrom(logs, snapshot.zxid),
      ({ zxid, endOffset: sizeBytes }, { name }) => {
        if (zxid > (snapshot?.zxid ?? 0n))
          changes.set(name, { kind: 'copy', folder, name, sizeBytes });
        return { ok: true, value: 'continue' };
      },
      (scan) => done(scan.ok ? { ok: true, value: [...changes.values()] } : scan),
    );
  }

  #move(files: readonly DataFile[], folder: string): DiskStep {
    const names = files.map(({ name }) => name);
    const moves = names.map((name) => this.#change({ kind: 'move', folder, name }));
    const create = names.length === 0 ? [] : [this.#change({ kind: 'create', folder })];
    return (done) =>
      inSequence([...create, ...moves], (result) => {
        if (result.ok) return done(result);
        const message = `The old history cannot be moved to ${folder}: ${result.error.message}. Nothing was deleted. Fix that, or move what is left of ${names.join(', ')} out of version-2 yourself, and start the server again`;
        done({ ok: false, error: { ...result.error, message } });
      });
  }

  /** Version 1.2.0 wrote no marker. Its interrupted move continues in the last folder, if that lacks the files. */
  #resumeUnmarked(files: readonly DataFile[], done: StorageDone<void>): void {
    const [oldest] = files.toSorted((one, other) => Number(one.zxid - other.zxid));
    this.#kept.list((listed) => {
      if (!listed.ok) return done(listed);
      if (oldest === undefined) return done(DONE);
      const last = listWithPrefix(listed.value, STANDALONE_PREFIX).at(-1);
      const isOwn =
        last !== undefined &&
        last.isLinked !== true &&
        !files.some(({ name }) => last.files.includes(name));
      const folder = isOwn ? last.name : nextFolderName(listed.value, oldest.zxid);
      const text =
        "The leader's snapshot has replaced the data that a standalone server wrote here.";
      inSequence([this.#move(files, folder), this.#announce(folder, text)], done);
    });
  }

  /** Removes an unfinished folder, unless it has a file that the data directory lacks. */
  #discard({ folder: name }: Marker): DiskStep {
    return (done) =>
      this.#list((listed) => {
        if (!listed.ok) return done(listed);
        const { folders, directory } = listed.value;
        const own = new Set([...directory.logs, ...directory.snapshots].map((file) => file.name));
        const folder = folders.find((each) => each.name === name);
        if (
          folder === undefined ||
          folder.isLinked === true ||
          !folder.files.every((file) => own.has(file))
        )
          return done(DONE);
        this.#kept.change({ kind: 'remove', folder: folder.name }, (removed) => {
          if (!removed.ok) {
            const message = `Cannot remove the unfinished copy in ${describeFolder(folder)}: ${removed.error.message}`;
            warnOfFolder(this.#context, folder.name, message);
          }
          done(DONE);
        });
      });
  }

  #report({ sync, from, to, folder }: Marker): DiskStep {
    const text = `The leader's ${sync} takes this server from zxid ${zxidToString(from)} to ${zxidToString(to)}.`;
    return this.#announce(folder, text);
  }

  #announce(name: string | null, text: string): DiskStep {
    return (done) =>
      this.#kept.list((listed) => {
        if (!listed.ok) return done(listed);
        const folder = listed.value.find((each) => each.name === name);
        if (folder !== undefined && folder.files.length > 0) {
          const message = `${text} The old files are in ${describeFolder(folder)}`;
          warnOfFolder(this.#context, folder.name, message);
        }
        done(DONE);
      });
  }

  #list(
    done: DiskCallback<{
      readonly folders: readonly KeptFolder[];
      readonly directory: DataDirectory;
    }>,
  ): void {
    this.#context.disk.list((files) => {
      if (!files.ok) return done(files);
      const directory = readDirectory(files.value);
      this.#kept.list((folders) =>
        done(folders.ok ? { ok: true, value: { folders: folders.value, directory } } : folders),
      );
    });
  }

  readonly #change =
    (change: KeptChange): DiskStep =>
    (done) =>
      this.#kept.change(change, done);

  readonly #removeMarker: DiskStep = (done) => this.#context.disk.remove(MARKER_FILE, done);

  /** The leading 1 is the version of the format. */
  #write({ sync, from, to, folder, isCopied }: Marker): DiskStep {
    const zxids = [from, to].map((zxid) => `0x${BigInt.asUintN(64, zxid).toString(16)}`);
    const text = `1 ${sync} ${zxids.join(' ')} ${folder ?? 'none'} ${Number(isCopied)}\n`;
    return (done) => this.#context.disk.replace(MARKER_FILE, [encodeUtf8(text)], done);
  }

  #readMarker(done: StorageDone<Marker | null>): void {
    this.#context.disk.read(MARKER_FILE, 0, MAX_MARKER_BYTES, (read) => {
      if (!read.ok) return done(read.error.kind === 'missing' ? { ok: true, value: null } : read);
      const [, sync, from, to, folder, isCopied] = MARKER.exec(decodeUtf8(read.value)) ?? [];
      if (from === undefined || to === undefined || folder === undefined) {
        const message = `${MARKER_FILE} is damaged. Copy the data directories, remove that file, and start the server again.`;
        return done(failure('corrupt', MARKER_FILE, message));
      }
      const value: Marker = {
        sync: sync === 'SNAP' ? 'SNAP' : 'TRUNC',
        from: zxidFromString(from),
        to: zxidFromString(to),
        folder: folder === 'none' ? null : folder,
        isCopied: isCopied === '1',
      };
      done({ ok: true, value });
    });
  }
}

type FileToWrite = Pick<DataFile, 'name' | 'sizeBytes'>;

/** Every server starts with `snapshot.0`. */
const isStandaloneHistory = (files: readonly DataFile[]): boolean =>
  files.some(({ zxid }) => zxid > 0n) && files.every(({ zxid }) => epochOf(zxid) === 0n);
