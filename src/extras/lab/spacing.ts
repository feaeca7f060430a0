/** Normalises the white space in a line of a run or lesson, which editors and spreadsheets often change. Pure. */

const QUOTED_OR_SPACE = /("(?:[^"\\]|\\.)*"?)|\s+/g;

/** Trims the line and leaves one space between its words. Text in double quotes stays as it is. */
export const normalizeSpacing = (line: string): string =>
  line.trim().replace(QUOTED_OR_SPACE, (_match, quoted: string | undefined) => quoted ?? ' ');
