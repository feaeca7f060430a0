import { expect, it } from 'vitest';
import { buildStepScenes } from '../../../../../src/extras/lab/lessons/lessonScripts.ts';
import { findMentions } from '../../../../../src/extras/lab/lessons/mentions.ts';
import { parseLesson } from '../../../../../src/extras/lab/lessons/lessonText.ts';

const HEAD = ['tabkeeper lesson 3', '# One server', '# What one server can do.', ''];

const lesson = (...lines: readonly string[]): string =>
  [...HEAD, '> ensemble 1 seed=2', ...lines].join('\n');

it('A lesson’s text gives its commands, explanations and questions', () => {
  const text = lesson(
    '> start 1',
    '> until somebody leads',
    '! always server 1 leads',
    '',
    'It is alone.',
    'So it leads.',
    '',
    'That was quick.',
    '',
    '? What if it crashes?',
    '@ leader-crashes',
    '- Another one leads.',
    '  > without quorum',
    '  > crash 1',
    '  ! nobody leads',
    '  There is no other.',
    '- Nobody leads, as with two.',
    '  > ensemble 2 seed=3',
    '  > start 1',
    '* Nobody leads.',
    '',
    '// A remark.',
    '> crash 1',
    'Now nobody leads.',
    '',
    '= One is not enough.',
  );
  const line = (number: number, kind: string, content: string) => ({ number, kind, text: content });
  const options = {
    highlight: null,
    javaNames: [],
    variables: [],
    chainSid: null,
    views: ['data', 'logs'],
  };
  expect(parseLesson(text)).toEqual({
    title: 'One server',
    description: 'What one server can do.',
    steps: [
      {
        ...options,
        restart: line(5, 'do', 'ensemble 1 seed=2'),
        scene: [
          line(6, 'do', 'start 1'),
          line(7, 'do', 'until somebody leads'),
          line(8, 'always', 'server 1 leads'),
        ],
        text: ['It is alone. So it leads.', 'That was quick.'],
        question: {
          text: 'What if it crashes?',
          taughtBy: 'leader-crashes',
          number: 15,
          answers: [
            {
              isRight: false,
              text: 'Another one leads.',
              scene: [line(19, 'do', 'crash 1'), line(20, 'here', 'nobody leads')],
              ensemble: null,
              withoutRule: 'quorum',
              explanation: ['There is no other.'],
            },
            {
              isRight: false,
              text: 'Nobody leads, as with two.',
              scene: [line(24, 'do', 'start 1')],
              ensemble: line(23, 'do', 'ensemble 2 seed=3'),
              withoutRule: null,
              explanation: [],
            },
            {
              isRight: true,
              text: 'Nobody leads.',
              scene: [],
              ensemble: null,
              withoutRule: null,
              explanation: [],
            },
          ],
        },
      },
      {
        ...options,
        restart: null,
        scene: [line(28, 'do', 'crash 1')],
        text: ['Now nobody leads.'],
        question: null,
      },
    ],
    summary: ['One is not enough.'],
  });
});

it('A lesson in format 1 loses its stated minutes, and keeps a line that starts with + as text', () => {
  const text = 'tabkeeper lesson 1\r\n# Old\r\n# 3 minutes. Still works.\r\n> ensemble 1\r\n+ one';
  expect(parseLesson(text)).toMatchObject({
    description: 'Still works.',
    steps: [{ text: ['+ one'] }],
  });
});

it('Options apply to their own step, except that the views stay until they are changed', () => {
  const first = ['+ java Leader.lead', '+ variables recvset', '+ highlight 1 /a', '+ show logs'];
  expect(parseLesson(lesson(...first, 'One.', '> start 1', 'Two.')).steps).toMatchObject([
    { javaNames: ['Leader.lead'], variables: ['recvset'], highlight: ['1', '/a'], views: ['logs'] },
    { javaNames: [], variables: [], highlight: null, views: ['logs'] },
  ]);
});

