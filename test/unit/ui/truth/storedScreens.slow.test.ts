/** Stored runs of the random user, about the headline and the cards. See "Screens against servers" in docs/internals/tests.md. */

import { test } from 'vitest';
import { replay } from './userRun.ts';

test('the vote with which a follower joined is not shown as a vote in a later election', () =>
  replay(
    {
      seed: 42,
      voterCount: 3,
      tabCount: 4,
      guests: [],
      linkDelayMs: 0,
      skewMs: -3000,
      isSlow: true,
    },
    [
      ['stall', 2, { afterMs: 130, durationMs: 1300 }],
      ['check'],
      ['startCatchUp', 4, 'SNAP'],
      ['wait', 9516],
      ['fault', 1, 'heal'],
      ['finishCatchUp'],
      ['check'],
      ['dropGuests', 15000],
      ['write', 3, 'w0'],
      ['check'],
      ['close', 3],
      ['open', 3, { getsPast: false }],
      ['write', 1, 'w1'],
      ['check'],
      ['startCatchUp', 4, 'DIFF'],
      ['finishCatchUp'],
      ['check'],
      ['fault', 2, 'disk 3 full'],
      ['write', 3, 'w2'],
      ['check'],
    ],
  ));

test('a tab that loses the old leader only after the election still announces the new epoch', () =>
  replay(
    {
      seed: 85,
      voterCount: 3,
      tabCount: 5,
      guests: [5],
      linkDelayMs: 0,
      skewMs: -3600000,
      isSlow: false,
    },
    [['stall', 2, { afterMs: 331, durationMs: 6000 }], ['check']],
  ));

test('a tab without the past announces an election', () =>
  replay(
    {
      seed: 18,
      voterCount: 3,
      tabCount: 4,
      guests: [],
      linkDelayMs: 120,
      skewMs: 300000,
      isSlow: true,
    },
    [
      ['stall', 4, { afterMs: 398, durationMs: 1300 }],
      ['check'],
      ['startCatchUp', 4, 'DIFF'],
      ['wait', 10198],
      ['fault', 4, 'heal'],
      ['finishCatchUp'],
      ['check'],
      ['fault', 2, 'demote 3'],
      ['write', 2, 'w0'],
      ['check'],
      ['unavailable', ['startCatchUp', 4, 'SNAP']],
      ['check'],
      ['fault', 4, 'disk 2 slow'],
      ['write', 2, 'w1'],
      ['close', 2],
      ['open', 2, { getsPast: false }],
      ['write', 3, 'w2'],
      ['check'],
      ['fault', 2, 'promote 3'],
      ['write', 2, 'w3'],
      ['write', 2, 'first'],
      ['check'],
      ['fault', 4, 'hold 2 3'],
      ['write', 2, 'w4'],
      ['check'],
      ['fault', 3, 'partition 3 | 1 4 2'],
      ['write', 2, 'w5'],
      ['check'],
      ['unavailable', ['fault', 1, 'thaw 4']],
      ['write', 2, 'w6'],
      ['check'],
      ['unavailable', ['fault', 4, 'demote 1']],
      ['write', 2, 'w7'],
      ['check'],
      ['stall', 4, { afterMs: 210, durationMs: 1300 }],
      ['check'],
      ['check'],
      ['reload', 2, { getsPast: false }],
      ['check'],
    ],
  ));

test('a tab that hears of a Heal after the election that it allowed still announces the new epoch', () =>
  replay(
    {
      seed: 27,
      voterCount: 3,
      tabCount: 3,
      guests: [3],
      linkDelayMs: 0,
      skewMs: -3600000,
      isSlow: false,
    },
    [
      ['stall', 3, { afterMs: 435, durationMs: 1300 }],
      ['check'],
      ['startCatchUp', 3, 'SNAP'],
      ['wait', 13346],
      ['fault', 3, 'heal'],
      ['finishCatchUp'],
      ['check'],
      ['fault', 1, 'freeze 2'],
      ['write', 3, 'w0'],
      ['check'],
      ['stall', 2, { afterMs: 399, durationMs: 2500 }],
      ['check'],
      ['fault', 3, 'disk 2 slow'],
      ['write', 3, 'w1'],
      ['dropGuests', 4000],
      ['write', 3, 'w2'],
      ['fault', 3, 'partition 1 | 2 3'],
      ['write', 3, 'w3'],
      ['write', 3, 'first'],
      ['check'],
      ['stall', 3, { afterMs: 219, durationMs: 6000 }],
      ['check'],
      ['followAdvice', 1],
      ['check'],
    ],
  ));

