/** Encodes events as JSON for other tabs, and splits them into messages that fit the size limit. */

import { recordToJson } from '../../events/recording/index.ts';
import { InvalidJsonError } from '../../core/wire/fieldCodec.ts';
import type { ProbeRecord } from '../../core/ports/probe.ts';
import { MAX_EVENTS_LENGTH } from '../transport/peerLink.ts';

/** A message is sent once it reaches this length: half of the receiver's limit, so that one more record always fits. */
const FULL_MESSAGE_LENGTH = MAX_EVENTS_LENGTH / 2;

export interface EncodedEvent {
  readonly record: ProbeRecord;
  readonly text: string;
}

/** A record is sent to every other tab, and encoded once. */
const encodedTexts = new WeakMap<ProbeRecord, string>();

/** Skips records that are too large to send. */
export const encodeEvents = (records: readonly ProbeRecord[]): readonly EncodedEvent[] =>
  records.flatMap((record) => {
    try {
      const text = encodedTexts.get(record) ?? JSON.stringify(recordToJson(record));
      encodedTexts.set(record, text);
      return text.length < FULL_MESSAGE_LENGTH ? { record, text } : [];
    } catch (error) {
      if (error instanceof InvalidJsonError) return [];
      throw error;
    }
  });

export const eventsAfter = (
  events: readonly EncodedEvent[],
  sequence: number,
): readonly EncodedEvent[] => events.filter(({ record }) => record.sequence > sequence);

/** Yields each message's texts and the sequence number of its last event. */
export function* splitIntoMessages(
  events: readonly EncodedEvent[],
): Generator<{ readonly texts: readonly string[]; readonly last: number }> {
  let texts: string[] = [];
  let length = 0;
  for (const event of events) {
    texts.push(event.text);
    length += event.text.length;
    if (length < FULL_MESSAGE_LENGTH && event !== events.at(-1)) continue;
    yield { texts, last: event.record.sequence };
    texts = [];
    length = 0;
  }
}
