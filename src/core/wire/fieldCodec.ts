/**
 * Codecs that write values as JSON and validate them when reading. Events, messages between tabs and stored room
 * records are all described with these, because their JSON may come from an untrusted page or file. Pure.
 */

import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';
import {
  type Epoch,
  epoch,
  longToHex,
  type SessionId,
  sessionId,
  type Sid,
  sid,
  type Zxid,
  zxid,
} from './ids.ts';

/** A JSON value does not have the expected shape, or a value is too large to write. */
export class InvalidJsonError extends Error {
  override readonly name = 'InvalidJsonError';
}

/** What a codec is made of, so that a filter can be checked against it. A codec of a single value has none of these. */
export interface FieldParts {
  /** The only strings that it accepts. */
  readonly values?: readonly string[];
  readonly items?: FieldParts;
  /** The codec of a value that can also be `absent`. */
  readonly present?: FieldParts;
  readonly absent?: null | undefined;
  /** The fields of an object, for each value of `tag` if it is a union. */
  readonly rows?: ReadonlyMap<unknown, readonly (readonly [string, FieldParts])[]>;
  readonly tag?: string;
}

export interface Field<Value> extends FieldParts {
  /** @throws InvalidJsonError if the value is too large to send. */
  readonly write: (value: Value) => unknown;
  /** @throws InvalidJsonError if the JSON is invalid. */
  readonly read: (json: unknown) => Value;
}

const MAX_TEXT_LENGTH = 2_000;
const MAX_LIST_COUNT = 512;
/** Maximum payload bytes encoded per packet: enough for a transaction's header, its path and the start of its data. */
export const MAX_ENCODED_PAYLOAD_BYTES = 256;

function expected(what: string): never {
  throw new InvalidJsonError(`Expected ${what}`);
}

/** Returns null if the JSON is invalid. */
export function readOrNull<Value>(field: Pick<Field<Value>, 'read'>, json: unknown): Value | null {
  try {
    return field.read(json);
  } catch (error) {
    if (error instanceof InvalidJsonError) return null;
    throw error;
  }
}

export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Creates a codec for a value that JSON represents directly. */
export function primitive<Value>(
  what: string,
  isValid: (json: unknown) => json is Value,
): Field<Value> {
  return { write: (value) => value, read: (json) => (isValid(json) ? json : expected(what)) };
}

/** Adds a condition that a value must meet when it is read. */
export function where<Value>(
  field: Field<Value>,
  what: string,
  isValid: (value: Value) => boolean,
): Field<Value> {
  return {
    write: field.write,
    read: (json) => {
      const value = field.read(json);
      return isValid(value) ? value : expected(what);
    },
  };
}

export const flag = primitive('a boolean', (json) => typeof json === 'boolean');
export const number = primitive('a finite number', (json): json is number => Number.isFinite(json));
export const whole = primitive('an integer', (json): json is number => Number.isSafeInteger(json));
export const nonNegative = where(whole, 'a non-negative integer', (value) => value >= 0);

/** A string of any length, for data whose size the transport already limits. */
export const anyText = primitive('a string', (json) => typeof json === 'string');

export const matching = (pattern: RegExp): Field<string> =>
  where(anyText, `a string that matches ${pattern}`, (value) => pattern.test(value));

/** A string of limited length. Longer strings are truncated on write and rejected on read. */
export const text: Field<string> = {
  write: (value) => value.slice(0, MAX_TEXT_LENGTH),
  read: where(anyText, 'a shorter string', (value) => value.length <= MAX_TEXT_LENGTH).read,
};

const HEX = /^0x[0-9a-f]{1,16}$/;
const LARGEST = (1n << 64n) - 1n;

/** Any 64-bit number, signed or unsigned. */
export const int64: Field<bigint> = {
  write: (value) => String(value),
  read: (json) => {
    if (typeof json !== 'string' || !/^-?[0-9]{1,20}$/.test(json)) expected('a decimal integer');
    const value = BigInt(json);
    return value <= LARGEST && value >= -(1n << 63n) ? value : expected('at most 64 bits');
  },
};

/** Zxids and session ids, in hex as ZooKeeper prints them. The values are signed, as on the wire. */
function hexField<Value extends bigint>(make: (value: bigint) => Value): Field<Value> {
  return {
    write: longToHex,
    read: (json) =>
      typeof json === 'string' && HEX.test(json)
        ? make(BigInt.asIntN(64, BigInt(json)))
        : expected('a hexadecimal number'),
  };
}

export const zxidField: Field<Zxid> = hexField(zxid);
export const sessionField: Field<SessionId> = hexField(sessionId);

