/** The front page's replays have three steps in plain words. */

import { expect, it } from 'vitest';
import { briefReplay } from '../../../../src/events/narration/replay/briefReplay.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import type { ReplaySubject } from '../../../../src/events/narration/replay/replay.ts';
import { playRun } from '../labRun.ts';

const run = playRun(['@400 client Alice 1', '@2000 crash 3', '@5000 start 3']);
const titlesOf = (subject: ReplaySubject) =>
  briefReplay(buildReplay(run, subject)).steps.map(({ title }) => title);

it('tells an election as the fault, the winner and the result', () => {
  expect(titlesOf({ kind: 'election', fromMs: 2_000 })).toEqual([
    'Server 3 crashes',
    'A majority elects server 2',
    'Writes continue',
  ]);
});

it('tells a return as the start, the sync and the result', () => {
  expect(titlesOf({ kind: 'join', sid: 3, fromMs: 5_000 })).toEqual([
    expect.stringMatching(/^Server 3 /),
    'Server 2 brings it up to date',
    'Server 3 has caught up',
  ]);
});
