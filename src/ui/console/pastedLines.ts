/** Splits pasted text into commands, since an input field would join its lines. */

/** A comment after a command. A `#` in quotes, or without a space after it as in `#fff`, is part of the command. */
const COMMENT = /^((?:"[^"]*"|'[^']*'|[^"'])*?)(?:^|\s)#(?:\s.*)?$/;

/** The commands without empty lines and comments. Null for a single line, which stays in the field for editing. */
export function pastedLines(text: string): readonly string[] | null {
  const lines = text.split(/\r\n|\r|\n/).filter((line) => line.trim() !== '');
  if (lines.length < 2) return null;
  return lines.map(withoutComment).filter((line) => line !== '');
}

function withoutComment(line: string): string {
  if (line.trimStart().startsWith('#')) return '';
  return (COMMENT.exec(line)?.[1] ?? line).trim();
}
