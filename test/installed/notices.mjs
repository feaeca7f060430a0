/** Each folder of bundles has the licence texts of the packages in it. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The app has no source maps, so these stand for its pages, its Workers and its fonts. */
const IN_APP = [
  'svelte',
  'simple-peer',
  '@codemirror/view',
  'idb-keyval',
  'minisearch',
  'stemmer',
  'sucrase',
  '@fontsource-variable/inter',
  '@fontsource-variable/jetbrains-mono',
];
const IN_SERVER = ['@noble/hashes', 'fflate'];

const packagesInMaps = (folder) =>
  readdirSync(folder, { recursive: true })
    .filter((file) => file.endsWith('.map'))
    .flatMap((file) => JSON.parse(readFileSync(join(folder, file), 'utf8')).sources)
    .flatMap((source) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(source)?.[1] ?? []);

/** The source maps are not shipped, so they come from the `project` that was packed. */
export function checkNotices(installed, project) {
  const inNode = packagesInMaps(join(project, 'dist/node'));
  if (inNode.length === 0) throw new Error('dist/node has no source maps to check');
  const dist = join(installed, 'dist');
  const expected = {
    app: IN_APP,
    browser: packagesInMaps(join(project, 'dist/browser')),
    node: [...IN_SERVER, ...inNode],
    commonjs: IN_SERVER,
  };
  for (const [folder, names] of Object.entries(expected)) {
    const file = join(dist, folder, 'THIRD-PARTY-NOTICES.txt');
    const notices = existsSync(file) ? readFileSync(file, 'utf8').split('\n== ') : [];
    for (const name of names) {
      if (!notices.some((text) => text.startsWith(`${name} `) && /copyright/i.test(text))) {
        throw new Error(`dist/${folder} lacks the licence of ${name}`);
      }
    }
  }
}
