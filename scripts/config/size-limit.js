/** Size budgets for everything that a room and an audience's phone load before their first view. */
import { readFileSync } from 'node:fs';

/** size-limit resolves paths from this folder. */
const app = '../../dist/app';
const html = readFileSync(new URL(`${app}/index.html`, import.meta.url), 'utf8');

/** `index.html` and the files it names, without those it preloads for other pages (`scripts/vite/pageChunks.ts`). */
function filesOf(page) {
  const own = html.replaceAll(new RegExp(`<link data-for="(?!${page}")[^>]*>`, 'g'), '');
  if (!own.includes(`data-for="${page}"`)) throw new Error(`index.html preloads no ${page}`);
  return ['index.html', ...own.match(/assets\/[\w.-]+/g)].map((file) => `${app}/${file}`);
}

export default [
  {
    name: "First view of a room: page, styles and the server's Worker",
    path: [...filesOf('room'), `${app}/assets/worker-*.js`],
    gzip: true,
    limit: '290 kB',
  },
  {
    name: "An audience's phone",
    path: filesOf('audience'),
    gzip: true,
    limit: '96 kB',
  },
];