test('a tab whose past is loading does not say that a cut changed no role', () =>
  replay(
    {
      seed: 29,
      voterCount: 3,
      tabCount: 5,
      guests: [4, 5],
      linkDelayMs: 120,
      skewMs: 300000,
      isSlow: false,
    },
    [
      ['stall', 1, { afterMs: 149, durationMs: 1300 }],
      ['check'],
      ['startCatchUp', 1, 'TRUNC'],
      ['wait', 8595],
      ['fault', 3, 'heal'],
      ['finishCatchUp'],
      ['check'],
      ['close', 4],
      ['open', 4, { getsPast: true }],
      ['write', 3, 'w0'],
      ['close', 4],
      ['open', 4, { getsPast: true }],
      ['write', 3, 'w1'],
      ['check'],
    ],
  ));

test('a server that hears no majority is not said to be joining the leader', () =>
  replay(
    {
      seed: 993890814,
      voterCount: 3,
      tabCount: 3,
      guests: [],
      linkDelayMs: 0,
      skewMs: 40,
      isSlow: false,
    },
    [
      ['dropGuests', 1000],
      ['write', 2, 'w0'],
      ['check'],
      ['fault', 3, 'hold 3 > 1'],
      ['write', 2, 'w1'],
      ['check'],
      ['close', 3],
      ['write', 2, 'w2'],
      ['open', 3, { getsPast: false }],
      ['write', 2, 'w3'],
      ['check'],
    ],
  ));

test('no server is said to be joining the new leader while the old leader’s card still leads', () =>
  replay(
    {
      seed: 993890879,
      voterCount: 3,
      tabCount: 4,
      guests: [2],
      linkDelayMs: 0,
      skewMs: 0,
      isSlow: false,
    },
    [
      ['fault', 4, 'partition 2 | 1 3 4'],
      ['write', 2, 'w0'],
      ['unavailable', ['fault', 3, 'demote 2']],
      ['write', 3, 'w1'],
      ['check'],
    ],
  ));

test('a former voter shows nothing outdated about an observer to which it no longer has a link', () =>
  replay(
    {
      seed: 993890830,
      voterCount: 3,
      tabCount: 4,
      guests: [4],
      linkDelayMs: 120,
      skewMs: 40,
      isSlow: false,
    },
    [
      ['close', 4],
      ['write', 2, 'w0'],
      ['fault', 1, 'demote 3'],
      ['write', 2, 'w1'],
      ['check'],
      ['close', 2],
      ['open', 2, { getsPast: false }],
      ['write', 2, 'w2'],
      ['check'],
      ['open', 4, { getsPast: false }],
      ['write', 2, 'w3'],
      ['check'],
    ],
  ));

test('a reloaded server’s card has no countdown from its earlier run', () =>
  replay(
    {
      seed: 30,
      voterCount: 3,
      tabCount: 5,
      guests: [2, 4],
      linkDelayMs: 120,
      skewMs: 300000,
      isSlow: false,
    },
    [
      ['fault', 2, 'stop 4'],
      ['write', 2, 'w0'],
      ['check'],
      ['fault', 1, 'freeze 2'],
      ['write', 1, 'w1'],
      ['check'],
      ['fault', 4, 'freeze 1'],
      ['write', 3, 'w2'],
      ['check'],
      ['unavailable', ['fault', 3, 'stop 4']],
      ['write', 1, 'w3'],
      ['check'],
      ['followAdvice', 3],
      ['check'],
      ['close', 1],
      ['open', 1, { getsPast: false }],
      ['write', 3, 'w4'],
      ['check'],
    ],
  ));

test('an observer keeps the leader while it has no link yet to another observer that was promoted', () =>
  replay(
    { seed: 11, voterCount: 3, tabCount: 4, guests: [], linkDelayMs: 0, skewMs: 0, isSlow: false },
    [
      ['fault', 1, 'demote 2'],
      ['check'],
      ['open', 5, { isGuest: true }],
      ['fault', 1, 'demote 1'],
      ['check'],
      ['open', 6, { isGuest: true }],
      ['wait', 3000],
      ['fault', 1, 'promote 1'],
      ['check'],
    ],
  ));

test('the successor of a hand-over has won no election, even if its report overtakes its events while a voter is cut off', () =>
  replay(
    {
      seed: 871679192,
      voterCount: 5,
      tabCount: 6,
      guests: [2],
      linkDelayMs: 120,
      skewMs: 300000,
      isSlow: false,
    },
    [
      ['startCatchUp', 4, 'TRUNC'],
      ['finishCatchUp'],
      ['wait', 10000],
      ['fault', 6, 'partition 5 | 1 2 3 4 6'],
      ['wait', 30000],
      ['fault', 2, 'demote 4'],
      ['write', 2, 'w4'],
    ],
  ));

