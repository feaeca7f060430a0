/** The parts of the browser's private file system that journal recovery uses. A file has one handle at a time. */

import { vi } from 'vitest';
import type { JournalAccess } from '../../../../src/platform/browser/disk/journalAccess.ts';

export class PrivateFiles {
  readonly #files = new Map<string, PrivateFile>();
  /** While set, looking up any file fails with this error. */
  failure: DOMException | null = null;

  /** From now on `navigator.storage` has these files. */
  install(): void {
    const getDirectory = () => Promise.resolve({ getFileHandle: this.#getFileHandle });
    vi.stubGlobal('navigator', { storage: { getDirectory } });
  }

  add(name: string, bytes: Uint8Array): PrivateFile {
    const file = new PrivateFile();
    file.durable = bytes;
    this.#files.set(name, file);
    return file;
  }

  remove(name: string): void {
    this.#files.delete(name);
  }

  readonly #getFileHandle = (name: string): Promise<unknown> => {
    if (this.failure !== null) return Promise.reject(this.failure);
    const file = this.#files.get(name);
    if (file === undefined)
      return Promise.reject(new DOMException('no such file', 'NotFoundError'));
    return Promise.resolve({
      createSyncAccessHandle: () => file.open(),
    });
  };
}

class PrivateFile {
  durable: Uint8Array = new Uint8Array(0);
  /** How many bytes a read at that position may return. The spec reports a failed read as 0 or a short count. */
  readLimitBytes: (at: number) => number = () => Infinity;
  #isOpen = false;

  open(): Promise<JournalAccess> {
    if (this.#isOpen) {
      return Promise.reject(new DOMException('in use', 'NoModificationAllowedError'));
    }
    this.#isOpen = true;
    let isClosed = false;
    const check = (): void => {
      if (isClosed) throw new DOMException('closed', 'InvalidStateError');
    };
    return Promise.resolve({
      read: (into, { at }) => {
        check();
        const bytes = this.durable.subarray(
          at,
          at + Math.min(into.length, this.readLimitBytes(at)),
        );
        into.set(bytes);
        return bytes.length;
      },
      truncate: (sizeBytes) => {
        check();
        this.durable = this.durable.slice(0, sizeBytes);
      },
      getSize: () => this.durable.length,
      close: () => {
        if (!isClosed) this.#isOpen = false;
        isClosed = true;
      },
    });
  }
}
