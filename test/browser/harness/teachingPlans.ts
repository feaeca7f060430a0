/** Reads the plans in the teaching guide. */

import { readFileSync } from 'node:fs';

export interface Row {
  readonly minute: number;
  readonly text: string;
}

export function planBelow(heading: string): readonly Row[] {
  const manual = readFileSync('docs/teaching.md', 'utf8');
  const section = manual.split(`\n## ${heading}`)[1]?.split('\n## ')[0] ?? '';
  return [...section.matchAll(/^\| (\d+) +\| (.+?) +\|$/gm)].map(([, minute, text = '']) => ({
    minute: Number(minute),
    text,
  }));
}
