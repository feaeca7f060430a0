/** Cleans up a link that was copied from a sentence, a chat or an email. Pure. */

/** Characters that are never trimmed. A trailing `&` is kept because it shows that the link was truncated. */
const LINK_CHARACTER = /[\w&-]/;
const PERCENT_ESCAPE = /^%[0-9a-f]{2}$/i;

/**
 * Removes trailing punctuation and white space, even if percent-encoded (`.`, `)`, `%20`). A valid invite link never
 * ends in these. Text that consists of nothing else is returned unchanged.
 */
export function trimPastedLink(text: string): string {
  let end = text.length;
  while (end > 0) {
    if (end >= 3 && PERCENT_ESCAPE.test(text.slice(end - 3, end))) end -= 3;
    else if (LINK_CHARACTER.test(text.charAt(end - 1))) return text.slice(0, end);
    else end--;
  }
  return text;
}
