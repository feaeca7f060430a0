/** A failure as the Data tab shows it: its message, and whether to offer Sign in. */

import { InvitePermissionError } from '../../../../platform/browser/openClient.ts';
import { describeError, isNoAuth } from '../../../views/znodes/problemText.ts';

export interface Problem {
  readonly text: string;
  /** An ACL is the cause, so another user may succeed. */
  readonly needsSignIn?: boolean;
}

/** The page itself has refused an action, without asking a server. */
export class RefusalError extends Error {
  readonly needsSignIn: boolean;

  constructor(message: string, needsSignIn: boolean, options?: ErrorOptions) {
    super(message, options);
    this.needsSignIn = needsSignIn;
  }
}

function needsSignIn(error: unknown): boolean {
  if (error instanceof RefusalError) return error.needsSignIn;
  if (isNoAuth(error)) return !(error instanceof InvitePermissionError);
  return error instanceof Error && needsSignIn(error.cause);
}

export const toProblem = (error: unknown): Problem => ({
  text: describeError(error),
  needsSignIn: needsSignIn(error),
});

/** Resolves with null if `task` succeeds. */
export async function findProblem(task: () => Promise<void>): Promise<Problem | null> {
  try {
    await task();
    return null;
  } catch (error) {
    return toProblem(error);
  }
}
