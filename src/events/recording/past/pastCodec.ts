/**
 * Encodes a _past_ (the earlier events that a new tab inherits) as parts that each fit into one
 * message, and decodes them. Pure.
 *
 * Each part is deflated JSON. The first is the header, and the others are lists of events. A part
 * is small enough to process without blocking the page, and a list of events can be dropped without
 * affecting the other parts.
 */

import { deflateSync, inflateSync, strFromU8, strToU8 } from 'fflate';

import {
  flag,
  InvalidJsonError,
  listOf,
  nonNegative,
  nullable,
  number,
  readOrNull,
  shape,
  whole,
} from '../../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../../core/base/json.ts';
import { recordFromJson, recordToJson } from '../codecs/eventCodec.ts';
import {
  MAX_EVENT_COUNT,
  MAX_PART_COUNT,
  MAX_PAST_BYTES,
  type Past,
  type PastEvent,
  type PastHeader,
  type Sliced,
} from './past.ts';

/** Maximum size of a part before compression. Even an incompressible part then fits into a 64 KiB message as Base64. */
const MAX_PART_BYTES = 45_000;

const headerField = shape<PastHeader>({
  voters: listOf(whole),
  thinnedUntilMs: nullable(number),
  joinMs: nullable(number),
  lacksOlderTxns: flag,
});
const eventField = shape<PastEvent>({
  witness: whole,
  offsetMs: number,
  sleptMs: number,
  missedCount: nonNegative,
  arrival: nonNegative,
  record: { write: recordToJson, read: recordFromJson },
});
const eventsField = listOf(eventField, MAX_EVENT_COUNT);

interface Part {
  readonly bytes: Uint8Array;
  readonly entryCount: number;
}

const countEntries = (parts: readonly Part[]): number =>
  parts.reduce((sum, { entryCount }) => sum + entryCount, 0);

const fitsMessages = (parts: readonly Part[]): boolean =>
  parts.length <= MAX_PART_COUNT &&
  countEntries(parts) <= MAX_EVENT_COUNT &&
  parts.reduce((sum, { bytes }) => sum + bytes.length, 0) <= MAX_PAST_BYTES;

/**
 * A callback that describes the state at the start of a past, after its oldest `droppedCount` items
 * have been left out. It returns the header, and the items that establish that state.
 */
export type Opening<Item> = (droppedCount: number) => {
  readonly header: PastHeader;
  readonly items: readonly Item[];
};

/**
 * Encodes `items` as parts, dropping the oldest items until the rest `fits`. An item is converted
 * only when its part is written.
 */
export function* writePast<Item>(
  items: readonly Item[],
  toEvent: (item: Item) => PastEvent,
  findOpening: Opening<Item>,
  fits = fitsMessages,
): Sliced<readonly Uint8Array[]> {
  const encode = (item: Item): string | null => encodeEvent(toEvent(item));
  const newestFirst = yield* writeParts(items.toReversed(), encode, fits);
  for (; ; newestFirst.pop()) {
    const opening = findOpening(items.length - countEntries(newestFirst));
    const parts = [
      { bytes: compress(JSON.stringify(headerField.write(opening.header))), entryCount: 0 },
      ...(yield* writeParts(opening.items, encode, fits)),
      ...newestFirst,
    ];
    if (fits(parts) || newestFirst.length === 0) return parts.map(({ bytes }) => bytes);
  }
}

/** Stops after the first part that exceeds a limit. */
function* writeParts<Item>(
  entries: readonly Item[],
  encode: (entry: Item) => string | null,
  fits: typeof fitsMessages,
): Sliced<Part[]> {
  const parts: Part[] = [];
  while (countEntries(parts) < entries.length && fits(parts)) {
    const texts: string[] = [];
    let [entryCount, sizeBytes] = [0, 1];
    for (const entry of entries.slice(countEntries(parts))) {
      const text = encode(entry);
      const addedBytes = text === null ? 0 : strToU8(text).length + 1;
      if (text !== null && addedBytes < MAX_PART_BYTES) {
        sizeBytes += addedBytes;
        if (sizeBytes > MAX_PART_BYTES) break;
        texts.push(text);
      }
      entryCount++;
    }
    parts.push({ bytes: compress(`[${texts.join()}]`), entryCount });
    yield;
  }
  return parts;
}

/** Returns null for an event that is too large to send. The other tabs did not receive such an event live either. */
function encodeEvent(event: PastEvent): string | null {
  try {
    return JSON.stringify(eventField.write(event));
  } catch (error) {
    if (error instanceof InvalidJsonError) return null;
    throw error;
  }
}

/** Decodes a past. Returns null if any part is invalid, or if there are more than `maxCount` events. */
export function* readPast(
  [first, ...others]: readonly Uint8Array[],
  maxCount = MAX_EVENT_COUNT,
): Sliced<Past | null> {
  const header = first === undefined ? null : readOrNull(headerField, decompress(first));
  if (header === null) return null;
  const events: PastEvent[] = [];
  for (const part of others) {
    const read = readOrNull(eventsField, decompress(part));
    if (read === null || events.push(...read) > maxCount) return null;
    yield;
  }
  return { ...header, events: events.sort((one, other) => one.arrival - other.arrival) };
}

const compress = (json: string): Uint8Array => deflateSync(strToU8(json), { level: 3 });

/**
 * Returns undefined for invalid data. A part larger than `MAX_PART_BYTES` is truncated, and then fails to parse as
 * JSON.
 */
function decompress(part: Uint8Array): unknown {
  try {
    return tryParseJson(strFromU8(inflateSync(part, { out: new Uint8Array(MAX_PART_BYTES) })));
  } catch (error) {
    // These two kinds of error mean invalid data. fflate's own errors have a `code`, and an
    // uncompressed block that overflows `out` causes a RangeError.
    if (error instanceof RangeError || (error instanceof Error && 'code' in error))
      return undefined;
    throw error;
  }
}
