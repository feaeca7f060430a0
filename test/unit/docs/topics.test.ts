/** docs/api.md lists the values of the headline's `data-topic`. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Topic } from '../../../src/events/narration/headline/caption.ts';

/** The type check fails if `Topic` gains or loses a value. */
const TOPICS: Readonly<Record<Topic, true>> = {
  blocked: true,
  electing: true,
  joining: true,
  leading: true,
  missing: true,
  news: true,
  noQuorum: true,
  offline: true,
  page: true,
  reconnecting: true,
  starting: true,
  stopped: true,
  unknown: true,
};

test('the API page lists every topic of the headline, and no others', () => {
  const [, list = ''] =
    /### Headline topics\n.*?\n(- .*?)\n\n/s.exec(readFileSync('docs/api.md', 'utf8')) ?? [];
  const listed = Array.from(list.matchAll(/`(\w+)`/g), ([, topic = '']) => topic);
  expect(listed.sort()).toEqual(Object.keys(TOPICS).sort());
});
