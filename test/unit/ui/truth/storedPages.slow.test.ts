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

test('the guide says that a server without power is not running', () =>
  replay(
    {
      seed: 731902557,
      voterCount: 3,
      tabCount: 5,
      guests: [2],
      linkDelayMs: 0,
      skewMs: -3000,
      isSlow: false,
      Page: StatePage,
    },
    [
      ['stall', 3, { afterMs: 36, durationMs: 6000 }],
      ['check'],
      ['startCatchUp', 2, 'DIFF'],
      ['finishCatchUp'],
      ['check'],
      ['fault', 1, 'powerOff 1'],
      ['write', 2, 'w0'],
      ['check'],
    ],
  ));
