/** Splits a record into named fields with byte ranges, for an annotated hex view. */

import { escapeLines } from '../../core/base/userText.ts';
import { type ACL, readACLs } from '../../core/wire/dataRecords.ts';
import { JuteError, JuteReader } from '../../core/wire/jute.ts';
import { decodeUtf8 } from '../../core/wire/utf8.ts';
import { aclText } from './aclText.ts';

export interface ByteField {
  readonly name: string;
  readonly text: string;
  /** Byte range in the record; `end` is exclusive. */
  readonly start: number;
  readonly end: number;
  /** Nesting depth in a multi; otherwise 0. */
  readonly depth: number;
}

const MAX_DATA_CHARACTERS = 200;
/** The decoder's replacement character, which indicates invalid UTF-8. */
const REPLACEMENT_CHARACTER = '\ufffd';

/** Returns the fields in byte order. Unparsable bytes become a final field named `unreadable`. */
export function readByteFields(
  record: Uint8Array,
  read: (reader: FieldReader) => void,
): readonly ByteField[] {
  const reader = new FieldReader(record);
  try {
    read(reader);
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    reader.unreadable(error.message);
  }
  return reader.fields;
}

export class FieldReader {
  readonly fields: ByteField[] = [];
  readonly #bytes: Uint8Array;
  readonly #jute: JuteReader;
  readonly #depth: number;

  constructor(bytes: Uint8Array, start = 0, end = bytes.length, depth = 0) {
    this.#bytes = bytes;
    this.#jute = new JuteReader(bytes, start, end);
    this.#depth = depth;
  }

  get remaining(): number {
    return this.#jute.remaining;
  }

  peekInt(): number {
    return this.#jute.peekInt();
  }

  field(name: string, read: (jute: JuteReader) => string): void {
    const start = this.#jute.offset;
    const text = escapeLines(read(this.#jute));
    this.fields.push({ name, text, start, end: this.#jute.offset, depth: this.#depth });
  }

  /** Adds an int field and returns its value. */
  number(name: string, text: (value: number) => string = String): number {
    let value = 0;
    this.field(name, (jute) => {
      value = jute.int();
      return text(value);
    });
    return value;
  }

  /** Reads the next `lengthBytes` as fields one level deeper. */
  nested(lengthBytes: number, read: (inner: FieldReader) => void): void {
    const start = this.#jute.offset;
    const inner = new FieldReader(this.#bytes, start, start + lengthBytes, this.#depth + 1);
    this.#jute.raw(lengthBytes);
    try {
      read(inner);
    } finally {
      this.fields.push(...inner.fields);
    }
  }

  /** Adds all remaining bytes as one field. */
  leftOver(name: string): void {
    const lengthBytes = this.#jute.remaining;
    if (lengthBytes > 0) this.field(name, (jute) => `${jute.raw(lengthBytes).length} bytes`);
  }

  unreadable(reason: string): void {
    const start = this.#jute.offset;
    const end = this.#bytes.length;
    this.fields.push({ name: 'unreadable', text: reason, start, end, depth: this.#depth });
  }
}

export function readPath(reader: FieldReader): void {
  reader.field('path', (jute) => jute.requiredString());
}

export function readData(reader: FieldReader): void {
  reader.field('data', (jute) => dataText(jute.buffer()));
}

export function readACLField(reader: FieldReader): void {
  reader.field('acl', (jute) => aclsText(readACLs(jute)));
}

export function readNewNode(reader: FieldReader): void {
  readPath(reader);
  readData(reader);
  readACLField(reader);
}

const aclsText = (acls: readonly ACL[] | null): string => (acls ?? []).map(aclText).join(', ');

function dataText(data: Uint8Array | null): string {
  if (data === null) return 'null';
  if (data.length === 0) return 'empty';
  const text = decodeUtf8(data);
  if (text.includes(REPLACEMENT_CHARACTER)) return `${data.length} bytes of binary data`;
  return text.length > MAX_DATA_CHARACTERS ? `${text.slice(0, MAX_DATA_CHARACTERS)} …` : text;
}
