/** Stored cases that need the real page's state. See "Storing a failed run" in docs/internals/tests.md. */

import { beforeEach, test } from 'vitest';
import { StatePage } from './statePage.ts';
import { replay } from './userRun.ts';

beforeEach(() => localStorage.clear());

const THREE_TABS = {
  seed: 1,
  voterCount: 3 as const,
  tabCount: 3,
  guests: [],
  linkDelayMs: 0,
  skewMs: 0,
  isSlow: false,
  Page: StatePage,
};

test('advice that a quick user has already followed was true a moment ago', () =>
  replay(THREE_TABS, [
    ['fault', 1, 'crash 3'],
    ['wait', 500],
    ['write', 1, 'missed'],
    ['close', 2],
    ['fault', 1, 'start 3'],
  ]));
