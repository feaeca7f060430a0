import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { formatSharedRun } from '../../../../src/extras/lab/sharedRun.ts';
import type { Shown } from '../../../sim/recordText.ts';
import { playTranscript } from '../../../sim/transcript.ts';
import { writing } from '../../extras/lab/writingRun.ts';

/** `UPDATE_TRANSCRIPTS=1` writes the current output into the files. Review the diff like code. */
const UPDATE = process.env['UPDATE_TRANSCRIPTS'] === '1';
const FOLDER = new URL('../../../transcripts/', import.meta.url);
/** Transcripts that show more than packets and role changes. */
const SHOWN: Readonly<Record<string, readonly Shown[]>> = {
  'aWrite.txt': ['details'],
  'coldStart3.txt': ['votes'],
  'lateJoiner.txt': ['votes'],
  'observer.txt': ['votes'],
};

describe('the transcript', () => {
  const names = readdirSync(FOLDER).filter((name) => name.endsWith('.txt'));
  test.each(names)(
    '%s matches the events',
    async (name) => {
      const file = new URL(name, FOLDER);
      const written = readFileSync(file, 'utf8');
      const played = await playTranscript(written, SHOWN[name]);
      if (UPDATE) writeFileSync(file, played);
      else expect(played).toBe(written);
    },
    60_000,
  );

  test('of a run copied from the lab keeps its text, and is the same when played again', async () => {
    const { run, position } = writing(50, 'break 1 3');
    const copied = formatSharedRun(run, position);
    const played = await playTranscript(copied);
    expect(played.split('\n').filter((line) => !line.startsWith('  '))).toEqual(copied.split('\n'));
    expect(played).toContain('  alice: create /hello: done');
    expect(await playTranscript(played)).toBe(played);
  });

  test('folder has every file that the test configures', () => {
    expect(names.length).toBeGreaterThan(5);
    expect(names).toEqual(expect.arrayContaining(Object.keys(SHOWN)));
  });
});
