import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { playExplanations } from './scriptedRoom.ts';

/** `UPDATE_TRANSCRIPTS=1` writes the current output into the files. Review the diff like code. */
const UPDATE = process.env['UPDATE_TRANSCRIPTS'] === '1';
const FOLDER = new URL('../../../transcripts/', import.meta.url);

const names = ['elections', 'faults', 'writes'].flatMap((topic) =>
  readdirSync(new URL(topic, FOLDER)).map((name) => `${topic}/${name}`),
);

test.each(names)('the page explains %s as written there', async (name) => {
  const file = new URL(name, FOLDER);
  const written = readFileSync(file, 'utf8');
  const played = await playExplanations(written);
  if (UPDATE) writeFileSync(file, played);
  else expect(played).toBe(written);
});
