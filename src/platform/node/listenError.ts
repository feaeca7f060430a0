/** Explains why a port cannot be opened. */

import { errorMessage } from '../../core/base/errors.ts';
import { errorCodeOf } from './errorCode.ts';

const FIRST_UNPRIVILEGED_PORT = 1024;

/** The system's message, with the cause if that says only "permission denied". */
export function explainListenError(error: unknown): string {
  const message = errorMessage(error);
  if (errorCodeOf(error) !== 'EACCES') return message;
  const port = error instanceof Error && 'port' in error ? Number(error.port) : NaN;
  return port < FIRST_UNPRIVILEGED_PORT
    ? `${message}; ports below 1024 need special rights`
    : `${message}; the system has reserved this port, as Windows does for Hyper-V, WSL and Docker. "netsh interface ipv4 show excludedportrange protocol=tcp" lists such ports`;
}
