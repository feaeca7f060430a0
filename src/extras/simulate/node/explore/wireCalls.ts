/**
 * Decodes requests and replies into the calls and results that a failure's explanation shows. Pure.
 */

import { readSetDataRequest } from '../../../../core/wire/clientRequests.ts';
import {
  readGetChildrenResponse,
  readGetDataResponse,
  writeGetDataResponse,
} from '../../../../core/wire/clientResponses.ts';
import { readReplyHeader, writeReplyHeader } from '../../../../core/wire/connectRecords.ts';
import { ErrorCode, KeeperError } from '../../../../core/wire/errorCodes.ts';
import { JuteError, JuteReader, readStrings, toBytes } from '../../../../core/wire/jute.ts';
import { readMultiRequest, readMultiResponse } from '../../../../core/wire/multiRecords.ts';
import { OpCode, opName } from '../../../../core/wire/opCodes.ts';
import { AddWatchMode } from '../../../../core/wire/watchTypes.ts';
import { describeArguments, describeResult } from '../../callText.ts';
import type { WatchKind } from './watches.ts';

export const CONFIG_PATH = '/zookeeper/config';

/** The client library sends these to manage its session. They get no faults. */
const HOUSEKEEPING: ReadonlySet<number> = new Set([
  OpCode.ping,
  OpCode.auth,
  OpCode.sasl,
  OpCode.setWatches,
  OpCode.setWatches2,
  OpCode.closeSession,
]);

export interface DecodedRequest {
  readonly method: string;
  /** For a multi, the path of its first operation. */
  readonly subject: string | null;
  readonly args?: readonly string[];
  readonly watch?: WatchKind | null;
}

export type Outcome =
  | { readonly ok: true; readonly result: string | null }
  | { readonly ok: false; readonly error: KeeperError };

/** Returns null for a request that is not a call of the program. */
export function decodeRequest(type: number, body: JuteReader): DecodedRequest | null {
  if (HOUSEKEEPING.has(type)) return null;
  const method = opName(type).replace(' ', '');
  try {
    return decodeBody(type, method, body);
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    // A malformed request is still forwarded, so that the server decides how to handle it.
    return { method, subject: null };
  }
}

function decodeBody(type: number, method: string, body: JuteReader): DecodedRequest {
  switch (type) {
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      return { method: 'create', subject: body.string() };
    case OpCode.setData: {
      const { path, data } = readSetDataRequest(body);
      return { method, subject: path, args: describeArguments(method, [path, printable(data)]) };
    }
    case OpCode.multi:
    case OpCode.multiRead: {
      const ops = readMultiRequest(body);
      return { method, subject: ops[0]?.path ?? null, args: describeArguments(method, [ops]) };
    }
    case OpCode.exists:
    case OpCode.getData: {
      const subject = body.string();
      // Curator reads the configuration in the background. Record those reads as `getConfig`. A
      // fault targets, say, the third `getData`, and these reads must not change which call that
      // is.
      const isConfig = type === OpCode.getData && subject === CONFIG_PATH;
      return {
        method: isConfig ? 'getConfig' : method,
        subject,
        watch: body.bool() ? 'data' : null,
      };
    }
    case OpCode.getChildren:
    case OpCode.getChildren2:
      return { method: 'getChildren', subject: body.string(), watch: body.bool() ? 'child' : null };
    case OpCode.addWatch:
      return {
        method,
        subject: body.string(),
        watch: body.int() === AddWatchMode.PERSISTENT ? 'persistent' : 'recursive',
      };
    case OpCode.reconfig:
    case OpCode.whoAmI:
      return { method, subject: null };
    default:
      return { method, subject: body.string() };
  }
}

export function decodeReply(method: string, err: number, body: JuteReader): Outcome {
  if (method === 'exists' && err === ErrorCode.NoNode) return { ok: true, result: null };
  const code = method === 'multi' && err === ErrorCode.Ok ? readMultiError(body) : err;
  if (code !== ErrorCode.Ok) return { ok: false, error: new KeeperError(code) };
  return { ok: true, result: describeResult(method, readValue(method, body)) };
}

/** A multi that was rolled back reports that in its results, not in its header. */
const readMultiError = (body: JuteReader): number =>
  readMultiResponse(body)
    .map((result) => (result.type === OpCode.error ? result.err : ErrorCode.Ok))
    .find((code) => code !== ErrorCode.Ok) ?? ErrorCode.Ok;

function readValue(method: string, body: JuteReader): unknown {
  switch (method) {
    case 'create':
      return body.string();
    case 'getData':
      return { data: printable(body.buffer()) };
    case 'getChildren':
      return readGetChildrenResponse(body);
    case 'getEphemerals':
      return readStrings(body);
    case 'getAllChildrenNumber':
      return body.int();
    default:
      return undefined;
  }
}

const SHOWN_BINARY_BYTES = 40;
const TAB = 9;

/** Shows binary data, such as Curator's counters, in hex. */
function printable(data: Uint8Array | null): Uint8Array | string | null {
  const start = data?.subarray(0, SHOWN_BINARY_BYTES);
  return start?.some((byte) => byte < TAB) ? `0x${Buffer.from(start).toString('hex')}` : data;
}

/** Replaces the client addresses in a reply that holds the configuration. Curator would otherwise bypass the proxy. */
export function rewriteConfig(reply: Uint8Array, replace: (address: string) => string): Uint8Array {
  const body = new JuteReader(reply);
  const header = readReplyHeader(body);
  if (header.err !== ErrorCode.Ok) return reply;
  const { data: original, stat } = readGetDataResponse(body);
  const data = Buffer.from(
    Buffer.from(original ?? [])
      .toString()
      .replace(/(?<=;)\S+/g, replace),
  );
  return toBytes((writer) => {
    writeReplyHeader(writer, header);
    writeGetDataResponse(writer, { data, stat: { ...stat, dataLength: data.length } });
  });
}
