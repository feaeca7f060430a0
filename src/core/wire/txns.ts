/**
 * Codec for transactions, the records that servers propose, log and apply. The leader encodes each
 * transaction once and every server stores those bytes, so only leaders and tests call `encodeTxn`.
 */

import { unreachable } from '../base/assert.ts';
import { type ACL, readACLs, writeACLs } from './dataRecords.ts';
import { type SessionId, type Zxid, sessionId, zxid } from './ids.ts';
import type { JuteWriter } from './jute.ts';
import {
  JuteReader,
  malformedRecordError,
  readStrings,
  readVector,
  toBytes,
  writeStrings,
} from './jute.ts';
import { OpCode } from './opCodes.ts';

export interface TxnHeader {
  readonly clientId: SessionId;
  readonly cxid: number;
  readonly zxid: Zxid;
  /** The leader's wall time in milliseconds. */
  readonly time: number;
  /** An {@link OpCode}. */
  readonly type: number;
}

export interface CreateTxn {
  readonly type: typeof OpCode.create | typeof OpCode.create2;
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly acl: readonly ACL[] | null;
  readonly ephemeral: boolean;
  /** -1 in old logs that did not record it (`CreateTxnV0`). */
  readonly parentCVersion: number;
}

export interface CreateContainerTxn {
  readonly type: typeof OpCode.createContainer;
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly acl: readonly ACL[] | null;
  readonly parentCVersion: number;
}

export interface CreateTTLTxn {
  readonly type: typeof OpCode.createTTL;
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly acl: readonly ACL[] | null;
  readonly parentCVersion: number;
  readonly ttl: bigint;
}

export interface DeleteTxn {
  readonly type: typeof OpCode.delete | typeof OpCode.deleteContainer;
  readonly path: string;
}

/** Also a reconfiguration: the new text of `/zookeeper/config`. */
export interface SetDataTxn {
  readonly type: typeof OpCode.setData | typeof OpCode.reconfig;
  readonly path: string;
  readonly data: Uint8Array | null;
  /** The node's version after the change. */
  readonly version: number;
}

export interface SetACLTxn {
  readonly type: typeof OpCode.setACL;
  readonly path: string;
  readonly acl: readonly ACL[] | null;
  /** The node's aversion after the change. */
  readonly version: number;
}

export interface CheckVersionTxn {
  readonly type: typeof OpCode.check;
  readonly path: string;
  /** The checked version plus one, as ZooKeeper writes it. */
  readonly version: number;
}

export interface CreateSessionTxn {
  readonly type: typeof OpCode.createSession;
  /** Milliseconds. */
  readonly timeOut: number;
}

export interface CloseSessionTxn {
  readonly type: typeof OpCode.closeSession;
  /**
   * The session's ephemeral nodes; null if the transaction has no body, as before ZooKeeper 3.6.
   */
  readonly paths2Delete: readonly string[] | null;
}

/** A write that failed. It has a zxid and is logged like any other. */
export interface ErrorTxn {
  readonly type: typeof OpCode.error;
  readonly err: number;
}

export interface MultiTxn {
  readonly type: typeof OpCode.multi;
  readonly txns: readonly SubTxn[];
}

/** One transaction inside a multi, with its body still encoded: see {@link decodeSubTxn}. */
export interface SubTxn {
  readonly type: number;
  readonly data: Uint8Array | null;
}

export type Txn =
  | CreateTxn
  | CreateContainerTxn
  | CreateTTLTxn
  | DeleteTxn
  | SetDataTxn
  | SetACLTxn
  | CheckVersionTxn
  | CreateSessionTxn
  | CloseSessionTxn
  | ErrorTxn
  | MultiTxn;

/** The digest of the whole tree after the transaction. */
export interface TxnDigest {
  readonly version: number;
  readonly treeDigest: bigint;
}

export interface TxnLogEntry {
  readonly header: TxnHeader;
  readonly txn: Txn;
  /** Null if none was recorded, as for errors. */
  readonly digest: TxnDigest | null;
}

const TXN_DIGEST_BYTES = 12;
const MIN_SUB_TXN_BYTES = 8;

