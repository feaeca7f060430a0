/**
 * The views of a node's data for reading and editing: text, JSON, hex, and gzipped text. Each converts bytes to
 * editable text and back, leaves unedited parts unchanged, and explains why bytes or text do not fit.
 */

import { sizeText } from '../util/sizeText.ts';
import { errorMessage } from '../../core/base/errors.ts';
import { shownJson, shownText, withoutMark, writtenJson, writtenText } from './shownText.ts';

export const CONTENT_VIEWS = ['text', 'json', 'hex', 'gzip'] as const;
export type ContentView = (typeof CONTENT_VIEWS)[number];

export type Read =
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly reason: string };

export type Written =
  | { readonly ok: true; readonly bytes: Uint8Array }
  | { readonly ok: false; readonly reason: string };

/** Limit for unpacked data, since a few kilobytes can unpack to gigabytes. */
const MAX_UNPACKED_BYTES = 16 * 1024 * 1024;
const HEX_BYTES_PER_LINE = 16;

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const encoder = new TextEncoder();

/** The most readable view for `data`. */
export function viewFor(data: Uint8Array): ContentView {
  if (isGzip(data)) return 'gzip';
  const text = textOf(data);
  if (text === null) return 'hex';
  return /^\s*[[{]/.test(text) && jsonProblem(text) === null ? 'json' : 'text';
}

export async function readContent(view: ContentView, data: Uint8Array): Promise<Read> {
  switch (view) {
    case 'text':
      return asText(data, 'These bytes are no text.');
    case 'json': {
      const text = textOf(data);
      if (text === null) return { ok: false, reason: 'These bytes are no text, so no JSON.' };
      return { ok: true, text: jsonProblem(text) === null ? shownJson(text) : shownText(text) };
    }
    case 'hex':
      return { ok: true, text: hexOf(data) };
    case 'gzip': {
      if (!isGzip(data)) return { ok: false, reason: 'These bytes are not packed with gzip.' };
      const unpacked = await unpack(data);
      if (typeof unpacked === 'string') return { ok: false, reason: unpacked };
      return asText(unpacked, 'What is packed in it is no text.');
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
  return { ok: true, bytes: view === 'gzip' ? await pack(bytes) : bytes };
}

/** Converts text edited in the view `from` to the view `to`. */
export async function viewedAs(
  to: ContentView,
  from: ContentView,
  text: string,
  before: Uint8Array = new Uint8Array(),
): Promise<Read> {
  // Unfinished JSON is still valid text.
  if (to === 'text' && from === 'json') {
    return { ok: true, text: shownText(await sourceOf(from, text, before)) };
  }
  const written = await writeContent(from, text, before);
  return written.ok ? readContent(to, written.bytes) : written;
}

/** The edited text, with its unedited parts as they are in `before`. */
async function sourceOf(view: ContentView, typed: string, before: Uint8Array): Promise<string> {
  const unpacked = view === 'gzip' && isGzip(before) ? await unpack(before) : before;
  const text = typeof unpacked === 'string' ? null : textOf(unpacked);
  if (text === null) return typed;
  return view === 'json' && jsonProblem(text) === null
    ? writtenJson(typed, text)
    : writtenText(typed, text);
}

/** `de ad be ef`, with 16 bytes on each line. */
export function hexOf(data: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < data.length; at += HEX_BYTES_PER_LINE) {
    const line = [...data.subarray(at, at + HEX_BYTES_PER_LINE)];
    lines.push(line.map((byte) => byte.toString(16).padStart(2, '0')).join(' '));
  }
  return lines.join('\n');
}

const HEX_PROBLEM = 'Hex is pairs of the digits 0-9 and a-f; spaces and line ends are left out.';

function bytesOfHex(text: string): Uint8Array | null {
  const digits = text.replace(/\s+/g, '');
  if (digits.length % 2 !== 0 || !/^[0-9a-f]*$/i.test(digits)) return null;
  return Uint8Array.from({ length: digits.length / 2 }, (_, index) =>
    parseInt(digits.slice(2 * index, 2 * index + 2), 16),
  );
}

function jsonProblem(text: string): string | null {
  try {
    JSON.parse(withoutMark(text));
    return null;
  } catch (error) {
    return errorMessage(error);
  }
}

function asText(data: Uint8Array, otherwise: string): Read {
  const text = textOf(data);
  return text === null ? { ok: false, reason: otherwise } : { ok: true, text: shownText(text) };
}

/** Null if the bytes are not UTF-8, which is normal for a node's data. */
export function textOf(data: Uint8Array): string | null {
  try {
    return decoder.decode(data);
  } catch (error) {
    if (error instanceof TypeError) return null;
    throw error;
  }
}

const isGzip = (data: Uint8Array): boolean => data[0] === 0x1f && data[1] === 0x8b;

/** The unpacked bytes, or the reason for a failure. */
async function unpack(data: Uint8Array): Promise<Uint8Array | string> {
  const chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  const reader = through(data, new DecompressionStream('gzip')).getReader();
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return joined(chunks, sizeBytes);
      sizeBytes += value.length;
      if (sizeBytes > MAX_UNPACKED_BYTES) {
        await reader.cancel();
        return 'It unpacks to more than 16 MiB, which is not shown.';
      }
      chunks.push(value);
    }
  } catch (error) {
    // The stream has no other source, so every error is about these bytes.
    const why = errorMessage(error);
    return `It begins like gzip but is damaged: ${why}`;
  }
}

async function pack(data: Uint8Array): Promise<Uint8Array> {
  const packed = new Response(through(data, new CompressionStream('gzip')));
  return new Uint8Array(await packed.arrayBuffer());
}

function through(
  data: Uint8Array,
  transform: CompressionStream | DecompressionStream,
): ReadableStream<Uint8Array<ArrayBuffer>> {
  return new Blob([data.slice()]).stream().pipeThrough(transform);
}

function joined(chunks: readonly Uint8Array[], sizeBytes: number): Uint8Array {
  const all = new Uint8Array(sizeBytes);
  let at = 0;
  for (const chunk of chunks) {
    all.set(chunk, at);
    at += chunk.length;
  }
  return all;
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
  return /[\p{Cc}\uFFFD]/u.test(line) ? `binary, ${sizeText(data.length)}` : line;
}
