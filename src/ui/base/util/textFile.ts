/** Builds a file from a long text. The text is moved into blobs piece by piece, so it is never copied as a whole. */

const PIECE_CHARACTERS = 256 * 1024;

export class TextFile {
  readonly #pieces: Blob[] = [];
  #text = '';

  add(text: string): void {
    this.#text += text;
    if (this.#text.length >= PIECE_CHARACTERS) this.#pack();
  }

  /** The whole text. */
  blob(type: string): Blob {
    this.#pack();
    return new Blob(this.#pieces, { type });
  }

  #pack(): void {
    this.#pieces.push(new Blob([this.#text]));
    this.#text = '';
  }
}
