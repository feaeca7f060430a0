/** Packs files for the tests of the intake. */

import { gzipSync, zipSync } from 'fflate';
import { packTar } from 'modern-tar';

export type Files = Readonly<Record<string, Uint8Array>>;

export const input = (path: string, bytes: Uint8Array) => ({
  path,
  content: new Blob([new Uint8Array(bytes)]),
});

export const tarOf = (files: Files): Promise<Uint8Array> =>
  packTar(
    Object.entries(files).map(([name, body]) => ({ header: { name, size: body.length }, body })),
  );

export const SUFFIXES = ['', '.zip', '.tar', '.tar.gz'] as const;

/** Returns the files in a folder, or one archive, of that name. */
export async function pack(
  name: string,
  suffix: (typeof SUFFIXES)[number],
  files: Files,
): Promise<Files> {
  if (suffix === '')
    return Object.fromEntries(
      Object.entries(files).map(([path, bytes]) => [`${name}/${path}`, bytes]),
    );
  if (suffix === '.zip') return { [name + suffix]: zipSync(files) };
  const tar = await tarOf(files);
  return { [name + suffix]: suffix === '.tar' ? tar : gzipSync(tar) };
}

export const inputsOf = (files: Files): readonly ReturnType<typeof input>[] =>
  Object.entries(files).map(([path, bytes]) => input(path, bytes));

/** Bytes that do not compress. */
export function noise(length: number): Uint8Array {
  let state = 1;
  return new Uint8Array(length).map(
    () => (state = Math.imul(state, 1_664_525) + 1_013_904_223) >>> 24 || 1,
  );
}