/** The bytes for a PROPOSAL and for the log. */
export function encodeTxn(entry: TxnLogEntry): Uint8Array {
  return toBytes((writer) => {
    writeTxnHeader(writer, entry.header);
    writeTxn(writer, entry.txn);
    if (entry.digest !== null) writeTxnDigest(writer, entry.digest);
  });
}

/**
 * Throws `JuteError` if `bytes` is not a transaction. Buffers in the result are views of `bytes`.
 */
export function decodeTxn(bytes: Uint8Array): TxnLogEntry {
  const reader = new JuteReader(bytes);
  const header = readTxnHeader(reader);
  const txn = readTxn(reader, header.type);
  const digest = reader.remaining === 0 ? null : readTxnDigest(reader);
  return { header, txn, digest };
}

export function decodeSubTxn(sub: SubTxn): Txn {
  if (sub.data === null)
    throw malformedRecordError(`transaction of type ${sub.type} in a multi has no body`);
  if (sub.type === OpCode.multi) throw malformedRecordError('a multi inside a multi');
  return readTxn(new JuteReader(sub.data), sub.type);
}

/**
 * The paths of all znodes in the transaction. Throws `JuteError` for a malformed sub-transaction.
 */
export function txnPaths(txn: Txn): readonly string[] {
  switch (txn.type) {
    case OpCode.multi:
      return txn.txns.flatMap((sub) => txnPaths(decodeSubTxn(sub)));
    case OpCode.closeSession:
      return txn.paths2Delete ?? [];
    case OpCode.createSession:
    case OpCode.error:
      return [];
    default:
      return [txn.path];
  }
}

/** Like {@link txnPaths}, but without checks. A failed multi still contains the operations before its error, but writes nothing. */
export function writtenPaths(txn: Txn): readonly string[] {
  if (txn.type !== OpCode.multi) return txnPaths(txn);
  if (txn.txns.some(({ type }) => type === OpCode.error)) return [];
  return txn.txns.flatMap((sub) => (sub.type === OpCode.check ? [] : txnPaths(decodeSubTxn(sub))));
}

/** The code of a failed write, or null. A failed multi has that of its first error. */
export function findTxnError(txn: Txn): number | null {
  if (txn.type !== OpCode.multi) return txn.type === OpCode.error ? txn.err : null;
  const failed = txn.txns.find(({ type }) => type === OpCode.error);
  return failed === undefined ? null : findTxnError(decodeSubTxn(failed));
}

export function encodeSubTxn(txn: Txn): SubTxn {
  return { type: txn.type, data: toBytes((writer) => writeTxn(writer, txn)) };
}

/** The type of an encoded transaction, without decoding the rest; null if `bytes` is too short. */
export function peekTxnType(bytes: Uint8Array): number | null {
  if (bytes.length < TXN_HEADER_BYTES) return null;
  return new DataView(bytes.buffer, bytes.byteOffset).getInt32(TXN_HEADER_BYTES - 4);
}

/** Session, cxid, zxid, time and type. */
export const TXN_HEADER_BYTES = 8 + 4 + 8 + 8 + 4;

function readTxnHeader(reader: JuteReader): TxnHeader {
  return {
    clientId: sessionId(reader.long()),
    cxid: reader.int(),
    zxid: zxid(reader.long()),
    time: reader.time(),
    type: reader.int(),
  };
}

function writeTxnHeader(writer: JuteWriter, header: TxnHeader): void {
  writer.long(header.clientId);
  writer.int(header.cxid);
  writer.long(header.zxid);
  writer.time(header.time);
  writer.int(header.type);
}

function readTxnDigest(reader: JuteReader): TxnDigest {
  return { version: reader.int(), treeDigest: reader.long() };
}

function writeTxnDigest(writer: JuteWriter, digest: TxnDigest): void {
  writer.int(digest.version);
  writer.long(digest.treeDigest);
}

