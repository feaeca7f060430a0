/** Makes text from users, clients and files safe to print. */

/** What a terminal would interpret, and what breaks a line or changes the direction of the text after it. */
const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;
const MAX_EXCERPT_LENGTH = 80;

/** Writes each UTF-16 unit like `\u202e`. */
export const unicodeEscape = (text: string): string =>
  text.replaceAll(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Escapes control characters and direction overrides. The result is one line. */
export const escapeControls = (text: string): string => text.replaceAll(CONTROLS, unicodeEscape);

/** The start of an input, for an error message. */
export const excerpt = (text: string): string =>
  escapeControls(
    text.length > MAX_EXCERPT_LENGTH
      ? `${text.slice(0, MAX_EXCERPT_LENGTH).replace(/\p{Cs}$/u, '')}…`
      : text,
  );
