/** The manual lists every event with its fields. `UPDATE_DOCS=1 npm run suite -- unit eventList` rewrites the list. */

import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { EventList } from './eventList.ts';

const PAGE = 'docs/all-events.md';
const LIST = /(?<=<!-- generated from the types -->\n\n)[^]*?(?=\n\n<!-- to here -->)/;

test('the list of events is what their types say', () => {
  const list = new EventList().toMarkdown();
  if (process.env['UPDATE_DOCS'] === '1') {
    writeFileSync(
      PAGE,
      readFileSync(PAGE, 'utf8').replace(LIST, () => list),
    );
  }
  expect(LIST.exec(readFileSync(PAGE, 'utf8'))?.[0]).toBe(list);
});
