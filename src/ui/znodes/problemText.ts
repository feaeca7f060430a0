/** Errors in words for people. */

import { errorMessage } from '../../core/base/errors.ts';
import { InvitePermissionError } from '../../platform/browser/openClient.ts';
import { UnreadableReply } from '../../client/outstanding.ts';
import { ErrorCode, hasCode, KeeperError } from '../../core/wire/errorCodes.ts';
import { nameOf } from './nodeNames.ts';
import { isCancelled } from '../scheduling/work.svelte.ts';

/** Runs `task`. Resolves with null, or with the error in words. */
export async function problemOf(task: () => Promise<void>): Promise<string | null> {
  try {
    await task();
    return null;
  } catch (error) {
    return explain(error);
  }
}

export const isNoNode = (error: unknown): boolean => hasCode(error, ErrorCode.NoNode);

export const isNotEmpty = (error: unknown): boolean => hasCode(error, ErrorCode.NotEmpty);

/** Somebody else has changed the node. */
export const isBadVersion = (error: unknown): boolean => hasCode(error, ErrorCode.BadVersion);

/** The access list does not allow it. */
export const isNoAuth = (error: unknown): boolean => hasCode(error, ErrorCode.NoAuth);

/** The connection was lost, so it is unknown whether the request was executed. */
export const isConnectionLoss = (error: unknown): boolean =>
  hasCode(error, ErrorCode.ConnectionLoss);

export function explain(error: unknown): string {
  if (isCancelled(error)) return 'Cancelled. What was done until then stays done.';
  if (!(error instanceof KeeperError)) return errorMessage(error);
  const name = error.path === null ? 'it' : nameOf(error.path);
  switch (error.code) {
    case ErrorCode.ConnectionLoss:
      if (error instanceof UnreadableReply) return sentenceOf(error);
      return 'The server stopped answering: without a quorum reads and writes are refused. Nobody can say whether the last write happened.';
    case ErrorCode.SessionExpired:
      return 'The session has expired and its ephemeral nodes are gone. This page has opened a new one.';
    case ErrorCode.NoNode:
      return `There is no ${error.path ?? 'such node'}, or nothing above it.`;
    case ErrorCode.BadArguments:
      return sentenceOf(error);
    case ErrorCode.BadVersion:
      return `Somebody changed ${name} in the meantime. Look at the new value, then save again.`;
    case ErrorCode.NodeExists:
      return `There is already a node called ${name}.`;
    case ErrorCode.NotEmpty:
      return `${name} has children: delete them first.`;
    case ErrorCode.NoChildrenForEphemerals:
      return 'An ephemeral node cannot have children.';
    case ErrorCode.Unimplemented:
      return 'The servers of this room do not do this.';
    case ErrorCode.NoAuth:
      if (error instanceof InvitePermissionError) return sentenceOf(error);
      return `The access list of ${name} does not let this tab do that.`;
    case ErrorCode.InvalidACL:
      return 'No server takes this access list: it is empty, or its scheme or id is unknown.';
    default:
      return error.message;
  }
}

/** The error's message without its name and path. */
function sentenceOf({ message, path }: KeeperError): string {
  const reason = message.slice(message.indexOf(`${path}: `) + `${path}: `.length);
  return message.includes(`${path}: `)
    ? `${reason.charAt(0).toUpperCase()}${reason.slice(1)}.`
    : message;
}
