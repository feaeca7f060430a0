/** The answers about one server describe its current role, never an earlier one. */

import { expect, it } from 'vitest';
import { explainServerState } from '../../../src/events/narration/sentences/explainServerState.ts';
import type { Timeline } from '../../../src/events/model/timeline/timeline.ts';
import { playRun } from './labRun.ts';
import { wordExplanation } from '../../../src/events/narration/sentences/explanationText.ts';

const answers = (timeline: Timeline, atMs: number, sid: number): readonly string[] =>
  explainServerState(timeline.reasonsUntil(atMs), sid).map(
    ({ why }) => wordExplanation(why).sentence,
  );

it('says why a server leads, also at an earlier moment', () => {
  const run = playRun(['@500 crash 3']);
  expect(answers(run, 400, 3)).toEqual([
    'Server 3 became the leader of epoch 1, with a quorum in sync.',
    'Server 3 started serving clients.',
  ]);
  expect(answers(run, 2_000, 2)[0]).toContain('became the leader of epoch 2');
});

it.each(['crash', 'stop', 'powerOff', 'freeze'])(
  'says nothing about serving clients after “%s”',
  (verb) => {
    const after = answers(playRun([`@500 ${verb} 1`]), 5_000, 1);
    expect(after).toEqual([expect.stringMatching(/^You .* server 1\./)]);
  },
);

it('gives the earlier answers again when a briefly frozen server resumes', () => {
  const run = playRun(['@500 freeze 1', '@510 thaw 1']);
  expect(answers(run, 600, 1)).toContain('Server 1 started serving clients.');
  expect(answers(run, 600, 1)).toEqual(answers(run, 400, 1));
});

it('does not explain an old vote after the server has rejoined without voting', () => {
  const run = playRun(['@500 crash 1', '@600 start 1']);
  expect(answers(run, 400, 1).join()).toContain('switched its vote');
  expect(answers(run, 2_000, 1).join()).not.toContain('switched its vote');
});
