/** Explains to the user why a folder cannot hold a server's data. */

import { isDiskFull } from '../errorCode.ts';

const REASONS: Readonly<Record<string, string>> = {
  EROFS: 'is read-only',
  EACCES: 'is not writable',
  EPERM: 'is not writable',
  ENOSPC: 'is on a full disk',
  EDQUOT: 'is on a full disk',
  EEXIST: 'is a file, not a folder',
  ENOTDIR: 'is a file, not a folder',
  ENOENT: 'cannot be created',
};

/** Rewords a system error. Other errors are returned unchanged. */
export function explainFolderError(folder: string, error: unknown): Error {
  if (!(error instanceof Error)) return new Error(String(error));
  if (!('code' in error)) return error;
  const reason = REASONS[String(error.code)] ?? 'cannot be used';
  if (isDiskFull(error))
    return new Error(
      `${folder} ${reason} (${error.message}). Remove any superseded-<n> folders below it, or choose another folder.`,
    );
  return new Error(`${folder} ${reason} (${error.message}). Choose another folder.`);
}
