/** The `Sentence` type, and helpers that format the servers, votes and numbers in a sentence. Pure. */

import { escapeLines } from '../../../core/base/userText.ts';
import type { Sid } from '../../../core/wire/ids.ts';
import { VIEWER_ID } from '../../recording/index.ts';

/** A text in two parts, for a list that emphasizes the first part. */
export interface Heading {
  /** Without a final period. */
  readonly text: string;
  readonly detail: string;
}

export interface Sentence {
  /** Names its subject and is in the past tense, so it stays true wherever and whenever it is shown. */
  readonly text: string;
  /** Absent if the text has only one part. */
  readonly heading?: Heading;

  /** The ZooKeeper class that implements this behaviour, for further reading. */
  readonly source: string;
}

export type Wording = string | Required<Pick<Sentence, 'text' | 'heading'>>;

/** Removes a doubled final period, which occurs when an appended reason already ends with one. */
const withOnePeriod = (text: string): string => (text.endsWith('..') ? text.slice(0, -1) : text);

/** Builds a sentence. The text is escaped, because it may contain users' paths and names. */
export function makeSentence(wording: Wording, source: string): Sentence {
  if (typeof wording === 'string') return { text: escapeLines(withOnePeriod(wording)), source };
  const { text, detail } = wording.heading;
  const heading = { text: escapeLines(text), detail: escapeLines(detail) };
  return { text: escapeLines(wording.text), heading, source };
}

/** `You froze server 1. Its connections stayed open.` */
export const withDetail = (text: string, detail: string): Wording => ({
  text: `${text}. ${detail}`,
  heading: { text, detail },
});

/** `Server 1 stopped: the disk is full.` A reason that starts with a name, such as `syncLimit`, keeps its case. */
export function withReason(text: string, reason: string): Wording {
  const detail = reason.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase());
  return {
    text: withOnePeriod(`${text}: ${reason}`),
    heading: { text, detail: withOnePeriod(detail) },
  };
}

/** The server that reported an event, for the start of a sentence. Sid 0 is a tab without a seat. */
export const reporterName = (sid: number | Sid): string =>
  Number(sid) === 0 || Number(sid) === VIEWER_ID ? 'This tab' : `Server ${sid}`;

const CONJUNCTION = new Intl.ListFormat('en-GB');

/** `1, 2 and 3` */
export const idList = (sids: readonly (number | Sid)[]): string =>
  CONJUNCTION.format(
    sids
      .map(Number)
      .sort((a, b) => a - b)
      .map(String),
  );

/** `server 1`, or `servers 1, 2 and 3`. */
export const serverList = (sids: readonly (number | Sid)[]): string =>
  sids.length === 1 ? `server ${idList(sids)}` : `servers ${idList(sids)}`;

/** Like {@link serverList}, but capitalized for the start of a sentence. */
export const serverListTitle = (sids: readonly (number | Sid)[]): string =>
  sids.length === 1 ? `Server ${idList(sids)}` : `Servers ${idList(sids)}`;

export const counted = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`;

/** Leaves out the sentences that do not apply. */
export const joinSentences = (...sentences: readonly (string | null | undefined)[]): string =>
  sentences.filter(Boolean).join(' ');

const OFFSET_UNITS = [
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const;

/** How far a clock is off, without rounding: `1 hour`, `90 minutes`, `5000 ms`. */
export function clockOffsetText(offsetMs: number): string {
  const sizeMs = Math.abs(offsetMs);
  const unit = OFFSET_UNITS.find(([, unitMs]) => sizeMs > 0 && sizeMs % unitMs === 0);
  return unit === undefined ? `${sizeMs} ms` : counted(sizeMs / unit[1], unit[0]);
}

/** The suffix for a duration that was measured in slow motion, or an empty string. */
export const slowedSuffix = (wasSlowed: boolean): string => (wasSlowed ? ' in slow motion' : '');

/** Such as `0x100002f3a8d0000 "billing"`. */
export const withClientName = (id: string, name: string | undefined): string =>
  name === undefined ? id : `${id} "${name}"`;
