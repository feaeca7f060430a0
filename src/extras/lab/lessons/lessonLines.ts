/** Splits a lesson's text into lines, and parses its header. */

import { abridge } from '../../../core/base/userText.ts';
import { normalizeSpacing } from '../spacing.ts';

/** Format 2 added the `+` marker and dropped the minutes from the header. Format 3 added `+ chain`. */
const FORMAT = 3;
const FIRST_LINE = 'tabkeeper lesson';
const MAX_LENGTH = 256 * 1024;

/** An error in a lesson's text. The message is for its author and names the line. */
export class LessonTextError extends Error {
  override readonly name = 'LessonTextError';

  constructor(line: number, message: string) {
    super(abridge(`Line ${line}: ${message}`));
  }
}

export interface Line {
  readonly number: number;
  readonly isIndented: boolean;
  /** The marker at the start of the line. Empty for plain text. */
  readonly marker: string;
  readonly text: string;
}

export interface LessonSource {
  readonly title: string;
  readonly description: string;
  /** The lines after the header, without comments. */
  readonly body: readonly Line[];
  /** The number of the header's last line. */
  readonly headerEnd: number;
}

/** A marker must be followed by a space, so that a sentence can start with `-5` or `**all**`. */
const LINE = /^(?:([#>!?@\-*=+])(?: |$))?(.*)$/;
/**
 * In format 1, a description starts with the lesson's duration. The page computes the duration itself, so this prefix
 * is removed.
 */
const STATED_MINUTES = /^\d+ minutes?\.\s*/;

/** @throws LessonTextError */
export function readLessonSource(text: string): LessonSource {
  const lines = splitLines(text);
  const [first, title, description] = lines.filter((line) => line.text !== '');
  const firstNumber = first?.number ?? 1;
  const format = parseFormat(first?.text ?? '', firstNumber);
  if (title?.marker !== '#') {
    throw new LessonTextError(
      title?.number ?? firstNumber + 1,
      'expected a title, as in "# The leader crashes".',
    );
  }
  if (description?.marker !== '#') {
    throw new LessonTextError(
      description?.number ?? title.number + 1,
      'expected a description, as in "# Who leads next, and why."',
    );
  }
  const body = lines.slice(lines.indexOf(description) + 1);
  return {
    title: title.text,
    description: description.text.replace(STATED_MINUTES, ''),
    body: format === 1 ? body.map(treatPlusAsText) : body,
    headerEnd: description.number,
  };
}

const treatPlusAsText = (line: Line): Line =>
  line.marker === '+' ? { ...line, marker: '', text: `+ ${line.text}` } : line;

function parseFormat(line: string, number: number): number {
  const format = line.startsWith(`${FIRST_LINE} `) ? Number(line.slice(FIRST_LINE.length)) : NaN;
  if (Number.isInteger(format) && format >= 1 && format <= FORMAT) return format;
  throw new LessonTextError(
    number,
    format > FORMAT
      ? `this lesson was written for a newer Tabkeeper (format ${format}, this one reads up to ${FORMAT}).`
      : `this is not a lesson: it should begin with "${FIRST_LINE} ${FORMAT}".`,
  );
}

function splitLines(text: string): readonly Line[] {
  if (text.length > MAX_LENGTH) {
    throw new LessonTextError(
      1,
      `the lesson has ${text.length} characters; the limit is ${MAX_LENGTH}.`,
    );
  }
  const lines = text.replace(/^\uFEFF/, '').split(/\r\n|\n|\r/);
  // A lesson copied from a document may be indented as a whole.
  const margin = lines
    .filter((line) => !/^\s*(\/\/|$)/.test(line))
    .reduce((least, line) => Math.min(least, measureIndent(line)), Infinity);
  return lines
    .map((line, index) => parseLine(line, index + 1, margin))
    .filter((line) => !line.text.startsWith('//'));
}

/** Returns -1 for a blank line. */
const measureIndent = (line: string): number => line.search(/\S/);

function parseLine(line: string, number: number, margin: number): Line {
  const [, marker = '', text = ''] = LINE.exec(normalizeSpacing(line)) ?? [];
  return { number, isIndented: measureIndent(line) > margin, marker, text };
}
