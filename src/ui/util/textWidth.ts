/** Estimates the width of a text. An exported SVG cannot measure it, since its reader may have other fonts. Pure. */

/** Widths as a part of the font size, for the wider ones of the common sans-serif fonts. */
const WIDTHS: readonly (readonly [RegExp, number])[] = [
  [/[ijl.,:;'|!]/, 0.25],
  [/[ frt()/-]/, 0.33],
  [/[mwMW]/, 0.88],
  [/[A-Z]/, 0.7],
  [/[0-9]/, 0.63],
];
const USUAL = 0.61;
const BOLD = 1.12;

const ASCII_WIDTHS = Array.from(
  { length: 128 },
  (_, code) => WIDTHS.find(([of]) => of.test(String.fromCharCode(code)))?.[1] ?? USUAL,
);

const widthOf = (character: string): number => ASCII_WIDTHS[character.charCodeAt(0)] ?? USUAL;

export function textWidth(text: string, size: number, bold = false): number {
  let width = 0;
  for (const character of text) width += widthOf(character);
  return width * size * (bold ? BOLD : 1);
}

/** Cuts a text to the given width, with an ellipsis at the end. */
export function cutToWidth(text: string, most: number, size: number, bold = false): string {
  if (textWidth(text, size, bold) <= most) return text;
  let width = textWidth('…', size, bold);
  let length = 0;
  for (const character of text) {
    width += textWidth(character, size, bold);
    if (width > most) break;
    length += character.length;
  }
  return `${text.slice(0, length)}…`;
}
