/**
 * Checks a filter of fields against the codecs of the events, and matches events with it. A filter that no event can
 * pass is refused, because a test that expects no event would pass by accident.
 */

import { inspect } from 'node:util';
import { isPlainObject } from '../../client/waitOptions.ts';
import type { ProbeTopic } from '../../core/ports/probe.ts';
import {
  epochField,
  type FieldParts,
  flag,
  int64,
  number,
  sessionField,
  sidField,
  whole,
  zxidField,
} from '../../core/wire/fieldCodec.ts';
import { longToHex } from '../../core/wire/ids.ts';
import { SaslStep } from '../../core/wire/quorumAuthPackets.ts';
import { PacketType, packetTypeName } from '../../core/wire/quorumPackets.ts';
import { listEventTypes } from '../../events/recording/index.ts';
import { tryParseSessionId } from '../../faults/sessionNames.ts';
import { ArgumentError, wrongArgument } from '../../client/optionChecks.ts';
import { explainImpossibleValue } from './impossibleValues.ts';
import { readSessionId } from './sessionRef.ts';

type Row = readonly (readonly [name: string, codec: FieldParts])[];

/** A field that an event must have: its names from the outside in, and its value. */
export type Condition = readonly [path: readonly string[], value: unknown];

/** Returns the id of a server that is given in another form, such as its tab, or null if the value is none. */
export type FindServer = (value: object) => number | null;

const PACKET_NAMES = [...Object.values(PacketType), ...Object.values(SaslStep)].map(packetTypeName);
const MAX_MISSES_COUNT = 3;

/** The names of the events of these topics, each with its fields as a test sees them. */
export function listEventFields(topics: readonly ProbeTopic[]): ReadonlyMap<string, Row> {
  const events = topics.flatMap((topic) =>
    [...listEventTypes(topic)].map(([type, fields]): [string, Row] => [
      `${topic}.${String(type)}`,
      [
        ['server', sidField],
        ['wallTimeMs', number],
        ...(topic === 'packet' ? [['packet', { values: PACKET_NAMES }] as const] : []),
        ...fields.filter(([name]) => name !== 'data'),
      ],
    ]),
  );
  return new Map(events);
}

export class FilterReader {
  readonly #findServer: FindServer;
  readonly #highestServer: number;

  constructor(findServer: FindServer, highestServer: number) {
    this.#highestServer = highestServer;
    this.#findServer = findServer;
  }

  /** `events` are those that the filter is for. @throws ArgumentError */
  read(filter: unknown, events: ReadonlyMap<string, Row>): readonly Condition[] {
    if (!isPlainObject(filter)) {
      throw wrongArgument('the filter', 'a function, or fields such as { server: 2 }', filter);
    }
    const owner = events.size === 1 ? [...events.keys()].join() : 'an event';
    return this.#readFields(filter, [{ tag: 'name', rows: events }], owner);
  }

