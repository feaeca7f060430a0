import { expect, test } from 'vitest';
import {
  type SubmittedAnswer,
  readAnswers,
} from '../../../../../src/extras/lab/challenges/answerList.ts';

const LINK = 'https://lab.example/lab.html#challenge=one-cut&run=abc-_9';
const ANNA = { name: 'Anna Müller', link: LINK };
const BEN = { name: 'Ben', link: LINK };

const answersIn = (text: string): readonly SubmittedAnswer[] => readAnswers(text).answers;

test.each<[string, string]>([
  ['lines with a name and a link', `Anna Müller ${LINK}\r\n\r\nBen: ${LINK}\r\n`],
  ['semicolons and a heading', `Name;Link\nAnna Müller;${LINK}\nBen;${LINK}`],
  ['tabs, and the link first', `Link\tName\n${LINK}\tAnna Müller\n${LINK}\tBen`],
  ['quotes', `"Name","Link"\n"Anna Müller","${LINK}"\n"Ben","${LINK}"`],
  [
    'a title above, and Excel’s first line',
    `sep=;\r\nClass 7b;\r\n;\r\nName;Link\r\nAnna Müller;${LINK}\r\nBen;${LINK}`,
  ],
  [
    'a title with a comma, and mixed line ends',
    `Class 7b, December\r\nName;Link\rAnna Müller;${LINK}\r\nBen;${LINK}\n`,
  ],
  ['mixed separators', `Anna Müller;${LINK}\nBen,${LINK}`],
  ['a colon without a space', `Anna Müller:${LINK}\nBen:${LINK}`],
  ['old Mac line ends', `Anna Müller,${LINK}\rBen,${LINK}`],
  [
    'characters that a mail program escaped',
    `Anna Müller <${LINK.replace('&', '&amp;')}>\nBen ${LINK.replace('#', '%23').replaceAll('=', '%3D').replace('&', '%26')}`,
  ],
])('answers are read from %s', (_, text) => {
  expect(answersIn(text)).toEqual([ANNA, BEN]);
});

test('the list keeps a row without a link, and counts two links as two answers', () => {
  const rows = answersIn(`Carol;\nAnna Müller;${LINK}\nDave;forgot it\nBen;${LINK};${LINK}`);
  expect(rows).toEqual([
    { name: 'Carol', link: null },
    ANNA,
    { name: 'Dave forgot it', link: null },
    BEN,
    BEN,
  ]);
});

test('an unmatched quote affects only its own row', () => {
  expect(answersIn(`"Anna Müller,${LINK}\nBen,${LINK}`)).toEqual([ANNA, BEN]);
});

test('rows above the first link are answers, whatever they hold in its place', () => {
  const rows = `Carol;https://lab.example/#challenge=one-cut\nDave;did not finish\nBen;${LINK}`;
  const answers = [
    { name: 'Carol https://lab.example/#challenge=one-cut', link: null },
    { name: 'Dave did not finish', link: null },
    BEN,
  ];
  expect(readAnswers(rows)).toEqual({ answers, headings: [] });
  expect(readAnswers(`Class 7b\nName;Link\n${rows}`)).toEqual({
    answers: [{ name: 'Carol', link: null }, { name: 'Dave', link: null }, BEN],
    headings: ['Class 7b', 'Name Link'],
  });
});

test.each([
  ['Timestamp,Email Address,Your name,Link', `5/1/27 9:00,anna@example.org,Anna Müller,${LINK}`],
  ['Student email,What is your name?,Answer', `anna@example.org,Anna Müller,${LINK}`],
  ['Username;First name;Last name;Student ID;Link', `anna@example.org;Anna;Müller;7;${LINK}`],
  ['Email,Full name (as on your card),Paste your link', `anna@example.org,Anna Müller,${LINK}`],
])('under the header %s, only the name is taken', (header, row) => {
  expect(answersIn(`${header}\n${row}`)).toEqual([ANNA]);
});

test('two links in one cell are two answers', () => {
  expect(answersIn(`Anna Müller;${LINK}\nBen;${LINK},${LINK}`)).toEqual([ANNA, BEN, BEN]);
});

test('a very long cell without a link is read quickly', () => {
  const name = 'a#'.repeat(200_000);
  expect(answersIn(`${name}\nBen,${LINK}`)).toEqual([{ name, link: null }, BEN]);
});
