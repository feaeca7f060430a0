/** Chooses the decoder for a user's file. */

/** UTF-16 if the file starts with its byte order mark, as PowerShell writes it, and otherwise UTF-8. */
export function decoderFor([first, second]: Uint8Array, { fatal = false } = {}): TextDecoder {
  if (first === 0xff && second === 0xfe) return new TextDecoder('utf-16le', { fatal });
  if (first === 0xfe && second === 0xff) return new TextDecoder('utf-16be', { fatal });
  return new TextDecoder('utf-8', { fatal });
}