  #readFields(
    fields: Readonly<Record<string, unknown>>,
    codecs: readonly FieldParts[],
    owner: string,
  ): readonly Condition[] {
    const entries = groupDottedNames(fields);
    const known = codecs.flatMap((codec) => listFields(codec, entries));
    return [...entries].flatMap(([name, value]) => {
      const own = known.flatMap(([each, codec]) => (each === name ? [codec] : []));
      if (own.length === 0) {
        const names = [...new Set(known.map(([each]) => each))].join(', ');
        throw new ArgumentError(`${owner} has no field "${name}"; it has ${names}`);
      }
      const objects = own.map(withoutAbsence).filter(({ rows }) => rows !== undefined);
      if (!isPlainObject(value) || objects.length === 0) {
        const wanted = this.#readValue(name, value, own);
        const reason = explainImpossibleValue(
          name,
          wanted,
          own.map(withoutAbsence),
          this.#highestServer,
        );
        if (reason !== null)
          throw new ArgumentError(`no event can match ${name}: ${formatValue(wanted)} (${reason})`);
        return [[[name], wanted] as const];
      }
      const inner = this.#readFields(value, objects, name);
      return inner.map(([path, wanted]): Condition => [[name, ...path], wanted]);
    });
  }

  /** Returns the value in the form that events have. The objects in a list become their conditions. */
  #readValue(name: string, value: unknown, codecs: readonly FieldParts[]): unknown {
    if (codecs.some((codec) => canBeAbsent(codec, value))) return value;
    if (value === 'null' && codecs.some((codec) => canBeAbsent(codec, null))) return null;
    const present = codecs.map(withoutAbsence);
    const items = present.flatMap((codec) => codec.items ?? []);
    const list = typeof value === 'string' ? splitList(value) : value;
    if (items.length > 0 && Array.isArray(list)) {
      return list.map((item: unknown) =>
        isPlainObject(item) && items.some(({ rows }) => rows !== undefined)
          ? new ObjectPattern(this.#readFields(item, items, `an entry of ${name}`))
          : this.#readValue(`an entry of ${name}`, item, items),
      );
    }
    const attempts = present.map((codec) => this.#convert(value, codec));
    const converted = attempts.find(([, result]) => result !== undefined)?.[1];
    if (converted !== undefined) return converted;
    const values = new Set(present.flatMap((codec) => codec.values ?? []));
    const kinds = attempts.flatMap(([kind]) => kind ?? []);
    const accepted = values.size === 0 ? kinds : [`one of ${[...values].join(', ')}`, ...kinds];
    throw wrongArgument(name, [...new Set(accepted)].join(' or '), value);
  }

  /** What the codec accepts, and the converted value or undefined. Every value can be text, as in a URL. */
  #convert(value: unknown, codec: FieldParts): readonly [kind: string | null, result: unknown] {
    if (codec.values !== undefined) return [null, codec.values.find((each) => each === value)];
    if (codec.items !== undefined) return ['an array', undefined];
    if (codec.rows !== undefined) return ['an object', undefined];
    const integer = toInteger(value);
    const small = integer === undefined ? undefined : Number(integer);
    switch (codec) {
      case sidField: {
        const isObject = typeof value === 'object' && value !== null;
        return ['a server', isObject ? (this.#findServer(value) ?? undefined) : small];
      }
      case sessionField: {
        const id =
          typeof value === 'string' ? tryParseSessionId(value) : (integer ?? readSessionId(value));
        return [
          "a bigint or text such as '0x100000002'",
          id === null ? undefined : BigInt.asIntN(64, id),
        ];
      }
      case zxidField:
      case int64:
        return [
          "a bigint or text such as '0x100000002'",
          integer === undefined ? undefined : BigInt.asIntN(64, integer),
        ];
      case epochField:
      case whole:
        return ['a whole number', small];
      case number: {
        const parsed = typeof value === 'string' && value.trim() !== '' ? Number(value) : value;
        return ['a number', Number.isFinite(parsed) ? parsed : undefined];
      }
      case flag:
        return [
          'true or false',
          [true, false].find((each) => value === each || value === `${each}`),
        ];
      default:
        return ['a string', typeof value === 'string' ? value : undefined];
    }
  }
}

class ObjectPattern {
  readonly conditions: readonly Condition[];

  constructor(conditions: readonly Condition[]) {
    this.conditions = conditions;
  }
}

/** Turns `'cause.kind'` into a field of `cause`. */
function groupDottedNames(fields: Readonly<Record<string, unknown>>): ReadonlyMap<string, unknown> {
  const entries = new Map<string, unknown>();
  for (const [key, given] of Object.entries(fields)) {
    const [name = '', ...rest] = key.split('.');
    const value = rest.length === 0 ? given : { [rest.join('.')]: given };
    const earlier = entries.get(name);
    if (!entries.has(name)) entries.set(name, value);
    else if (isPlainObject(earlier) && isPlainObject(value))
      entries.set(name, { ...earlier, ...value });
    else throw new ArgumentError(`the filter has the field "${name}" twice`);
  }
  return entries;
}

/** The fields of every variant, or only of the one that the filter names. */
function listFields(
  { tag, rows = new Map() }: FieldParts,
  filter: ReadonlyMap<string, unknown>,
): Row {
  if (tag === undefined) return [...rows.values()].flat();
  const fields = rows.get(filter.get(tag)) ?? [...rows.values()].flat();
  return [[tag, { values: [...rows.keys()].map(String) }], ...fields];
}

const withoutAbsence = (codec: FieldParts): FieldParts =>
  codec.present === undefined ? codec : withoutAbsence(codec.present);

const canBeAbsent = ({ present, absent }: FieldParts, value: unknown): boolean =>
  present !== undefined && (value === absent || canBeAbsent(present, value));

/** A path can have commas, so only a comma before a slash ends one. */
const splitList = (text: string): readonly string[] =>
  text.startsWith('/') ? text.split(/,(?=\/)/) : (text.match(/[^,]+/g) ?? []);

/** Rejects numbers above 2^53, which have lost precision. An observer's empty vote has `Long.MIN_VALUE`, which is exact. */
function toInteger(value: unknown): bigint | undefined {
  if (typeof value === 'bigint') return value;
  if (typeof value === 'number')
    return Number.isSafeInteger(value) || value === -(2 ** 63) ? BigInt(value) : undefined;
  const isInteger = typeof value === 'string' && /^(-?\d{1,20}|0x[\da-f]{1,16})$/i.test(value);
  return isInteger ? BigInt(value) : undefined;
}

const valueAt = (event: unknown, path: readonly string[]): unknown =>
  path.reduce(
    (value, name) =>
      typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined,
    event,
  );

function isMatch(actual: unknown, wanted: unknown): boolean {
  if (wanted instanceof ObjectPattern) return meetsAll(actual, wanted.conditions);
  if (typeof actual === 'bigint') return BigInt.asIntN(64, actual) === wanted;
  if (!Array.isArray(wanted) || !Array.isArray(actual)) return actual === wanted;
  return actual.length === wanted.length && wanted.every((item, at) => isMatch(actual[at], item));
}

const meets = (event: unknown, [path, wanted]: Condition): boolean =>
  isMatch(valueAt(event, path), wanted);

export const meetsAll = (event: unknown, conditions: readonly Condition[]): boolean =>
  conditions.every((condition) => meets(event, condition));

/** `{ learner: 2, sync: 'SNAP' }`, on one line. */
export const formatConditions = (conditions: readonly Condition[]): string =>
  `{ ${conditions.map(([path, value]) => `${path.join('.')}: ${formatValue(value)}`).join(', ')} }`;

function formatValue(value: unknown): string {
  if (value instanceof ObjectPattern) return formatConditions(value.conditions);
  if (Array.isArray(value)) return `[${value.map(formatValue).join(', ')}]`;
  if (typeof value === 'bigint') return longToHex(value);
  if (!isPlainObject(value)) return inspect(value, { breakLength: Infinity, maxStringLength: 80 });
  return formatConditions(Object.entries(value).map(([name, inner]) => [[name], inner]));
}

/** The events that meet the most conditions, latest first. Without conditions, as for a predicate, all fields are shown. */
export function listNearestMisses(
  events: readonly object[],
  conditions: readonly Condition[],
): readonly string[] {
  const count = (event: object): number => conditions.filter((each) => meets(event, each)).length;
  const lines = new Set<string>();
  for (const event of events.toReversed().sort((one, other) => count(other) - count(one))) {
    const paths =
      conditions.length === 0
        ? Object.keys(event).flatMap((name) =>
            ['name', 'wallTimeMs'].includes(name) ? [] : [[name]],
          )
        : [['server'], ...conditions.map(([path]) => path).filter(([name]) => name !== 'server')];
    lines.add(formatConditions(paths.map((path) => [path, valueAt(event, path)])));
    if (lines.size === MAX_MISSES_COUNT) break;
  }
  return [...lines];
}
