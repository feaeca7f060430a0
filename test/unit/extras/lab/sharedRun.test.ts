import { expect, test } from 'vitest';
import {
  InvalidRunLinkError,
  compressForLink,
  decompressFromLink,
} from '../../../../src/extras/lab/packedText.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import { MAX_RUN_LENGTH } from '../../../../src/inspect/runs/runLimits.ts';
import { formatSharedRun, parseSharedRun } from '../../../../src/extras/lab/sharedRun.ts';
import { runFromFile, isRunFile } from '../../../../src/extras/lab/pages/lab/share/runSharing.ts';
import { RUN, writing } from './writingRun.ts';

const { position } = writing(0.4);

test('a shared run opens at the moment that was shown, even in the middle', () => {
  const playback = writing(0.4, 'crash 3', 'start 3');
  const shared = parseSharedRun(formatSharedRun(playback.run, position));
  expect(shared).toEqual({ run: playback.run, position, isAsWritten: true });
  expect(shared.run.commands.length).toBeGreaterThan(position.commandCount);
});

test('the lab says when this build plays a shared run differently', () => {
  const text = formatSharedRun(RUN, position);
  const [mark = ''] = /(?<=here )\w+/.exec(text) ?? [];
  expect(parseSharedRun(text.replace(mark, '00000000')).isAsWritten).toBe(false);
});

test('a run written by hand opens without a marked moment', () => {
  const text = 'tabkeeper run 1\nensemble 3\n@0 start 1 2 3\n';
  expect(parseSharedRun(text)).toMatchObject({ position: null, isAsWritten: true });
});

test('the lab does not play a run up to an absurdly late moment to compare it', () => {
  const text = formatSharedRun(RUN, position).replace(/#\d+ here/, '#9007199254740991 here');
  expect(parseSharedRun(text).isAsWritten).toBe(true);
});

test('an error after the marked moment has the right line number', () => {
  const text = `${formatSharedRun(RUN, position)}@9999 fly 3\n`;
  const number = text.trimEnd().split('\n').length;
  expect(() => parseSharedRun(text)).toThrow(
    expect.objectContaining({
      name: 'RunTextError',
      message: expect.stringMatching(new RegExp(`^Line ${number}: unknown command "fly"`)),
    }),
  );
});

test('everybody who plays the run sees the same moment', () => {
  const { run } = parseSharedRun(formatSharedRun(RUN, position));
  const playback = new Playback(run, { record: () => {}, client: () => {} });
  playback.playTo(position);
  expect(playback.position).toEqual(position);
});

test('a link contains the whole run, and a truncated link is reported', async () => {
  const text = formatSharedRun(RUN, position);
  const letters = await compressForLink(text);
  expect(letters).toMatch(/^[\w-]+$/);
  expect(await decompressFromLink(letters)).toBe(text);
  for (const length of [1, 10, letters.length - 1]) {
    await expect(decompressFromLink(letters.slice(0, length))).rejects.toThrow(InvalidRunLinkError);
  }
  await expect(decompressFromLink('%%%')).rejects.toThrow('incomplete or damaged');
});

test('a link that would unpack to far more than a run is refused', async () => {
  const letters = await compressForLink(' '.repeat(20 * MAX_RUN_LENGTH));
  await expect(decompressFromLink(letters)).rejects.toThrow('too long for the lab');
});

test('a text with millions of lines is refused within a second', () => {
  const text = '@1 crash 3\n'.repeat(20_000_000);
  const startMs = performance.now();
  expect(() => parseSharedRun(text)).toThrow(
    expect.objectContaining({
      name: 'RunTextError',
      message: 'This run has 220,000,000 characters; the limit is 1,048,576.',
    }),
  );
  expect(performance.now() - startMs).toBeLessThan(1_000);
});

test('a file that is far too large is refused before it is read', async () => {
  const file = new Blob(['PK\x03\x04']);
  Object.defineProperty(file, 'size', { value: 1024 ** 3 });
  file.arrayBuffer = () => Promise.reject(new Error('it was read'));
  await expect(runFromFile(file)).rejects.toThrow('it has 1.0 GiB, and the limit is 17.0 MiB.');
});

test.each(['.', ').', '%20', '%E2%80%9D'])(
  'a link to a run ignores a trailing "%s"',
  async (tail) => {
    const text = formatSharedRun(RUN, position);
    expect(await decompressFromLink((await compressForLink(text)) + tail)).toBe(text);
  },
);

test('a link to a run ends in a letter or digit', async () => {
  const shared = formatSharedRun(RUN, position);
  for (let count = 0; count < 200; count++) {
    const text = shared + Array.from({ length: count }, (_, at) => `@${at * at} heal\n`).join('');
    const letters = await compressForLink(text);
    expect(letters).toMatch(/[A-Za-z0-9]$/);
    expect(await decompressFromLink(letters)).toBe(text);
  }
});

test('a run reads the same with tabs or several spaces between its words', () => {
  const text = formatSharedRun(writing(0.4, 'crash 3').run, position);
  for (const gap of ['\t', '  ', '\u00a0']) {
    expect(parseSharedRun(text.replaceAll(' ', gap))).toEqual(parseSharedRun(text));
  }
});

test('spaces inside quotes are kept', () => {
  const text = formatSharedRun(RUN, position).replace('/hello 42', '/hello\t"a  b"');
  expect(parseSharedRun(text).run.commands.at(-1)?.command).toBe('create alice /hello "a  b"');
});

test('a file is recognised as a run or a lesson after comments and blank lines', async () => {
  const head = `\r\n// ${'A tabkeeper run and a tabkeeper lesson. '.repeat(9)}\r\n\r\n`;
  const run = `${head}\ttabkeeper\trun 1\r\nensemble 3\r\n`;
  expect(await isRunFile(new Blob([run]))).toBe(true);
  expect(await isRunFile(new Blob([Buffer.from(`\ufeff${run}`, 'utf16le')]))).toBe(true);
  const lesson = `${head}tabkeeper lesson 1\ntabkeeper run is what a run begins with.`;
  expect(await isRunFile(new Blob([lesson]))).toBe(false);
});
