import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_COMMANDS_COUNT } from '../../../../src/inspect/runs/runLimits.ts';
import { formatRun } from '../../../../src/inspect/runs/formatRun.ts';
import { parseRun } from '../../../../src/extras/lab/runText.ts';
import { RunTextError } from '../../../../src/extras/lab/runTextError.ts';
import { joinWords, splitWords } from '../../../../src/faults/words.ts';

const HEAD = 'tabkeeper run 1\nensemble 3 1 seed=7\n';

function problemOf(text: string): string {
  try {
    parseRun(text);
  } catch (error) {
    if (error instanceof RunTextError) return error.message;
    throw error;
  }
  throw new Error('it was taken');
}

describe('The text of a run', () => {
  it('is unchanged after reading and writing it', () => {
    const text = `${HEAD}@0 #0 start 1 2 3 4\n@0 #0 client alice 1\n@412.51239 #5123 crash 3\n@412.51239 #5123 create alice "/a b" "say \\"hi\\""\n`;
    expect(formatRun(parseRun(text))).toBe(text);
  });

  it('may have Windows line ends, blank lines and comments', () => {
    const text = `\uFEFF${HEAD}\n// the leader goes\n  @5 #9 crash 3  \n`.replaceAll('\n', '\r\n');
    expect(parseRun(text).commands).toEqual([{ timeMs: 5, eventCount: 9, command: 'crash 3' }]);
  });

  it('may give only the time of a command', () => {
    const text = `${HEAD}@0 start 1 2 3 4\n@412.5 crash 3\n@412.5 #5123 start 3\n`;
    expect(formatRun(parseRun(text))).toBe(text);
  });

  it('keeps arguments with any characters', async () => {
    await fc.assert(
      fc.property(fc.array(fc.string({ unit: 'binary' })), (words) => {
        expect(splitWords(joinWords(words))).toEqual(words);
      }),
      { seed: 1 },
    );
  });

  it.each([
    ['', 'its first line should be "tabkeeper run 1"'],
    ['<html>', 'its first line should be'],
    ['tabkeeper run 3\nfuture', 'written by a newer Tabkeeper (format 3, this one reads up to 2)'],
    ['tabkeeper run 2\nensemble 3', 'starts from data that is not part of its text'],
    ['tabkeeper run 1\n', 'ends after its first line'],
    ['tabkeeper run 1\nensemble 3 colour=red', 'Line 2: there is no setting "colour"'],
    ['tabkeeper run 1\nensemble 1000', 'Line 2: voting servers must be a whole number from 1 to 9'],
    ['tabkeeper run 1\nensemble 3 pace=lazy', 'the pace must be one of quick, real'],
    [`${HEAD}crash 3`, 'Line 3: expected a time'],
    [`${HEAD}@1 #1 explode 3`, 'Line 3: unknown command "explode"'],
    [`${HEAD}@1 #1 constructor 3`, 'unknown command "constructor"'],
    [`${HEAD}@1 #1 crash 9`, 'there is no server 9: this ensemble has 1 to 4'],
    [`${HEAD}@1 #1 crash`, 'Write it as: crash 3'],
    [`${HEAD}@1 #1 read alice /a`, 'Line 3: there is no client "alice" yet'],
    [`${HEAD}@1 #1 partition 1 2 | 2 3`, 'server 2 is named twice'],
    [`${HEAD}@1 #1 partition 1 2`, 'Write it as: partition 1 2 | 3'],
    [`${HEAD}@1 #1 read alice hello`, 'is not a valid znode path: a path must start with /'],
    [`${HEAD}@1 #1 create alice /a "open`, 'unknown command ""'],
    [
      `${HEAD}@5 #5 crash 3\n@4 #6 start 3`,
      'Line 4: the time or event count is lower than on the previous line',
    ],
    [`${HEAD}@1e300 #1 crash 3`, 'the time or event count is too large'],
    [`${HEAD}@99999999999 #1 crash 3`, 'the time or event count is too large'],
    [
      HEAD + '@1 #1 crash 3\n'.repeat(MAX_COMMANDS_COUNT + 1),
      'has 10,001 commands; the limit is 10,000',
    ],
    [HEAD + ' '.repeat(2 ** 20), 'characters; the limit is 1,048,576'],
  ])('gets an error that names the mistake, case %#', (text, said) => {
    expect(problemOf(text)).toContain(said);
  });
});
