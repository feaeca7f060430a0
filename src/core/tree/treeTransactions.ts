/**
 * Applies transactions to a tree (`DataTree.processTxn`), for live commits, log replay and
 * synchronization alike. ZooKeeper's snapshots are fuzzy, so the tree may already reflect part of a
 * transaction; replay must still reach the same state as the original run.
 */

import type { Stat } from '../wire/dataRecords.ts';
import { ErrorCode } from '../wire/errorCodes.ts';
import type { SessionId, Zxid } from '../wire/ids.ts';
import { malformedRecordError } from '../wire/jute.ts';
import { OpCode } from '../wire/opCodes.ts';
import {
  type CreateTxn,
  decodeSubTxn,
  type MultiTxn,
  type Txn,
  type TxnHeader,
} from '../wire/txns.ts';
import { unreachable } from '../base/assert.ts';
import { CONTAINER_EPHEMERAL_OWNER, isValidTTL, ttlToEphemeralOwner } from './ephemeralType.ts';
import { parentPath } from './paths.ts';

/** The result of a transaction, for the reply to the client. */
export interface ProcessTxnResult {
  readonly clientId: SessionId;
  readonly cxid: number;
  readonly zxid: Zxid;
  /**
   * An `ErrorCode`: the one in an error transaction, or the reason why this transaction changed
   * nothing.
   */
  readonly err: number;
  readonly type: number;
  readonly path: string | null;
  /** The node's new stat, for operations that return one. */
  readonly stat: Stat | null;
  /** The result of each transaction in a multi. */
  readonly multiResult: readonly ProcessTxnResult[] | null;
}

/** The fields common to all create transactions. */
export type NewNode = Pick<CreateTxn, 'path' | 'data' | 'acl' | 'parentCVersion'>;

/**
 * The changes a transaction can make to a tree. Numbers returned are `ErrorCode`s; a null stat
 * means that the node does not exist.
 */
interface TreeChanges {
  createNode(node: NewNode, ephemeralOwner: bigint, zxid: Zxid, time: number): number;
  deleteNode(path: string, zxid: Zxid): number;
  setData(
    path: string,
    data: Uint8Array | null,
    version: number,
    zxid: Zxid,
    time: number,
  ): Stat | null;
  setACL(path: string, acl: NewNode['acl'], version: number): Stat | null;
  statOf(path: string): Stat | null;
  setCversionPzxid(path: string, cversion: number, zxid: Zxid): void;
  killSession(session: SessionId, zxid: Zxid, paths2Delete: readonly string[] | null): void;
}

interface Outcome {
  readonly err: number;
  readonly path: string | null;
  readonly stat: Stat | null;
  readonly multiResult: readonly ProcessTxnResult[] | null;
}

const withoutStat = (err: number, path: string | null): Outcome => ({
  err,
  path,
  stat: null,
  multiResult: null,
});
const EMPTY_OUTCOME = withoutStat(ErrorCode.Ok, null);

/** Throws `JuteError`, before changing anything, for a multi with a malformed sub-transaction. */
export function applyTxnToTree(tree: TreeChanges, header: TxnHeader, txn: Txn): ProcessTxnResult {
  const { err, path, stat, multiResult } = outcomeOf(tree, header, txn);
  return {
    clientId: header.clientId,
    cxid: header.cxid,
    zxid: header.zxid,
    err,
    type: txn.type,
    path,
    stat,
    multiResult,
  };
}