function readTxn(reader: JuteReader, type: number): Txn {
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
      return readCreateTxn(reader, type);
    case OpCode.createContainer:
      return { type, ...readNewNode(reader), parentCVersion: reader.int() };
    case OpCode.createTTL:
      return { type, ...readNewNode(reader), parentCVersion: reader.int(), ttl: reader.long() };
    case OpCode.delete:
    case OpCode.deleteContainer:
      return { type, path: reader.requiredString() };
    case OpCode.setData:
    case OpCode.reconfig:
      return { type, path: reader.requiredString(), data: reader.buffer(), version: reader.int() };
    case OpCode.setACL:
      return { type, path: reader.requiredString(), acl: readACLs(reader), version: reader.int() };
    case OpCode.check:
      return { type, path: reader.requiredString(), version: reader.int() };
    case OpCode.createSession:
      return { type, timeOut: reader.int() };
    case OpCode.closeSession:
      return { type, paths2Delete: hasClosePaths(reader) ? readStrings(reader) : null };
    case OpCode.error:
      return { type, err: reader.int() };
    case OpCode.multi:
      return { type, txns: readVector(reader, readSubTxn, MIN_SUB_TXN_BYTES) ?? [] };
    default:
      throw malformedRecordError(`transaction type ${type} is unknown`);
  }
}

function readCreateTxn(reader: JuteReader, type: CreateTxn['type']): CreateTxn {
  const { path, data, acl } = readNewNode(reader);
  const ephemeral = reader.bool();
  const parentCVersion = reader.remaining === 0 ? -1 : reader.int();
  return { type, path, data, acl, ephemeral, parentCVersion };
}

function readNewNode(reader: JuteReader): Pick<CreateTxn, 'path' | 'data' | 'acl'> {
  return { path: reader.requiredString(), data: reader.buffer(), acl: readACLs(reader) };
}

/**
 * Whether a closeSession has a body. Without one, only the digest can remain: 12 bytes starting
 * with its version, 2. That is unambiguous, because a list of two paths is always longer.
 */
function hasClosePaths(reader: JuteReader): boolean {
  if (reader.remaining === 0) return false;
  return !(reader.remaining === TXN_DIGEST_BYTES && reader.peekInt() === 2);
}

function readSubTxn(reader: JuteReader): SubTxn {
  return { type: reader.int(), data: reader.buffer() };
}

function writeTxn(writer: JuteWriter, txn: Txn): void {
  switch (txn.type) {
    case OpCode.create:
    case OpCode.create2:
      writeNewNode(writer, txn);
      writer.bool(txn.ephemeral);
      return writer.int(txn.parentCVersion);
    case OpCode.createContainer:
      writeNewNode(writer, txn);
      return writer.int(txn.parentCVersion);
    case OpCode.createTTL:
      writeNewNode(writer, txn);
      writer.int(txn.parentCVersion);
      return writer.long(txn.ttl);
    case OpCode.delete:
    case OpCode.deleteContainer:
      return writer.string(txn.path);
    case OpCode.setData:
    case OpCode.reconfig:
      writer.string(txn.path);
      writer.buffer(txn.data);
      return writer.int(txn.version);
    case OpCode.setACL:
      writer.string(txn.path);
      writeACLs(writer, txn.acl);
      return writer.int(txn.version);
    case OpCode.check:
      writer.string(txn.path);
      return writer.int(txn.version);
    case OpCode.createSession:
      return writer.int(txn.timeOut);
    case OpCode.closeSession:
      return txn.paths2Delete === null ? undefined : writeStrings(writer, txn.paths2Delete);
    case OpCode.error:
      return writer.int(txn.err);
    case OpCode.multi:
      return writeSubTxns(writer, txn.txns);
    default:
      unreachable(txn);
  }
}

function writeNewNode(writer: JuteWriter, node: Pick<CreateTxn, 'path' | 'data' | 'acl'>): void {
  writer.string(node.path);
  writer.buffer(node.data);
  writeACLs(writer, node.acl);
}

function writeSubTxns(writer: JuteWriter, txns: readonly SubTxn[]): void {
  writer.int(txns.length);
  for (const sub of txns) {
    writer.int(sub.type);
    writer.buffer(sub.data);
  }
}
