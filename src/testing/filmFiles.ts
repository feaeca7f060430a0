/** Names and writes the files of recordings in `tabkeeper-films`. */

import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

const FOLDER = 'tabkeeper-films';
const MAX_NAME_LENGTH = 100;

export const compress = promisify<string, Buffer>(gzip);

/** Creates the folder for recordings, and returns the path for one with this title. A long title does not cut `suffix` off. */
export async function prepareFilmFile(title: string, suffix = ''): Promise<string> {
  await mkdir(join(process.cwd(), FOLDER), { recursive: true });
  const name = title.replace(/[^\p{L}\p{N}]+/gu, '-').slice(0, MAX_NAME_LENGTH);
  return join(process.cwd(), FOLDER, `${name}${suffix}.film.gz`);
}

/** Saves a finished recording beside those of failed tests, and returns its path. */
export async function saveFilmText(title: string, text: string): Promise<string> {
  const file = await prepareFilmFile(title);
  await writeFile(file, await compress(text));
  return file;
}