function outcomeOf(tree: TreeChanges, header: TxnHeader, txn: Txn): Outcome {
  switch (txn.type) {
    case OpCode.create:
    case OpCode.create2:
      return create(tree, header, txn, txn.ephemeral ? header.clientId : 0n);
    case OpCode.createContainer:
      return create(tree, header, txn, CONTAINER_EPHEMERAL_OWNER);
    case OpCode.createTTL:
      if (!isValidTTL(txn.ttl)) return withoutStat(ErrorCode.BadArguments, txn.path);
      return create(tree, header, txn, ttlToEphemeralOwner(txn.ttl));
    case OpCode.delete:
    case OpCode.deleteContainer:
      return withoutStat(tree.deleteNode(txn.path, header.zxid), txn.path);
    case OpCode.setData:
    case OpCode.reconfig: {
      const { path, data, version } = txn;
      return changed(path, tree.setData(path, data, version, header.zxid, header.time));
    }
    case OpCode.setACL:
      return changed(txn.path, tree.setACL(txn.path, txn.acl, txn.version));
    case OpCode.check:
      return withoutStat(ErrorCode.Ok, txn.path);
    case OpCode.createSession:
      return EMPTY_OUTCOME;
    case OpCode.closeSession:
      tree.killSession(header.clientId, header.zxid, txn.paths2Delete);
      return EMPTY_OUTCOME;
    case OpCode.error:
      return withoutStat(txn.err, null);
    case OpCode.multi:
      return multi(tree, header, txn);
    default:
      return unreachable(txn);
  }
}

function changed(path: string, stat: Stat | null): Outcome {
  return { err: stat === null ? ErrorCode.NoNode : ErrorCode.Ok, path, stat, multiResult: null };
}

function create(
  tree: TreeChanges,
  header: TxnHeader,
  node: NewNode & { readonly type: number },
  owner: bigint,
): Outcome {
  const { path } = node;
  const err = tree.createNode(node, owner, header.zxid, header.time);
  // A fuzzy snapshot can contain this znode, or a later one with the same name, while its parent
  // was serialized before the create. Bring the parent up to date. (ZooKeeper does this only for
  // plain `create`.)
  if (err === ErrorCode.NodeExists)
    tree.setCversionPzxid(parentPath(path), node.parentCVersion, header.zxid);
  const wantsStat = err === ErrorCode.Ok && node.type !== OpCode.create;
  return { err, path, stat: wantsStat ? tree.statOf(path) : null, multiResult: null };
}

/** The types allowed in a multi. No server can have proposed any other. */
const multiTypes: ReadonlySet<number> = new Set<number>([
  OpCode.create,
  OpCode.create2,
  OpCode.createTTL,
  OpCode.createContainer,
  OpCode.delete,
  OpCode.deleteContainer,
  OpCode.setData,
  OpCode.check,
  OpCode.error,
]);

function multi(tree: TreeChanges, header: TxnHeader, txn: MultiTxn): Outcome {
  const subTxns = txn.txns.map((sub) => {
    if (!multiTypes.has(sub.type))
      throw malformedRecordError(`a multi holds a transaction of type ${sub.type}`);
    return decodeSubTxn(sub);
  });
  const hasFailed = subTxns.some((sub) => sub.type === OpCode.error);
  const toApply = hasFailed ? asErrors(subTxns) : subTxns;
  const multiResult = toApply.map((sub) => {
    const result = applyTxnToTree(tree, { ...header, type: sub.type }, sub);
    // The client may have sent this as a `create2`, whose stat must not show later operations.
    return sub.type === OpCode.create ? { ...result, stat: tree.statOf(sub.path) } : result;
  });
  const err = multiResult.find((result) => result.err !== ErrorCode.Ok)?.err ?? ErrorCode.Ok;
  return { err, path: null, stat: null, multiResult };
}

/**
 * A failed multi changes nothing. Operations before the failed one report Ok, and those after it
 * report RuntimeInconsistency.
 */
function asErrors(subTxns: readonly Txn[]): readonly Txn[] {
  const failedAt = subTxns.findIndex((sub) => sub.type === OpCode.error);
  return subTxns.map((sub, index) => {
    if (sub.type === OpCode.error) return sub;
    const err = index < failedAt ? ErrorCode.Ok : ErrorCode.RuntimeInconsistency;
    return { type: OpCode.error, err };
  });
}
