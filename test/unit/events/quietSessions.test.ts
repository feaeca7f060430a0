/** Which session transactions mattered, in runs of the lab. Server 3 is the first leader. */

import { expect, it } from 'vitest';
import { epoch, makeZxid } from '../../../src/core/wire/ids.ts';
import { QuietSessions } from '../../../src/events/model/writes/quietSessions.ts';
import { playRun } from './labRun.ts';

const ALICE = '@400 client Alice 1';
const ALICE_AND_WRITE = [ALICE, '@500 create Alice /a 0'];

it.each([
  ['only opens a session', [ALICE], [1, 1], true],
  ['ends a session without znodes', [ALICE, '@500 expire Alice'], [1, 2], true],
  ['is lost with one disk', [ALICE, '@500 crash 2', '@600 wipe 2'], [1, 1], true],
  ['is the last of two tied logs', [ALICE, '@500 crash 3'], [1, 1], true],
  ['is a write', ALICE_AND_WRITE, [1, 2], false],
  [
    'deletes an ephemeral znode',
    [ALICE, '@500 create Alice /a 0 ephemeral', '@600 expire Alice'],
    [1, 3],
    false,
  ],
  ['decides an election', ['@300 crash 2', ALICE, '@500 crash 3', '@600 start 2'], [1, 1], false],
  [
    'is rolled back',
    [
      ...ALICE_AND_WRITE,
      '@600 partition 3 | 1 2',
      '@610 client Bob 3',
      '@700 crash 3',
      '@710 leave Bob',
      '@720 heal',
      '@3000 start 3',
    ],
    [1, 3],
    false,
  ],
  [
    'turns a TRUNC into a SNAP',
    [
      '@400 client Alice 3',
      '@600 partition 3 | 1 2',
      '@610 create Alice /a 0',
      '@700 crash 3',
      '@710 leave Alice',
      '@720 heal',
      '@2000 client Bob 1',
      '@3000 start 3',
    ],
    [2, 1],
    false,
  ],
  [
    'is sent in a DIFF',
    [ALICE, '@700 crash 3', '@2000 client Bob 1', '@3000 start 3'],
    [2, 1],
    true,
  ],
] as const)('a transaction that %s', (what, lines, [ofEpoch, counter], isQuiet) => {
  const timeline = playRun(lines, { untilMs: 3_800 });
  const zxid = makeZxid(epoch(ofEpoch), BigInt(counter));
  const logs = [...timeline.logsAt(Infinity).logs.values()];
  expect(timeline.labels.isSession(zxid)).toBe(what !== 'is a write');
  expect(
    new QuietSessions(timeline.writesAt(Infinity), logs, timeline.pictureAt(Infinity).facts).has(
      zxid,
    ),
  ).toBe(isQuiet);
});
