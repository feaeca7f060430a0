/**
 * Reports the errors of watchers and listeners in Node. They are uncaught, as for an `EventEmitter`, unless a test owns the
 * client's ensemble and takes them. A request that a test's cleanup has interrupted is only logged.
 */

import { hasCloseCause } from '../../client/closeCause.ts';
import { reportAsUncaught } from '../../client/listeners.ts';
import { portOf } from '../../core/config/hostPort.ts';
import type { Address } from '../../core/ports/network.ts';
import { ErrorCode } from '../../core/wire/errorCodes.ts';

const MAX_CAUSE_DEPTH = 10;
const CLOSED_ADDRESSES = Symbol.for('tabkeeper.closedAddresses');

/** A client cannot tell a closed ensemble from a crashed one. The set is global, since the two can come from different bundles. */
const closedAddresses = ((globalThis as { [CLOSED_ADDRESSES]?: Set<Address> })[CLOSED_ADDRESSES] ??=
  new Set());

/** Returns whether it has taken the error of a client with these addresses. */
type ErrorOwner = (error: unknown, addresses: readonly Address[]) => boolean;

const OWNERS = Symbol.for('tabkeeper.listenerErrorOwners');
const owners = ((globalThis as { [OWNERS]?: Set<ErrorOwner> })[OWNERS] ??= new Set());

/** Returns the function that removes the owner. */
export function addErrorOwner(owner: ErrorOwner): () => void {
  owners.add(owner);
  return () => void owners.delete(owner);
}

/** Call when an ensemble in this process closes a client address, and when one opens it. */
export function setAddressClosed(address: Address, isClosed: boolean): void {
  if (isClosed) closedAddresses.add(address);
  else closedAddresses.delete(address);
}

/** Compares only the ports, since a host has many spellings, such as `localhost`, `127.1` or an alias. */
export const hasSamePort = (one: Address, other: Address): boolean => portOf(one) === portOf(other);

/** `addresses` are those of the client whose listener has thrown the error. */
export function reportListenerError(error: unknown, addresses: readonly Address[]): void {
  const isEnsembleClosed = addresses.some((address) =>
    closedAddresses.has(address.replace(/^localhost:/i, '127.0.0.1:')),
  );
  if (isCausedByClose(error, isEnsembleClosed))
    return console.error('Tabkeeper: a watcher or listener was interrupted by a close:', error);
  // The newest comes first, because an ensemble can get the port of a closed one.
  if (![...owners].reverse().some((take) => take(error, addresses))) reportAsUncaught(error);
}

function isCausedByClose(error: unknown, isEnsembleClosed: boolean, depth = 0): boolean {
  if (typeof error !== 'object' || error === null || depth > MAX_CAUSE_DEPTH) return false;
  if (hasCloseCause(error, 'clientClosed') || 'isEnsembleClosed' in error) return true;
  if (isEnsembleClosed && 'code' in error && error.code === ErrorCode.ConnectionLoss) return true;
  return 'cause' in error && isCausedByClose(error.cause, isEnsembleClosed, depth + 1);
}
