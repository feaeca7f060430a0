/**
 * Encodes and decodes the frames of a relayed link, before encryption: a kind byte, then the content. A `pipes` frame
 * holds many records, one per pipe operation.
 */

import { concatBytes } from '@noble/hashes/utils.js';
import type { Port } from '../../core/ports/network.ts';
import { utf8 } from '../membership/invites/derive.ts';
import { MAX_PIPE_MESSAGE_BYTES } from './pipe.ts';
import type { PipeFrame } from './pipeMux.ts';

export type RelayFrame =
  /** The first frame of each end. It proves that the end has the room's key. */
  | { readonly kind: 'proof' }
  /** The receiver has consumed this many more bytes. */
  | { readonly kind: 'credit'; readonly bytes: number }
  | { readonly kind: 'control' | 'events'; readonly text: string }
  | { readonly kind: 'pipes'; readonly frames: readonly PipeFrame[] };

const KINDS: readonly RelayFrame['kind'][] = ['proof', 'credit', 'control', 'events', 'pipes'];
const PORTS: readonly Port[] = ['election', 'quorum', 'client'];
const RECORDS = ['open', 'bytes', 'text', 'close'] as const;
/** Kind, pipe id and content length. */
const RECORD_HEADER_BYTES = 9;
const decoder = new TextDecoder('utf-8', { fatal: true });

export function encodeFrame(frame: OtherFrame): Uint8Array {
  return concatBytes(Uint8Array.of(KINDS.indexOf(frame.kind)), contentOf(frame));
}

type OtherFrame = Exclude<RelayFrame, { kind: 'pipes' }>;

function contentOf(frame: OtherFrame): Uint8Array {
  switch (frame.kind) {
    case 'proof':
      return new Uint8Array(0);
    case 'credit': {
      const content = new Uint8Array(4);
      new DataView(content.buffer).setUint32(0, frame.bytes);
      return content;
    }
    case 'control':
    case 'events':
      return utf8(frame.text);
  }
}

interface PipeRecord {
  readonly kind: (typeof RECORDS)[number];
  readonly pipe: number;
  readonly content: Uint8Array;
}

/**
 * Packs the records into as few frames as possible. A frame holds at least one record, and at most the bytes of one
 * maximum-size record.
 */
export function encodePipes(frames: readonly PipeFrame[]): readonly Uint8Array[] {
  const limit = RECORD_HEADER_BYTES + MAX_PIPE_MESSAGE_BYTES;
  const encoded: Uint8Array[] = [];
  let records: PipeRecord[] = [];
  let length = 0;
  for (const frame of frames) {
    const record = recordOf(frame);
    const recordBytes = RECORD_HEADER_BYTES + record.content.length;
    if (length > 0 && length + recordBytes > limit) {
      encoded.push(joined(records, length));
      records = [];
      length = 0;
    }
    records.push(record);
    length += recordBytes;
  }
  if (records.length > 0) encoded.push(joined(records, length));
  return encoded;
}

function recordOf([what, pipe, payload]: PipeFrame): PipeRecord {
  switch (what) {
    case 'open':
      return { kind: 'open', pipe, content: Uint8Array.of(PORTS.indexOf(payload.port)) };
    case 'message':
      return typeof payload === 'string'
        ? { kind: 'text', pipe, content: utf8(payload) }
        : { kind: 'bytes', pipe, content: payload };
    case 'close':
      return { kind: 'close', pipe, content: utf8(payload ?? '') };
    case 'way':
      throw new Error('a relayed link has no data channels');
  }
}

function joined(records: readonly PipeRecord[], length: number): Uint8Array {
  const bytes = new Uint8Array(1 + length);
  const view = new DataView(bytes.buffer);
  bytes[0] = KINDS.indexOf('pipes');
  let at = 1;
  for (const { kind, pipe, content } of records) {
    view.setUint8(at, RECORDS.indexOf(kind));
    view.setUint32(at + 1, pipe);
    view.setUint32(at + 5, content.length);
    bytes.set(content, at + RECORD_HEADER_BYTES);
    at += RECORD_HEADER_BYTES + content.length;
  }
  return bytes;
}

/** Returns null for a malformed frame. */
export function decodeFrame(bytes: Uint8Array): RelayFrame | null {
  const kind = KINDS[bytes[0] ?? KINDS.length];
  const content = bytes.subarray(1);
  switch (kind) {
    case 'proof':
      return content.length === 0 ? { kind } : null;
    case 'credit':
      return content.length === 4 ? { kind, bytes: viewOf(content).getUint32(0) } : null;
    case 'control':
    case 'events': {
      const text = textOf(content);
      return text === null ? null : { kind, text };
    }
    case 'pipes': {
      const frames = readRecords(content);
      return frames === null ? null : { kind, frames };
    }
    default:
      return null;
  }
}

function readRecords(bytes: Uint8Array): readonly PipeFrame[] | null {
  const view = viewOf(bytes);
  const frames: PipeFrame[] = [];
  let at = 0;
  while (at < bytes.length) {
    if (bytes.length - at < RECORD_HEADER_BYTES) return null;
    const start = at + RECORD_HEADER_BYTES;
    const end = start + view.getUint32(at + 5);
    if (end > bytes.length) return null;
    const kind = RECORDS[view.getUint8(at)];
    const frame = readRecord(kind, view.getUint32(at + 1), bytes.subarray(start, end));
    if (frame === null) return null;
    frames.push(frame);
    at = end;
  }
  return frames;
}

function readRecord(
  kind: PipeRecord['kind'] | undefined,
  pipe: number,
  content: Uint8Array,
): PipeFrame | null {
  if (kind === undefined) return null;
  if (kind === 'bytes') return ['message', pipe, content];
  if (kind === 'open') {
    const port = content.length === 1 ? PORTS[content[0] ?? PORTS.length] : undefined;
    return port === undefined ? null : ['open', pipe, { port, to: 0, from: 0 }];
  }
  const text = textOf(content);
  if (text === null) return null;
  return kind === 'text' ? ['message', pipe, text] : ['close', pipe, text === '' ? null : text];
}

function textOf(bytes: Uint8Array): string | null {
  try {
    return decoder.decode(bytes);
  } catch {
    return null;
  }
}

const viewOf = ({ buffer, byteOffset, byteLength }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, byteLength);
