/**
 * Models a browser tab's disk: files are in a database, and appends flushed since its last commit are in a journal.
 * Only what can be recovered from the two survives a crash.
 */

import { type JournalAppend, Journal, readPendingAppends } from '../../core/storage/journal.ts';

export class SimJournal {
  readonly #bytes: Uint8Array;
  #journal: Journal;
  #committedNumber = 0;
  /** For each file that has grown since the last commit, how many of its bytes are in the database. */
  readonly #storedBytes = new Map<string, number>();
  #appended: JournalAppend[] = [];

  constructor(capacityBytes: number) {
    this.#bytes = new Uint8Array(capacityBytes);
    this.#journal = new Journal(capacityBytes);
  }

  append(appended: JournalAppend): void {
    if (!this.#storedBytes.has(appended.name))
      this.#storedBytes.set(appended.name, appended.offset);
    this.#appended.push(appended);
  }

  flush(): void {
    const record = this.#journal.add(this.#appended);
    if (record === null) this.commit();
    else this.#bytes.set(record.bytes, record.position);
    this.#appended = [];
  }

  /** Stores the current contents of all files in the database. */
  commit(): void {
    this.#committedNumber = this.#journal.commit();
    this.#storedBytes.clear();
    this.#appended = [];
  }

  /**
   * Returns the recoverable length of each file that has grown since the last commit. A flush in progress leaves half a
   * record in the journal.
   */
  crash(): ReadonlyMap<string, number> {
    const torn = this.#appended.length === 0 ? null : this.#journal.add(this.#appended);
    if (torn !== null) {
      this.#bytes.set(torn.bytes.subarray(0, torn.bytes.length >> 1), torn.position);
    }
    const left = new Map(this.#storedBytes);
    for (const { name, offset, bytes } of readPendingAppends(this.#bytes, this.#committedNumber)) {
      if (offset === left.get(name)) left.set(name, offset + bytes.length);
    }
    return left;
  }

  /** After a restart everything is in the database and the journal is empty. */
  restart(): void {
    this.#bytes.fill(0);
    this.#journal = new Journal(this.#bytes.length);
    this.commit();
  }
}
