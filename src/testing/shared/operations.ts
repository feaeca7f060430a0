/** Reads the operations of a request and the results in its reply. It runs for every request, so it reads only what a report needs. Pure. */

import { isUtf8 } from 'node:buffer';
import { formatCount } from '../../core/base/formatCount.ts';
import { readCreateRequest } from '../../core/wire/clientRequests.ts';
import { type CreateMode, isEphemeral } from '../../core/wire/createModes.ts';
import { readACLs, readStat } from '../../core/wire/dataRecords.ts';
import { ErrorCode } from '../../core/wire/errorCodes.ts';
import { JuteError, type JuteReader } from '../../core/wire/jute.ts';
import { readMultiRequest, readMultiResponse } from '../../core/wire/multiRecords.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import { decodeUtf8 } from '../../core/wire/utf8.ts';
import { AddWatchMode } from '../../core/wire/watchTypes.ts';
import { type Call, NAME_SEPARATOR, type Operation } from './clientLog.ts';
import { CREATES } from './writeRequests.ts';

/** A stat's `mzxid`, `ctime` and `mtime`, which lie between its `czxid` and its version. */
const SKIPPED_INT_COUNT = 6;
const EPOCH_FACTOR = 2 ** 32;
const MAX_NAMED_COUNT = 20;
/** Enough for that many contenders of a lock, each of which has a UUID. */
const MAX_NAMES_LENGTH = 1_400;
const MAX_VALUE_BYTES = 64;

export function newOperation(
  type: number,
  path: string,
  version = -1,
  watch = false,
  flags = 0,
): Operation {
  return {
    type,
    path,
    askedPath: path,
    version,
    watch,
    isEphemeral: isEphemeral(flags as CreateMode),
    isRecursive: false,
    czxid: null,
    resultVersion: null,
    count: null,
    names: null,
    value: null,
  };
}

/** Returns null for a request that a report leaves out. */
export function readOperations(
  type: number,
  body: JuteReader,
  keepsValues: boolean,
): readonly Operation[] | null {
  try {
    if (type === OpCode.multi || type === OpCode.multiRead) {
      return readMultiRequest(body).map((op) => {
        const version = 'version' in op ? op.version : -1;
        const operation = newOperation(
          op.type,
          op.path,
          version,
          false,
          'flags' in op ? op.flags : 0,
        );
        if (keepsValues && 'data' in op) operation.value = describeValue(op.data);
        return operation;
      });
    }
    const operation = readOperation(type, body, keepsValues);
    return operation && [operation];
  } catch (error) {
    // The server refuses it, and answers the requests after it.
    if (error instanceof JuteError) return null;
    throw error;
  }
}

function readOperation(type: number, body: JuteReader, keepsValues: boolean): Operation | null {
  switch (type) {
    case OpCode.setData: {
      const [path, data] = [body.requiredString(), body.buffer()];
      const operation = newOperation(type, path, body.int());
      if (keepsValues) operation.value = describeValue(data);
      return operation;
    }
    case OpCode.delete:
      return newOperation(type, body.requiredString(), body.int());
    case OpCode.exists:
    case OpCode.getData:
    case OpCode.getChildren:
    case OpCode.getChildren2:
      return newOperation(type, body.requiredString(), -1, body.bool());
    case OpCode.addWatch: {
      const operation = newOperation(type, body.requiredString());
      return { ...operation, isRecursive: body.int() === AddWatchMode.PERSISTENT_RECURSIVE };
    }
    case OpCode.setACL: {
      const path = body.requiredString();
      readACLs(body);
      return newOperation(type, path, body.int());
    }
    case OpCode.getEphemerals:
      return newOperation(type, body.string() || '/');
    case OpCode.removeWatches:
    case OpCode.getACL:
    case OpCode.getAllChildrenNumber:
    case OpCode.sync:
      return newOperation(type, body.requiredString());
    default: {
      if (!CREATES.includes(type)) return null;
      const { path, flags, data } = readCreateRequest(body);
      const operation = newOperation(type, path, -1, false, flags);
      if (keepsValues) operation.value = describeValue(data);
      return operation;
    }
  }
}

/** Adds the results of a reply without an error to its call. */
export function readResults(call: Call, body: JuteReader, keepsValues: boolean): void {
  const { type, operations } = call;
  if (type === OpCode.multi || type === OpCode.multiRead)
    return readMultiResults(call, body, keepsValues);
  const operation = operations[0];
  if (operation === undefined) return;
  switch (type) {
    case OpCode.getData: {
      const data = body.buffer();
      if (keepsValues) operation.value = describeValue(data);
      return readVersion(operation, body);
    }
    case OpCode.setData:
    case OpCode.exists:
      return readVersion(operation, body);
    case OpCode.getChildren:
    case OpCode.getChildren2:
    case OpCode.getEphemerals:
      return keepNames(operation, Math.max(body.int(), 0), () => body.requiredString());
    case OpCode.getAllChildrenNumber:
      operation.count = body.int();
      return;
    case OpCode.getACL:
      // The entries themselves can contain the digest of a password.
      operation.count = readACLs(body)?.length ?? 0;
      return readAclVersion(operation, body);
    case OpCode.setACL:
      return readAclVersion(operation, body);
    default:
      if (CREATES.includes(type)) operation.path = body.requiredString();
  }
}

function readVersion(operation: Operation, stat: JuteReader): void {
  operation.czxid = stat.int() * EPOCH_FACTOR + (stat.int() >>> 0);
  for (let count = 0; count < SKIPPED_INT_COUNT; count++) stat.int();
  operation.resultVersion = stat.int();
}

function readAclVersion(operation: Operation, stat: JuteReader): void {
  const { czxid, aversion } = readStat(stat);
  operation.czxid = Number(czxid);
  operation.resultVersion = aversion;
}

function keepNames(operation: Operation, count: number, nameAt: (at: number) => string): void {
  const names: string[] = [];
  let length = 0;
  for (let at = 0; at < Math.min(count, MAX_NAMED_COUNT); at++) {
    const name = nameAt(at);
    length += name.length;
    if (length > MAX_NAMES_LENGTH) break;
    names.push(name);
  }
  operation.count = count;
  operation.names = names.length === 0 ? null : names.join(NAME_SEPARATOR);
}

function readMultiResults(call: Call, body: JuteReader, keepsValues: boolean): void {
  for (const [index, result] of readMultiResponse(body).entries()) {
    const operation = call.operations[index];
    if (operation === undefined) return;
    if (result.type === OpCode.error) {
      // A multi that was rolled back reports that in its results: Ok before the operation that failed, and another error after it.
      if (result.err === ErrorCode.Ok || call.error !== ErrorCode.Ok) continue;
      operation.refusal = result.err;
      if (call.type === OpCode.multi) call.error = result.err;
    }
    if ('path' in result) operation.path = result.path;
    if ('children' in result)
      keepNames(operation, result.children.length, (at) => result.children[at] ?? '');
    if (result.type !== OpCode.setData && result.type !== OpCode.getData) continue;
    if (keepsValues && 'data' in result) operation.value = describeValue(result.data);
    operation.czxid = Number(result.stat.czxid);
    operation.resultVersion = result.stat.version;
  }
}

function describeValue(data: Uint8Array | null): string | null {
  if (data === null || data.length === 0) return null;
  const isShortText = data.length <= MAX_VALUE_BYTES && isUtf8(data);
  return isShortText ? JSON.stringify(decodeUtf8(data)) : formatCount(data.length, 'byte');
}
