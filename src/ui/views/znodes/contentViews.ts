/**
 * Converts a znode's data to editable text and back: as text, JSON, hex or gzipped text. Unedited parts keep their
 * exact bytes.
 */

import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import { escapeControls } from '../../../core/base/userText.ts';
import { sizeText } from '../../base/util/sizeText.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { gunzipUpTo, GzipError, isGzip } from '../../../inspect/gunzip.ts';
import {
  toEditorJson,
  toEditorText,
  stripBom,
  fromEditorJson,
  fromEditorText,
} from './editorText.ts';

export const CONTENT_VIEWS = ['text', 'json', 'hex', 'gzip'] as const;
export type ContentView = (typeof CONTENT_VIEWS)[number];

export type Read =
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly reason: string };

export type Written =
  | { readonly ok: true; readonly bytes: Uint8Array }
  | { readonly ok: false; readonly reason: string };

/** A few kilobytes can decompress to gigabytes. */
const MAX_DECOMPRESSED_BYTES = 16 * 1024 * 1024;
const HEX_BYTES_PER_LINE = 16;
const NOT_TEXT = 'This data is not UTF-8 text. View it as hex.';

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const encoder = new TextEncoder();

/** The most readable view for `data`. */
export function viewFor(data: Uint8Array): ContentView {
  if (isGzip(data)) return 'gzip';
  const text = readableTextOf(data);
  if (text === null) return 'hex';
  return /^\s*[[{]/.test(text) && jsonProblem(text) === null ? 'json' : 'text';
}

export async function readContent(view: ContentView, data: Uint8Array): Promise<Read> {
  switch (view) {
    case 'text':
      return asText(data, NOT_TEXT);
    case 'json': {
      const text = textOf(data);
      if (text === null) return { ok: false, reason: NOT_TEXT };
      return {
        ok: true,
        text: jsonProblem(text) === null ? toEditorJson(text) : toEditorText(text),
      };
    }
    case 'hex':
      return { ok: true, text: hexOf(data) };
    case 'gzip': {
      if (!isGzip(data)) return { ok: false, reason: 'This data is not gzipped.' };
      const decompressed = await decompress(data);
      if (typeof decompressed === 'string') return { ok: false, reason: decompressed };
      return asText(decompressed, 'The decompressed data is not UTF-8 text.');
    }
  }
}

/** Why the edited text cannot be saved; null if it can. */
export function problemWith(view: ContentView, text: string): string | null {
  if (view === 'json') return text.trim() === '' ? null : jsonProblem(text);
  if (view === 'hex') return bytesOfHex(text) === null ? HEX_PROBLEM : null;
  return null;
}

/** @param before the bytes from which the edited text was made */
export async function writeContent(
  view: ContentView,
  text: string,
  before: Uint8Array = new Uint8Array(),
): Promise<Written> {
  const reason = problemWith(view, text);
  if (reason !== null) return { ok: false, reason };
  if (view === 'hex') return { ok: true, bytes: bytesOfHex(text) ?? new Uint8Array() };
  const bytes = encoder.encode(await sourceOf(view, text, before));
  return { ok: true, bytes: view === 'gzip' ? await compress(bytes) : bytes };
}

/** Converts text edited in the view `from` to the view `to`. */
export async function convertContent(
  to: ContentView,
  from: ContentView,
  text: string,
  before: Uint8Array = new Uint8Array(),
): Promise<Read> {
  // Convert without parsing, because unfinished JSON is still valid text.
  if (to === 'text' && from === 'json') {
    return { ok: true, text: toEditorText(await sourceOf(from, text, before)) };
  }
  const written = await writeContent(from, text, before);
  return written.ok ? readContent(to, written.bytes) : written;
}

/** The edited text, with its unedited parts as they are in `before`. */
async function sourceOf(view: ContentView, typed: string, before: Uint8Array): Promise<string> {
  const decompressed = view === 'gzip' && isGzip(before) ? await decompress(before) : before;
  const text = typeof decompressed === 'string' ? null : textOf(decompressed);
  if (text === null) return typed;
  return view === 'json' && jsonProblem(text) === null
    ? fromEditorJson(typed, text)
    : fromEditorText(typed, text);
}

/** `de ad be ef` */
export const spacedHex = (bytes: Uint8Array): string => bytesToHex(bytes).replace(/..\B/g, '$& ');

/** `de ad be ef`, with 16 bytes on each line. */
export function hexOf(data: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < data.length; at += HEX_BYTES_PER_LINE) {
    lines.push(spacedHex(data.subarray(at, at + HEX_BYTES_PER_LINE)));
  }
  return lines.join('\n');
}

/** The printable bytes of each line of hex digits, with a dot for any other. A line that is not valid stays empty. */
export function printableOf(hex: string): string {
  const characterOf = (byte: number): string =>
    byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·';
  return hex.replaceAll(/.+/g, (line) => Array.from(bytesOfHex(line) ?? [], characterOf).join(''));
}

const HEX_PROBLEM = 'Enter pairs of hex digits (0-9, a-f). Whitespace is ignored.';

function bytesOfHex(text: string): Uint8Array | null {
  const digits = text.replace(/\s+/g, '');
  if (digits.length % 2 !== 0 || !/^[0-9a-f]*$/i.test(digits)) return null;
  return hexToBytes(digits);
}

function jsonProblem(text: string): string | null {
  try {
    JSON.parse(stripBom(text));
    return null;
  } catch (error) {
    return errorMessage(error);
  }
}

function asText(data: Uint8Array, otherwise: string): Read {
  const text = textOf(data);
  return text === null ? { ok: false, reason: otherwise } : { ok: true, text: toEditorText(text) };
}

/** Null if the bytes are not UTF-8, which is normal for a znode's data. */
export function textOf(data: Uint8Array): string | null {
  try {
    return decoder.decode(data);
  } catch (error) {
    if (error instanceof TypeError) return null;
    throw error;
  }
}

/** Null also for UTF-8 with control characters, such as a protobuf message of small numbers. */
export function readableTextOf(data: Uint8Array): string | null {
  const text = textOf(data);
  return text === null || /[\0-\x08\x0e-\x1a\x1c-\x1f]/.test(text) ? null : text;
}

/** The decompressed bytes, or why that failed. */
async function decompress(data: Uint8Array): Promise<Uint8Array | string> {
  try {
    const content = await gunzipUpTo(data, MAX_DECOMPRESSED_BYTES);
    return content ?? 'This data decompresses to more than 16 MiB, which is too large to show.';
  } catch (error) {
    if (!(error instanceof GzipError)) throw error;
    return `This gzip data is corrupt: ${error.message}`;
  }
}

async function compress(data: Uint8Array): Promise<Uint8Array> {
  const compressed = new Blob([data.slice()]).stream().pipeThrough(new CompressionStream('gzip'));
  return new Uint8Array(await new Response(compressed).arrayBuffer());
}

const PREVIEW_BYTES = 120;

/** The start of a znode's data on one line, or its size if it is binary. */
export function previewText(data: Uint8Array | null): string {
  if (data === null) return '';
  // `stream` drops a character that the cut has split.
  const text = new TextDecoder().decode(data.subarray(0, PREVIEW_BYTES), {
    stream: data.length > PREVIEW_BYTES,
  });
  const line = text.replaceAll(/\s+/g, ' ').trim();
  return /[\p{Cc}\uFFFD]/u.test(line) ? `binary, ${sizeText(data.length)}` : escapeControls(line);
}
