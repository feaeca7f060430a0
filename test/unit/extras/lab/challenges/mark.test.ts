import { expect, test } from 'vitest';
import { buildChallengeRun } from '../../../../../src/extras/lab/challenges/challenge.ts';
import { findChallengeById, gradeAnswer } from '../../../../../src/extras/lab/challenges/mark.ts';
import {
  formatGradeCsv,
  formatGradeTable,
} from '../../../../../src/extras/lab/challenges/markTable.ts';
import { formatRun } from '../../../../../src/inspect/runs/formatRun.ts';
import { compressForLink } from '../../../../../src/extras/lab/packedText.ts';
import { SOLUTIONS } from './solutions.ts';

function answer(id: string): string {
  const challenge = findChallengeById(id);
  if (challenge === null) throw new Error(`there is no challenge ${id}`);
  return formatRun(buildChallengeRun(challenge)) + (SOLUTIONS[id]?.best ?? '');
}

const linkOf = async (text: string, id = 'one-cut'): Promise<string> =>
  `https://lab.example/lab.html#challenge=${id}&run=${await compressForLink(text)}`;

const marked = async (link: string, asked?: string) =>
  gradeAnswer({ name: 'Anna', link }, asked === undefined ? null : findChallengeById(asked));

test('a solution counts, even if its link lacks the name of the challenge', async () => {
  const link = await linkOf(answer('one-cut'));
  const solved = { challenge: { id: 'one-cut' }, isSolved: true, faultCount: 1, reason: '' };
  expect(await marked(link)).toMatchObject(solved);
  expect(await marked(link.replace('challenge=one-cut&', ''))).toMatchObject(solved);
  expect(await marked(`${link}.`, 'one-cut')).toMatchObject(solved);
});

test('a rejected link gets a specific reason', async () => {
  const good = answer('one-cut');
  const link = await linkOf(good);
  const reasons = await Promise.all([
    marked(link.slice(0, -20)),
    marked(link, 'observers'),
    linkOf(answer('observers')).then((other) => marked(other, 'one-cut')),
    linkOf(good.replace('seed=7', 'seed=8')).then((other) => marked(other)),
    linkOf(good.replace('seed=7', 'seed=7 without=majority')).then((other) => marked(other)),
    linkOf('hello').then((other) => marked(other)),
    linkOf(`${good}\n@700 explode 1`).then((other) => marked(other)),
    linkOf('tabkeeper run 1\nensemble 3 seed=5', '').then((other) => marked(other)),
  ]);
  expect(reasons.map(({ reason }) => reason)).toEqual([
    expect.stringContaining('This link is incomplete or damaged'),
    'This is an answer to another challenge, not to “Three left, but no quorum”.',
    'This is an answer to another challenge, not to “One cut”.',
    'This run uses seed 8, but the challenge uses seed 7.',
    expect.stringContaining('disables a ZooKeeper rule (majority)'),
    expect.stringContaining('This is not a lab run'),
    expect.stringContaining('unknown command "explode"'),
    'This run is not an answer to a challenge.',
  ]);
  expect(reasons.some(({ isSolved }) => isSolved)).toBe(false);
});

test('the result says when a solution was recorded by another version', async () => {
  const text = answer('one-cut').replace('1 2 | 3 4', '1 | 2 3 4\n@700 #400 here 00000000');
  expect((await marked(await linkOf(text))).reason).toMatch(/^Server 4 leads.* another version/);
});

test('results print as a table, and as CSV that a spreadsheet never runs as formulas', async () => {
  const all = [
    await marked(await linkOf(answer('one-cut'))),
    await gradeAnswer({ name: '=1+1', link: null }, null),
  ];
  expect(formatGradeTable(all).split('\n')).toEqual([
    'Name  Challenge  Faults  Best known  Result',
    'Anna  One cut    1       1           solved',
    '=1+1                                 There is no link to a run in this row.',
    '',
    '1 of 2 solved.',
  ]);
  expect(formatGradeCsv(all).split('\r\n')).toEqual([
    '\uFEFFName,Challenge,Result,Faults,Best known',
    'Anna,One cut,solved,1,1',
    `"'=1+1",,There is no link to a run in this row.,,`,
  ]);
});
