/**
 * Ships the licence texts of the packages that a build bundles. Vite's own `build.license` looks only at the page's scripts,
 * not at fonts or at the separate builds of Workers.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'vite';

const NOTICES_FILE = 'THIRD-PARTY-NOTICES.txt';
/** Style sheets load these, so they are not among a bundle's modules. */
const FONTS = fileURLToPath(new URL('../../node_modules/@fontsource-variable', import.meta.url));
const LICENSE = new URL('../../LICENSE', import.meta.url);
const PACKAGE_FOLDER = /^[^\0]*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/;

/** Shared with the builds of Workers, which end before that of their page. */
const packageFolders = new Set<string>();

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  readonly author?: string | { readonly name: string };
}

function noticeOf(folder: string): string {
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8').trim();
  const { name, version, license, author }: Manifest = JSON.parse(read('package.json'));
  const texts = readdirSync(folder)
    .filter((file) => /^(?:licen[cs]e|notice|copying)/i.test(file))
    .map(read);
  if (texts.length === 0 && license === undefined)
    throw new Error(`${name} is bundled, but has no licence`);
  const authorName = (typeof author === 'object' ? author.name : author) || 'its contributors';
  const text =
    texts.join('\n\n') ||
    `By ${authorName}. The package has no licence file; see https://spdx.org/licenses/${license}.html`;
  return `== ${name} ${version}${license === undefined ? '' : ` (${license})`}\n\n${text}\n`;
}

const noticesText = (): string =>
  [
    'Tabkeeper includes the following third-party software.\n',
    ...[...packageFolders].map(noticeOf).sort(),
  ].join('\n');

/** For a Worker's build. Its packages appear in the notices of its page. */
export const collectNotices: Plugin = {
  name: 'collect-notices',
  apply: 'build',
  sharedDuringBuild: true,
  transform: {
    filter: { id: /\.css$/ },
    handler() {
      for (const name of readdirSync(FONTS)) packageFolders.add(join(FONTS, name));
    },
  },
  renderChunk(_code, { moduleIds }) {
    for (const id of moduleIds) {
      const folder = PACKAGE_FOLDER.exec(id)?.[0];
      if (folder !== undefined) packageFolders.add(folder);
    }
  },
};

/** Writes the notices beside the bundle, if it includes any package. */
export const noticesFile: Plugin = {
  ...collectNotices,
  name: 'notices-file',
  generateBundle() {
    if (packageFolders.size > 0)
      this.emitFile({ type: 'asset', fileName: NOTICES_FILE, source: noticesText() });
  },
};

/** Appends our licence and the notices as a comment, for a page that is passed on as one file. */
export const noticesInPage: Plugin = {
  ...collectNotices,
  name: 'notices-in-page',
  transformIndexHtml: {
    order: 'post',
    handler(html) {
      const text = `Tabkeeper has this licence.\n${readFileSync(LICENSE, 'utf8')}\n${noticesText()}`;
      return `${html}<!--\n${text.replaceAll('-->', '-- >')}-->\n`;
    },
  },
};
