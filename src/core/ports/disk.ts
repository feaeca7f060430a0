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
  /** Without this, as in the lab, a TRUNC or SNAP deletes the old history. */
  readonly kept?: KeptFolders;
}

/**
 * Folders with old histories, each of which is a data directory of its own. The operations are in order with those
 * of the `Disk`, but an error leaves the disk usable.
 */
export interface KeptFolders {
  list(done: DiskCallback<readonly KeptFolder[]>): void;
  /** Completes once the change is durable. */
  change(change: KeptChange, done: DiskCallback<void>): void;
  /**
   * The names of the folders whose removal frees space on a file system that lacks the needed room. A disk without this
   * makes room by itself when it is full. It empties folders, and ignores later files for them.
   */
  readonly listInTheWay?: (needed: NeededSpace, done: DiskCallback<readonly string[]>) => void;
  /**
   * Set if keeping a history means copying it. It is then kept only if the leader may lack one of its writes. Writes at
   * or below `scratchPath` do not count.
   */
  readonly selective?: { readonly scratchPath: string };
}

export interface NeededSpace {
  readonly snapshotBytes: number;
  readonly logBytes: number;
}

export interface KeptFolder {
  /** Such as `superseded-1`. */
  readonly name: string;
  /** Where a person finds it. There are two if logs have their own directory. */
  readonly paths: readonly string[];
  readonly files: readonly string[];
  readonly sizeBytes: number;
  /** It is a symbolic link, or one leads into it. Its name is taken, but it must be neither changed nor removed. */
  readonly isLinked?: boolean;
}

/** `name` is a file of the data directory. */
export type KeptChange = { readonly folder: string } & (
  | { readonly kind: 'create' }
  | { readonly kind: 'remove' }
  /** A link shares the file's bytes, so the file must never change in place. */
  | { readonly kind: 'move' | 'link'; readonly name: string }
  /** Copies the first `sizeBytes`. */
  | { readonly kind: 'copy'; readonly name: string; readonly sizeBytes: number }
);
