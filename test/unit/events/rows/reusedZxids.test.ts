/** An ensemble that has lost all its disks gives a second write the zxid of the first. */

import { expect, test } from 'vitest';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import { groupEvents } from '../../../../src/events/narration/rows/groupEvents.ts';
import { playRun } from '../labRun.ts';

test('each of the two writes has its own row, fate and replay', () => {
  const timeline = playRun(
    [
      '@0 client Alice 1',
      '@1000 create Alice /first 0',
      '@1500 leave Alice',
      '@2000 wipe 1 2 3',
      '@3000 start 1 2 3',
      '@5000 client Bob 1',
      '@6000 create Bob /second 0',
    ],
    { seed: 1, untilMs: 8_000 },
  );
  const rows = groupEvents(timeline, Infinity, { nameWrite: null, clientNames: new Map() }).filter(
    ({ kind }) => kind === 'write',
  );
  expect(
    rows.map(({ text, detail, replay }) => {
      const { title, summary } = buildReplay(timeline, replay ?? expect.fail());
      return [text, detail, title, summary];
    }),
  ).toEqual(
    ['/first', '/second'].map((path) => [
      `create ${path}`,
      expect.stringMatching(/^Committed as 0x100000002 once/),
      `The path of “create ${path}”`,
      expect.stringMatching(/^A write that was committed in/),
    ]),
  );
  expect(new Set(rows.map(({ id }) => id)).size).toBe(2);
});
