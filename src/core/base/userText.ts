/** Makes text from users, clients and files safe to print. */

/** What a terminal would interpret, and what breaks a line or changes the direction of the text after it. */
const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;
const MAX_EXCERPT_LENGTH = 80;
/** No error message is this long unless it quotes a long input. */
const LONG_MESSAGE_LENGTH = 1_000;
/** What is kept of each end of such a message. */
const KEPT_LENGTH = 200;

/** Writes each UTF-16 unit like `\u202e`. */
export const unicodeEscape = (text: string): string =>
  text.replaceAll(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Escapes control characters and direction overrides. The result is one line. */
export const escapeControls = (text: string): string => text.replaceAll(CONTROLS, unicodeEscape);

/** The same for text with several lines, which keeps its line breaks and tabs. */
export const escapeLines = (text: string): string =>
  text.replaceAll(/[^\t\n\r]+|\r(?!\n|$)/g, escapeControls);

/** The start of an input, for an error message. */
export const excerpt = (text: string): string =>
  escapeControls(
    text.length > MAX_EXCERPT_LENGTH
      ? `${text.slice(0, MAX_EXCERPT_LENGTH).replace(/\p{Cs}$/u, '')}…`
      : text,
  );

/** Makes an error message that may quote any input short and printable. Its ends say what is wrong and what to do. */
export function abridge(message: string): string {
  const short =
    message.length > LONG_MESSAGE_LENGTH
      ? `${message.slice(0, KEPT_LENGTH)} … ${message.slice(-KEPT_LENGTH)}`
      : message;
  return escapeControls(short.replaceAll(/\p{Cs}/gu, ''));
}
