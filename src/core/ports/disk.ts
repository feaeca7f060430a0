/**
 * The storage interface used by the core: one server's data directory, as a set of named
 * append-only files. Appended data is durable only once a flush completes.
 *
 * Operations take effect in call order. Each callback runs exactly once, in that order, and never
 * synchronously. The one exception keeps snapshots from blocking writes: a large `replace` may
 * complete after later calls. Those calls still see the new file: `list` includes it, and
 * operations on it wait for the `replace`.
 *
 * After an error the state of the disk is unknown, so the server stops and reloads everything on
 * restart. Only a snapshot that does not fit may leave the disk usable. Files are named as in ZooKeeper's `version-2` directory (`log.100000001`, `snapshot.0`,
 * `acceptedEpoch`, ...).
 */

export type DiskResult<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly error: DiskError };

export type DiskCallback<T> = (result: DiskResult<T>) => void;

export interface DiskError {
  readonly kind:
    | 'missing'
    /** No space left, or over the quota. */
    | 'full'
    /** Another owner has taken this directory, so this server must stop. */
    | 'fenced'
    /** Any other I/O error. */
    | 'failed';
  readonly file: string;
  /** Human-readable description of the operation and the underlying error. */
  readonly message: string;
}

export interface FileEntry {
  readonly name: string;
  readonly sizeBytes: number;
}

export interface Disk {
  /**
   * Set if a flush takes much CPU time. A server then starts a flush of its log only after it has
   * handled the input that has already arrived (`Clock.soon`), so that more transactions share it.
   */
  readonly prefersLargeGroups?: boolean;
  list(done: DiskCallback<readonly FileEntry[]>): void;
  /**
   * Reads up to `length` bytes from `offset`; fewer at the end of the file. The caller owns the
   * bytes.
   */
  read(name: string, offset: number, length: number, done: DiskCallback<Uint8Array>): void;
  /**
   * Appends to the file, creating it if needed. The next `flush` makes the bytes durable and
   * reports the outcome. The caller must not modify the bytes afterwards.
   */
  append(name: string, bytes: Uint8Array): void;
  /** Completes once all earlier appends, to any file, are durable. */
  flush(done: DiskCallback<void>): void;
  /** Durably truncates the file to `sizeBytes`. */
  truncate(name: string, sizeBytes: number, done: DiskCallback<void>): void;
  /** Atomically and durably replaces the file: a crash leaves either the old or the new content. */
  replace(name: string, chunks: readonly Uint8Array[], done: DiskCallback<void>): void;
  /** Durably removes the file. Succeeds if the file does not exist. */
  remove(name: string, done: DiskCallback<void>): void;
  /**
   * Durably moves the files, in this order, to a place where nothing purges or overwrites them, and
   * passes on the folders. A call after a crash continues with the same ones. Only Node has this.
   */
  readonly moveAside?: (names: readonly string[], done: DiskCallback<readonly string[]>) => void;
}
