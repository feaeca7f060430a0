/** Reads the `code` of a system error. It avoids `instanceof Error`, which is false for Node's own errors under Jest. */

export const errorCodeOf = (error: unknown): unknown =>
  typeof error === 'object' && error !== null && 'code' in error ? error.code : undefined;

export const isDiskFull = (error: unknown): boolean =>
  errorCodeOf(error) === 'ENOSPC' || errorCodeOf(error) === 'EDQUOT';
