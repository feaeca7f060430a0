/** Recognizes the byte order mark with which a text file names its encoding. PowerShell writes UTF-16. */

/** Null if the file has no mark. */
export function findMarkedEncoding([first, second, third]: Uint8Array): string | null {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  return first === 0xef && second === 0xbb && third === 0xbf ? 'utf-8' : null;
}