/** Uses all 64 bits, because an observer's empty vote has the smallest 64-bit number as its sid. */
export const sidField: Field<Sid> = {
  write: (value) => int64.write(value),
  read: (json) => sid(BigInt.asIntN(64, int64.read(json))),
};

export const epochField: Field<Epoch> = {
  write: (value) => int64.write(value),
  read: (json) => epoch(int64.read(json)),
};

export function oneOf<const Value extends string>(...values: readonly Value[]): Field<Value> {
  return {
    values,
    write: (value) => value,
    read: (json) =>
      values.find((value) => value === json) ?? expected(`one of ${values.join(', ')}`),
  };
}

export function listOf<Value>(
  field: Field<Value>,
  maxCount = MAX_LIST_COUNT,
): Field<readonly Value[]> {
  return {
    items: field,
    write: (values) =>
      values.length <= maxCount
        ? values.map((value) => field.write(value))
        : expected(`at most ${maxCount} entries`),
    read: (json) =>
      Array.isArray(json) && json.length <= maxCount
        ? json.map((value) => field.read(value))
        : expected(`a list of at most ${maxCount} entries`),
  };
}

export function nullable<Value>(field: Field<Value>): Field<Value | null> {
  return {
    present: field,
    absent: null,
    write: (value) => (value === null ? null : field.write(value)),
    read: (json) => (json === null ? null : field.read(json)),
  };
}

/** An optional field. */
export function maybe<Value>(field: Field<Value>): Field<Value | undefined> {
  return {
    present: field,
    write: (value) => (value === undefined ? undefined : field.write(value)),
    read: (json) => (json === undefined ? undefined : field.read(json)),
  };
}

export const bytes: Field<Uint8Array> = {
  write: (value) => bytesToHex(value.subarray(0, MAX_ENCODED_PAYLOAD_BYTES)),
  read: (json) => {
    if (typeof json !== 'string' || json.length > 2 * MAX_ENCODED_PAYLOAD_BYTES)
      expected(`at most ${MAX_ENCODED_PAYLOAD_BYTES} bytes`);
    if (json.length % 2 !== 0 || !/^[0-9a-f]*$/.test(json)) expected('bytes in hex');
    return hexToBytes(json);
  },
};

/** A codec for each property of `Shape`. */
export type Fields<Shape> = {
  readonly [Name in keyof Shape]-?: Field<Shape[Name]>;
};

/** A shape's fields as a list. It is built once per type, because thousands of records are processed per second. */
type FieldList = readonly (readonly [string, Field<unknown>])[];

function writeFields(fields: FieldList, value: object): Record<string, unknown> {
  const json: Record<string, unknown> = {};
  for (const [name, field] of fields) {
    const written = field.write((value as Record<string, unknown>)[name]);
    if (written !== undefined) json[name] = written;
  }
  return json;
}

/** Drops unknown properties, so no unvalidated value gets through and a newer version can add fields. */
function readFields(fields: FieldList, json: Record<string, unknown>): object {
  const value: Record<string, unknown> = {};
  for (const [name, field] of fields) {
    const read = field.read(json[name]);
    if (read !== undefined) value[name] = read;
  }
  return value;
}

const fieldList = (fields: Fields<object>): FieldList =>
  Object.entries(fields as Record<string, Field<unknown>>);

export function shape<Shape extends object>(fields: Fields<Shape>): Field<Shape> {
  const untyped = fieldList(fields);
  return {
    rows: new Map([[null, untyped]]),
    write: (value) => writeFields(untyped, value),
    read: (json) => (isObject(json) ? (readFields(untyped, json) as Shape) : expected('an object')),
  };
}

/** Creates a codec for a discriminated union. `rows` gives the fields of the variant for each value of `tag`. */
export function variants<Tag extends string, Shape extends Readonly<Record<Tag, string>>>(
  tag: Tag,
  rows: {
    readonly [Kind in Shape[Tag]]: Fields<Omit<Variant<Shape, Tag, Kind>, Tag>>;
  },
): Field<Shape> {
  const table = new Map<unknown, FieldList>(
    Object.entries<Fields<object>>(rows).map(([kind, fields]) => [kind, fieldList(fields)]),
  );
  const rowOf = (kind: unknown): FieldList => table.get(kind) ?? expected(`a known ${tag}`);
  return {
    tag,
    rows: table,
    write: (value) => ({ [tag]: value[tag], ...writeFields(rowOf(value[tag]), value) }),
    read: (json) =>
      isObject(json)
        ? ({ [tag]: json[tag], ...readFields(rowOf(json[tag]), json) } as Shape)
        : expected('an object'),
  };
}

/** The members of a union whose tag can be `Kind`. */
type Variant<Shape, Tag extends keyof Shape, Kind> = Shape extends unknown
  ? Kind extends Shape[Tag]
    ? Shape
    : never
  : never;
