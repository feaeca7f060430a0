/** Checks whether a process exists. */

import { errorCodeOf } from './errorCode.ts';

export function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    // Any other error means that the process exists and belongs to another user.
    return errorCodeOf(error) !== 'ESRCH';
  }
}
