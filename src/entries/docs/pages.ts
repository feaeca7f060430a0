/** The manual's pages by name. Each loads when it is first opened. */

import type { ManualPage } from './manualPage.ts';

const loaders = import.meta.glob<ManualPage>(
  ['../../../docs/**/*.md', '../../../{CHANGELOG,CONTRIBUTING}.md'],
  { import: 'default' },
);
const titles = import.meta.glob<string>(
  ['../../../docs/**/*.md', '../../../{CHANGELOG,CONTRIBUTING}.md'],
  { import: 'default', query: '?title', eager: true },
);

export const PAGES: ReadonlyMap<string, { title: string; load: () => Promise<ManualPage> }> =
  new Map(
    Object.entries(loaders).map(([path, load]) => {
      const name = path.replaceAll(/^[./]+(docs\/)?|\.md$/g, '').toLowerCase();
      return [name, { title: titles[path] ?? name, load }];
    }),
  );
