/** Estimates the width of a text without measuring it, erring on the wide side. Pure. */

/** Widths as a fraction of the font size, for the wider ones of the common sans-serif fonts. */
const WIDTHS: readonly (readonly [RegExp, number])[] = [
  [/[ijl.,:;'|!]/, 0.25],
  [/[ frt()/-]/, 0.33],
  [/[mwMW]/, 0.88],
  [/[A-Z]/, 0.7],
  [/[0-9]/, 0.63],
];
/** Beyond ASCII. Chinese, Japanese and Korean characters are square, and those of some Indic scripts are as wide. */
const SCRIPT_WIDTHS: readonly (readonly [RegExp, number])[] = [
  [/\p{Emoji_Presentation}/u, 1.35],
  [/[\p{Script=Cyrillic}\p{Script=Greek}]/u, 0.72],
  [/[\u3000-\u30ff\uff00-\uff60]|(?!\p{Script=Latin})\p{L}/u, 1.05],
];
const DEFAULT_WIDTH = 0.61;
const BOLD_FACTOR = 1.12;

const ASCII_WIDTHS = Array.from(
  { length: 128 },
  (_, code) => WIDTHS.find(([of]) => of.test(String.fromCharCode(code)))?.[1] ?? DEFAULT_WIDTH,
);

const widthOf = (character: string): number =>
  ASCII_WIDTHS[character.charCodeAt(0)] ??
  SCRIPT_WIDTHS.find(([of]) => of.test(character))?.[1] ??
  DEFAULT_WIDTH;

export function textWidth(text: string, size: number, bold = false): number {
  let width = 0;
  for (const character of text) width += widthOf(character);
  return width * size * (bold ? BOLD_FACTOR : 1);
}