it('A replay repeats the run up to its checkpoint, with another setup and without its assertions', () => {
  const first = ['> start 1', '! server 1 leads', '> checkpoint', '> crash 1', 'One.'];
  const second = ['> replay without=flush seed=3', '> stop 1', 'Two.'];
  const third = ['> replay without=', '> wait 1', 'Three.'];
  const scenes = buildStepScenes(parseLesson(lesson(...first, ...second, ...third)));
  expect(scenes.map(({ script, sceneIndex }) => [script.ensemble.text, sceneIndex])).toEqual([
    ['ensemble 1 seed=2', 0],
    ['ensemble 1 without=flush seed=3', 1],
    ['ensemble 1 seed=3', 1],
  ]);
  expect(scenes[2]?.script.scenes.flat().map(({ kind, text }) => `${kind} ${text}`)).toEqual([
    'do start 1',
    'unchecked server 1 leads',
    'do checkpoint',
    'do wait 1',
  ]);
});

it('Finds the servers, clients, znodes and zxids that a text mentions', () => {
  const text = 'Servers 1, 2 and 4 log Alice’s 42 and/or 0x100000002 in /a/b. Server 3 has /c.';
  expect(findMentions(text, ['Alice', 'Bob'])).toEqual({
    servers: [1, 2, 4, 3],
    clients: ['Alice'],
    paths: ['/a/b', '/c'],
    zxids: [0x1_0000_0002n],
  });
});

it.each([
  ['Once upon a time', 'Line 1: this is not a lesson'],
  ['tabkeeper lesson 4', 'Line 1: this lesson was written for a newer Tabkeeper'],
  ['tabkeeper lesson 1\nOne server', 'Line 2: expected a title'],
  ['tabkeeper lesson 1\n# One server\nSoon', 'Line 3: expected a description'],
  [[...HEAD, '> start 1'].join('\n'), 'Line 5: expected the number of servers'],
  [lesson('- An answer'), 'Line 6: an answer needs a question'],
  [
    lesson('@ leader-crashes'),
    'Line 6: an "@" line, which names the lesson that teaches the answer, must follow a question',
  ],
  [lesson('Text', '  further in'), 'Line 7: this line is indented'],
  [lesson('? Who?', '- One', '- Two'), 'Line 6: a question needs at least two answers'],
  [
    lesson('? Who?', '- One', '  > crash 1', '  > ensemble 2 seed=3', '* Two'),
    'Line 9: "> ensemble" must be the first command',
  ],
  [lesson('= The end.', '> start 1'), 'Line 7: the summary'],
  [lesson('+ colour red'), 'Line 6: expected "+ highlight"'],
  [lesson('> start 1', '> replay'), 'Line 7: "> replay" must be the first command'],
  [lesson('Text', '> replay quorum'), 'Line 7: expected settings'],
  [lesson('# Another title'), 'Line 6: the lesson already has a title'],
])('An error names the line with the mistake: %j', (text, problem) => {
  expect(() => parseLesson(text)).toThrow(problem);
});

const SHORT = lesson(
  '> start 1',
  '! always server 1 leads',
  '? Who?',
  '* It.',
  '- None.',
  '  > crash 1',
);

const withoutLineNumbers = (text: string): string =>
  JSON.stringify(parseLesson(text), (key, value: unknown) => (key === 'number' ? 0 : value));

it.each([
  ['comments and blank lines before it', `\n// By the teacher.\n \t\n${SHORT}`],
  ['a blank line after every line', SHORT.replaceAll('\n', '\n\n')],
  ['tabs for spaces', SHORT.replaceAll(/ +/g, '\t')],
  ['every line indented', SHORT.replaceAll(/^/gm, '    ')],
])('A lesson reads the same with %s', (_what, text) => {
  expect(withoutLineNumbers(text)).toBe(withoutLineNumbers(SHORT));
});

it('An error in a lesson’s head names its line, counting comments and blank lines', () => {
  expect(() => parseLesson('// Mine.\n\ntabkeeper lesson 1\nNo title')).toThrow(
    /^Line 4: expected a title/,
  );
});

it('A lesson in format 2 still opens, with its options', () => {
  const text = lesson('> start 1', '+ highlight 1', 'One.').replace('lesson 3', 'lesson 2');
  expect(parseLesson(text).steps).toMatchObject([{ highlight: ['1'], text: ['One.'] }]);
});

it('A step draws the processors of the server that "+ chain" names', () => {
  const { steps } = parseLesson(lesson('> start 1', '+ chain 1', 'One.', '> wait 5', 'Two.'));
  expect(steps.map(({ chainSid }) => chainSid)).toEqual([1, null]);
  expect(() => parseLesson(lesson('+ chain leader'))).toThrow(
    '"+ chain" followed by a server’s id',
  );
});
