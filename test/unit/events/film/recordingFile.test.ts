/** The format of a saved recording. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  PLAYER_FILE,
  readRecording,
  writeRecordingFile,
} from '../../../../src/events/recording/film/recordingFile.ts';

const PLAYER = readFileSync(`src/${PLAYER_FILE}`, 'utf8');
const readData = (file: string) =>
  /<script id="recording".*?>(.*?)<\/script>/s.exec(file)?.[1] ?? '';

test.each(['</script><img src=x>', '<!--<script>', "$& $' $`", '\u2028 😀'])(
  'the title %s stays text',
  (title) => {
    const recording = { kind: 'test', title, film: 'AA' } as const;
    const file = writeRecordingFile(PLAYER, recording);
    expect(readData(file)).not.toContain('<');
    expect(file.replace(readData(file), '')).toBe(PLAYER);
    expect(readRecording(readData(file))).toEqual(recording);
  },
);

test('format 1 opens', () => {
  const data =
    '{"recording":1,"kind":"room","title":"A talk","saver":{"self":2,"timeMs":5.5,"wallTimeMs":6},"hasValues":false,"past":["AA"]}';
  const recording = readRecording(data);
  expect(recording).toMatchObject({ title: 'A talk', saver: { self: 2 }, past: ['AA'] });
  expect(readData(writeRecordingFile(PLAYER, recording))).toBe(data);
});

test('a sign-in page is not taken for the player', () => {
  expect(() =>
    writeRecordingFile('<h1>Sign in</h1>', { kind: 'test', title: '', film: '' }),
  ).toThrow('is not Tabkeeper’s player');
});

test.each([
  ['', 'only the player'],
  ['{"recording":1,"kind":"te', 'damaged'],
  ['{"recording":1,"kind":"room","title":""}', 'damaged'],
  ['{"recording":2,"kind":"test","title":"","film":""}', 'damaged'],
])('the data %j is refused with a reason', (data, reason) => {
  expect(() => readRecording(data)).toThrow(reason);
});
