/** The rules that the colour tokens follow, in both themes. */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';

const SHEET = readFileSync('src/ui/base/design/tokens.css', 'utf8');
const TOKENS = [...SHEET.matchAll(/--([\w-]+): light-dark\((#\w{6}), (#\w{6})\)/g)];
const MIN_TEXT_CONTRAST = 4.5;

const channels = (hex: string): number[] =>
  [1, 3, 5].map((at) => Number.parseInt(hex.slice(at, at + 2), 16));

/** Red is far above green and blue, and these two are about the same. */
function isRed(hex: string): boolean {
  const [red = 0, green = 0, blue = 0] = channels(hex);
  const span = red - Math.min(green, blue);
  return red > green && red > blue && span > 20 && Math.abs(green - blue) < span / 3;
}

/** As WCAG 2 defines it. */
function contrast(...pair: [string, string]): number {
  const [one = 0, other = 0] = pair.map((hex) => {
    const [red = 0, green = 0, blue = 0] = channels(hex)
      .map((value) => value / 255)
      .map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
  });
  return Math.max(one, other) / Math.min(one, other);
}

describe.each([
  ['light', 2],
  ['dark', 3],
])('the %s theme', (_, group) => {
  const colours = new Map(TOKENS.map((match) => [match[1] ?? '', match[group] ?? '']));
  const names = [...colours.keys()];

  test('uses red only for faults', () => {
    const red = names.filter((name) => isRed(colours.get(name) ?? ''));
    expect(red).toContain('danger');
    expect(red.filter((name) => !name.startsWith('danger'))).toEqual([]);
  });

  test('has enough contrast for text in every colour', () => {
    const tinted = names.filter((name) => colours.has(`${name}-soft`));
    const epochs = names.filter((name) => name.startsWith('epoch-'));
    const pairs = [
      ...tinted.map((name) => [name, `${name}-soft`]),
      ...['accent', 'danger', ...epochs].map((name) => ['on-accent', name]),
      ...['text', 'text-muted', ...tinted, ...epochs].flatMap((name) =>
        ['bg', 'surface', 'surface-muted'].map((background) => [name, background]),
      ),
    ];
    const weak = pairs.filter(
      ([text = '', background = '']) =>
        !(contrast(colours.get(text) ?? '', colours.get(background) ?? '') >= MIN_TEXT_CONTRAST),
    );
    expect(pairs.length).toBeGreaterThan(40);
    expect(weak).toEqual([]);
  });
});
