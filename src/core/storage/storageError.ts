/** Storage error types: disk errors, plus errors in the contents of files. */

import type { DiskError } from '../ports/disk.ts';

export interface StorageError {
  readonly kind:
    | DiskError['kind']
    /** A file is damaged or is not in ZooKeeper's format. */
    | 'corrupt'
    /** History is missing: a gap between transactions, or logs without their snapshot. */
    | 'incomplete'
    /** The log cannot be truncated to the requested zxid. The disk is unchanged. */
    | 'cannotTruncate';
  /** The affected file; empty if there is no single one. */
  readonly file: string;
  /** Human-readable: what is wrong, at which byte, and how to fix it. */
  readonly message: string;
}

export const isDiskErrorKind = (kind: StorageError['kind']): kind is DiskError['kind'] =>
  kind !== 'corrupt' && kind !== 'incomplete' && kind !== 'cannotTruncate';

export type StorageResult<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly error: StorageError };

/** Called exactly once, never synchronously. */
export type StorageDone<T> = (result: StorageResult<T>) => void;

export const failure = (
  kind: StorageError['kind'],
  file: string,
  message: string,
): { readonly ok: false; readonly error: StorageError } => ({
  ok: false,
  error: { kind, file, message },
});
