/** Error messages for the user, and tests for ZooKeeper error codes. */

import { errorMessage } from '../../../core/base/errors.ts';
import { InvitePermissionError } from '../../../platform/browser/openClient.ts';
import { UnreadableReply } from '../../../client/outstanding.ts';
import { ErrorCode, hasCode, KeeperError } from '../../../core/wire/errorCodes.ts';
import { pathText } from '../../../events/narration/index.ts';
import { isCancelled } from '../../base/scheduling/work.svelte.ts';

/** Resolves with null if `task` succeeds, or else with the error message. */
export async function problemOf(task: () => Promise<void>): Promise<string | null> {
  try {
    await task();
    return null;
  } catch (error) {
    return describeError(error);
  }
}

/**
 * Like {@link problemOf}, for reads that are repeated after each reconnect. For such reads, a lost
 * connection is not an error.
 */
export const readProblemOf = (task: () => Promise<void>): Promise<string | null> =>
  problemOf(() =>
    task().catch((error: unknown) => {
      if (!isRetried(error)) throw error;
    }),
  );

/** Whether a read that failed with `error` can succeed after a reconnect. */
export const isRetried = (error: unknown): boolean =>
  isConnectionLoss(error) && !(error instanceof UnreadableReply);

export const isNoNode = (error: unknown): boolean => hasCode(error, ErrorCode.NoNode);

export const isNoAuth = (error: unknown): boolean => hasCode(error, ErrorCode.NoAuth);

/** The connection was lost, so it is unknown whether the request was executed. */
export const isConnectionLoss = (error: unknown): boolean =>
  hasCode(error, ErrorCode.ConnectionLoss);

export function describeError(error: unknown): string {
  if (isCancelled(error)) return 'Cancelled. Changes made so far were kept.';
  if (!(error instanceof KeeperError)) return errorMessage(error);
  const path = pathText(error.path ?? 'the znode');
  switch (error.code) {
    case ErrorCode.ConnectionLoss:
      if (error instanceof UnreadableReply) return sentenceOf(error);
      return 'The connection to the server was lost. The last write may or may not have been applied.';
    case ErrorCode.SessionExpired:
      return 'The session expired, and its ephemeral znodes were deleted. This tab has started a new session.';
    case ErrorCode.NoNode:
      return `Cannot find ${path} or its parent.`;
    case ErrorCode.BadArguments:
      return sentenceOf(error);
    case ErrorCode.BadVersion:
      return `Another client changed ${path} in the meantime. Check the new value, then save again.`;
    case ErrorCode.NodeExists:
      return `Cannot create ${path}: it already exists.`;
    case ErrorCode.NotEmpty:
      return `Cannot delete ${path}: it has children.`;
    case ErrorCode.NoChildrenForEphemerals:
      return 'An ephemeral znode cannot have children.';
    case ErrorCode.NotReadOnly:
      return 'This server is read-only until it has a leader again.';
    case ErrorCode.Unimplemented:
      return 'This room’s servers do not support that operation.';
    case ErrorCode.NoAuth:
      if (error instanceof InvitePermissionError) return sentenceOf(error);
      return `The ACL of ${path} does not let this tab do that.`;
    case ErrorCode.InvalidACL:
      return 'The ACL is invalid: it is empty, or has an unknown scheme or id.';
    default:
      return error.message;
  }
}

/** The error's message without its code and path. */
function sentenceOf({ message, path }: KeeperError): string {
  const reason = message.slice(message.indexOf(`${path}: `) + `${path}: `.length);
  return message.includes(`${path}: `)
    ? `${reason.charAt(0).toUpperCase()}${reason.slice(1)}.`
    : message;
}
