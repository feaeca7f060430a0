/** Patterns for the lines of a failed test's report. */

/** What a line adds if a busy machine has delayed its step, such as `(sent at 0.7 s)`. */
export const DELAY = '(?: \\((?:sent|answered|arrived) at .*\\))?';

/** The pattern of one step's line, from the line break before it. */
export const stepLine = (text: string): string => `\\n +[\\d.]+ s  ${text}${DELAY}`;
