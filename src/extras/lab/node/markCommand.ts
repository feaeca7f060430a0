/** `tabkeeper mark`: marks the answers to the lab's challenges in a file. */

import { parseArgs } from 'node:util';
import { excerpt } from '../../../core/base/userText.ts';
import { readAnswers } from '../challenges/answerList.ts';
import { CHALLENGES } from '../challenges/challenges.ts';
import { findChallengeById, type Grade, gradeAnswer } from '../challenges/mark.ts';
import { formatGradeCsv, formatGradeTable } from '../challenges/markTable.ts';
import { readTextFile } from '../../../platform/node/textFile.ts';

/** @throws Error with a message for the user */
export async function runMark(args: readonly string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { csv: { type: 'boolean', default: false }, challenge: { type: 'string' } },
  });
  const [file, ...more] = positionals;
  if (file === undefined || more.length > 0) {
    throw new Error('"mark" takes one file with names and links: tabkeeper mark answers.csv');
  }
  const asked = values.challenge === undefined ? null : findChallengeById(values.challenge);
  if (values.challenge !== undefined && asked === null) {
    const ids = CHALLENGES.map(({ id }) => id).join(', ');
    throw new Error(`There is no challenge "${values.challenge}". There are: ${ids}.`);
  }
  const { answers, headings } = readAnswers(readTextFile(file));
  if (answers.every(({ link }) => link === null)) {
    throw new Error(
      `${file} has no link to a run. Each row needs a name and the link that “Copy your answer” gives.`,
    );
  }
  const marks: Grade[] = [];
  for (const answer of answers) marks.push(await gradeAnswer(answer, asked));
  console.log(values.csv ? formatGradeCsv(marks) : formatGradeTable(marks));
  // With `--csv`, print notes to standard error so that standard output stays valid CSV.
  const report = values.csv ? console.error : console.log;
  for (const heading of headings) report(`Skipped as a heading: ${excerpt(heading)}`);
}
