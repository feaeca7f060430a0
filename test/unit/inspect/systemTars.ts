/** Packs files with the system's bsdtar and GNU tar, after laying them out as operators do. */

import { execFileSync, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import type { Files } from './archives.ts';

/** bsdtar stores holes without being asked. GNU tar does with `--sparse`, in four formats. */
export const TAR_COMMANDS = [
  'bsdtar',
  'tar --sparse --format=gnu',
  'tar --sparse --format=pax --sparse-version=0.0',
  'tar --sparse --format=pax --sparse-version=0.1',
  'tar --sparse --format=pax --sparse-version=1.0',
] as const;

const versionOf = (program: string): string =>
  spawnSync(program, ['--version'], { encoding: 'utf8' }).stdout ?? '';
export const HAS_TARS =
  versionOf('bsdtar').includes('bsdtar') && versionOf('tar').includes('GNU tar');

export interface TarForm {
  readonly command: (typeof TAR_COMMANDS)[number];
  /** What has been moved to another disk, with a symbolic link in its place. */
  readonly moved: 'nothing' | 'logs' | 'version-2' | 'myid';
  /** The archive starts with outdated copies of the files, as after `tar --append`. */
  readonly isAppended: boolean;
}

const BLOCK_BYTES = 4_096;

/** Leaves a hole for each block of zeros. */
function writeSparse(path: string, bytes: Uint8Array): void {
  fs.mkdirSync(dirname(path), { recursive: true });
  const file = fs.openSync(path, 'w');
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const block = bytes.subarray(at, at + BLOCK_BYTES);
    if (block.some((byte) => byte !== 0)) fs.writeSync(file, block, 0, block.length, at);
  }
  fs.ftruncateSync(file, bytes.length);
  fs.closeSync(file);
}

const MOVED = { nothing: /$^/, logs: /.*\blog\.\w+$/, 'version-2': /.*version-2/, myid: /.*myid$/ };

export function packWithTar(files: Files, { command, moved, isAppended }: TarForm): Uint8Array {
  const folder = fs.mkdtempSync(join(tmpdir(), 'tabkeeper-tar-'));
  try {
    const [root, outdated] = [join(folder, 'files'), join(folder, 'outdated')];
    for (const [path, bytes] of Object.entries(files)) {
      writeSparse(join(root, path), bytes);
      writeSparse(join(outdated, path), bytes.subarray(0, 1));
    }
    const linked = new Set(Object.keys(files).flatMap((path) => MOVED[moved].exec(path) ?? []));
    for (const path of linked) {
      const [link, target] = [join(root, path), join(root, 'big-disk', path)];
      fs.mkdirSync(dirname(target), { recursive: true });
      fs.renameSync(link, target);
      fs.symlinkSync(relative(dirname(link), target), link);
      fs.rmSync(join(outdated, path), { recursive: true });
    }
    const [program = '', ...options] = command.split(' ');
    const sources = (isAppended ? [outdated, root] : [root]).flatMap((each) => ['-C', each, '.']);
    return execFileSync(program, [...options, '-cf', '-', ...sources], { maxBuffer: Infinity });
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
}
