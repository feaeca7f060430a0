/** The data formats of zkCli's `get -b`, `get -x` and `set -b`. */

import { fromBase64, toBase64 } from '../../../room/membership/invites/encoding.ts';
import { spacedHex } from '../../views/znodes/contentViews.ts';
import { decodeUtf8, encodeUtf8 } from '../../../core/wire/utf8.ts';
import { type Arguments, CommandError } from './commandLine.ts';

const ROW_BYTES = 16;
const HEX_WIDTH = 3 * ROW_BYTES + 1;
const RULE = `+--------+${'-'.repeat(HEX_WIDTH)}+${'-'.repeat(ROW_BYTES)}+`;

/** The lines that `get` prints. Like zkCli, it formats null data as the text `null`. */
export function dataLines(data: Uint8Array | null, { options }: Arguments): readonly string[] {
  const bytes = data ?? encodeUtf8('null');
  if (options.has('x')) return hexDump(bytes);
  return [options.has('b') ? toBase64(bytes) : decodeUtf8(bytes)];
}

export function parseBase64(text: string): Uint8Array {
  try {
    return fromBase64(text);
  } catch {
    throw new CommandError('-b needs data in base64');
  }
}

/** The layout of Netty's `prettyHexDump`. */
function hexDump(bytes: Uint8Array): readonly string[] {
  if (bytes.length === 0) return [''];
  const columns = Array.from({ length: ROW_BYTES }, (_, column) => `  ${column.toString(16)}`);
  const rows = Array.from({ length: Math.ceil(bytes.length / ROW_BYTES) }, (_, index) => {
    const row = bytes.subarray(index * ROW_BYTES, (index + 1) * ROW_BYTES);
    const offset = (index * ROW_BYTES).toString(16).padStart(8, '0');
    const hex = ` ${spacedHex(row)}`;
    const text = String.fromCharCode(...row).replace(/[^ -~]/g, '.');
    return `|${offset}|${hex.padEnd(HEX_WIDTH)}|${text.padEnd(ROW_BYTES)}|`;
  });
  const indent = ' '.repeat(9);
  return [
    `${indent}+${'-'.repeat(HEX_WIDTH)}+`,
    `${indent}|${columns.join('')} |`,
    RULE,
    ...rows,
    RULE,
  ];
}