test('a former leader that returns during the election does not follow the winner before it has caught up', () =>
  replay(
    {
      seed: 871679109,
      voterCount: 3,
      tabCount: 5,
      guests: [2],
      linkDelayMs: 120,
      skewMs: 300000,
      isSlow: false,
    },
    [
      ['startCatchUp', 3, 'TRUNC'],
      ['wait', 2209],
      ['fault', 2, 'heal'],
      ['finishCatchUp'],
      ['wait', 10000],
      ['fault', 1, 'hold 3 5'],
      ['write', 3, 'w0'],
      ['wait', 15000],
      ['close', 3],
      ['open', 3, { getsPast: true }],
      ['write', 2, 'w1'],
    ],
  ));

test('in slow motion, a server that was joining when its leader stepped down has not changed its vote', () =>
  replay(
    {
      seed: 435876806,
      voterCount: 3,
      tabCount: 3,
      guests: [2],
      linkDelayMs: 120,
      skewMs: 40,
      isSlow: true,
    },
    [
      ['stall', 1, { afterMs: 211, durationMs: 4400 }],
      ['check'],
      ['close', 1],
      ['open', 1, { getsPast: false }],
      ['write', 2, 'w0'],
      ['close', 1],
      ['write', 2, 'w1'],
      ['open', 1, { getsPast: false }],
      ['write', 2, 'w2'],
      ['fault', 2, 'disk 3 full'],
      ['write', 2, 'w3'],
      ['write', 2, 'first'],
      ['check'],
    ],
  ));

test('a frozen tab trusts an observer’s events of a new epoch, although its report is still of the old one', () =>
  replay(
    {
      seed: 418273683,
      voterCount: 3,
      tabCount: 5,
      guests: [4],
      linkDelayMs: 0,
      skewMs: -3600000,
      isSlow: false,
    },
    [
      ['stall', 4, { afterMs: 23, durationMs: 4400 }],
      ['check'],
      ['startCatchUp', 3, 'TRUNC'],
      ['finishCatchUp'],
      ['check'],
      ['close', 1],
      ['open', 1, { getsPast: false }],
      ['write', 3, 'w0'],
      ['close', 1],
      ['write', 3, 'w1'],
      ['check'],
      ['stall', 3, { afterMs: 208, durationMs: 600 }],
      ['check'],
      ['fault', 2, 'freeze 2'],
      ['write', 3, 'w2'],
      ['open', 1, { getsPast: false }],
      ['write', 3, 'w3'],
      ['write', 3, 'first'],
      ['check'],
    ],
  ));

test('a tab that was briefly offline still announces the new leader', () =>
  replay(
    {
      seed: 435876891,
      voterCount: 3,
      tabCount: 4,
      guests: [2, 4],
      linkDelayMs: 0,
      skewMs: -3600000,
      isSlow: false,
    },
    [
      ['stall', 4, { afterMs: 105, durationMs: 6000 }],
      ['check'],
      ['dropGuests', 4000],
      ['write', 2, 'w0'],
    ],
  ));

test('a tab that loses contact with a voter just after an election shows the present state instead', () =>
  replay(
    {
      seed: 731902514,
      voterCount: 3,
      tabCount: 5,
      guests: [4],
      linkDelayMs: 120,
      skewMs: 300000,
      isSlow: true,
    },
    [
      ['stall', 5, { afterMs: 151, durationMs: 6000 }],
      ['check'],
      ['startCatchUp', 2, 'SNAP'],
      ['wait', 13466],
      ['fault', 5, 'heal'],
      ['finishCatchUp'],
      ['check'],
      ['fault', 3, 'wipe 1'],
      ['write', 3, 'w0'],
      ['check'],
      ['write', 3, 'w1'],
      ['check'],
      ['fault', 1, 'hold 3 4'],
      ['write', 3, 'w2'],
      ['check'],
      ['close', 3],
      ['write', 2, 'w3'],
      ['check'],
      ['unavailable', ['fault', 4, 'demote 1']],
      ['write', 5, 'w4'],
      ['check'],
      ['stall', 5, { afterMs: 455, durationMs: 4400 }],
      ['check'],
      ['followAdvice', 1],
      ['check'],
      ['fault', 3, 'crash 5'],
      ['write', 3, 'w5'],
      ['close', 2],
      ['open', 2, { getsPast: false }],
      ['write', 1, 'w6'],
      ['dropGuests', 4000],
      ['write', 5, 'w7'],
      ['check'],
    ],
  ));
