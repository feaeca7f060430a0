/** The built pages of earlier releases, for testing how they handle newer data and members. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';

/** Recorded by each release's `record.mjs`, or by `recordRelease.mjs`. */
const KEPT = {
  '365a8b7': new URL('../../package/released/365a8b7/app.json.br', import.meta.url),
  baacdfc: new URL('../../package/released/baacdfc/data/app.json.br', import.meta.url),
  '507b058': new URL('../../package/released/507b058/data/app.json.br', import.meta.url),
  '98e86ce': new URL('../../package/released/98e86ce/data/app.json.br', import.meta.url),
  '9eb33f8': new URL('../../package/released/9eb33f8/data/app.json.br', import.meta.url),
  '9c77ebf': new URL('../../package/released/9c77ebf/data/app.json.br', import.meta.url),
  '8be322d': new URL('../../package/released/8be322d/data/app.json.br', import.meta.url),
  '966fe96': new URL('../../package/released/966fe96/data/app.json.br', import.meta.url),
  '155b5f3': new URL('../../package/released/155b5f3/data/app.json.br', import.meta.url),
  '46e806b': new URL('../../package/released/46e806b/data/app.json.br', import.meta.url),
};

/** Oldest first. */
export const KEPT_RELEASES = Object.keys(KEPT) as (keyof typeof KEPT)[];

/** Runs `use` with a folder that contains the released pages. */
export async function withReleasedApp(
  use: (folder: string) => Promise<void>,
  release: keyof typeof KEPT = '365a8b7',
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), `tabkeeper-${release}-`));
  try {
    const texts: Record<string, string> = JSON.parse(
      brotliDecompressSync(readFileSync(KEPT[release])).toString(),
    );
    for (const [file, text] of Object.entries(texts)) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), text);
    }
    await use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
