/** A tab's `KeptFolders`. IndexedDB can neither rename nor link, so each file is copied. */

import type { DiskCallback, KeptChange, KeptFolders } from '../../../core/ports/disk.ts';
import { CATCH_UP_PATH } from '../../../events/model/index.ts';
import { convertStorageError } from './diskFailure.ts';
import {
  addHistoryFile,
  createHistory,
  dropOldestHistory,
  type HistoryId,
  listHistories,
  removeHistory,
} from './oldHistories.ts';
import { explainStorageError } from './storageErrors.ts';

/** The data directory whose files are kept. */
interface Source {
  /** Resolves with the first `sizeBytes`, or with null if the browser has lost a part of them. */
  read(name: string, sizeBytes: number): Promise<Uint8Array | null>;
  remove(name: string, done: DiskCallback<void>): void;
}

/** Repeats `write` while it lacks space and an old history can give way. */
export async function makingRoom(room: string, write: () => Promise<void>): Promise<void> {
  for (;;) {
    try {
      return await write();
    } catch (error) {
      if (!explainStorageError(error).isFull || !(await dropOldestHistory(room))) throw error;
    }
  }
}

export function keepHistories(server: Omit<HistoryId, 'folder'>, source: Source): KeptFolders {
  const { room, sid } = server;
  const answer = <T>(work: Promise<T>, done: DiskCallback<T>): void =>
    void work.then(
      (value) => done({ ok: true, value }),
      (error: unknown) => done({ ok: false, error: convertStorageError('', error) }),
    );

  /** A history that does not fit is itself the oldest in the end. It is then dropped, and the server goes on. */
  async function store(change: KeptChange): Promise<void> {
    const id = { ...server, folder: change.folder };
    if (change.kind === 'remove') return removeHistory(id);
    if (change.kind === 'create') return makingRoom(room, () => createHistory(id));
    const { name } = change;
    const bytes = await source.read(name, change.kind === 'copy' ? change.sizeBytes : Infinity);
    // Nobody could read that file again, and it must not keep the leader's snapshot from repairing the directory.
    if (bytes !== null) await makingRoom(room, () => addHistoryFile(id, name, bytes));
  }

  async function list() {
    const own = (await listHistories(room)).filter((history) => history.sid === sid);
    return own.map(({ folder, files }) => ({
      name: folder,
      paths: [`the Storage tab of server ${sid}’s browser`],
      files: files.map(({ name }) => name),
      sizeBytes: files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    }));
  }

  return {
    selective: { scratchPath: CATCH_UP_PATH },
    list: (done) => answer(list(), done),
    change: (change, done) =>
      answer(store(change), (stored) =>
        stored.ok && change.kind === 'move' ? source.remove(change.name, done) : done(stored),
      ),
  };
}
