/** The manual's table of contents, and the addresses of its pages. */

export const SECTIONS = [
  {
    title: 'Start here',
    pages: ['guide', 'panels', 'concepts', 'sharing', 'demo', 'troubleshooting', 'upgrading'],
  },
  { title: 'Learn and teach', pages: ['lab', 'teaching', 'lessons', 'challenges'] },
  { title: 'Test your code', pages: ['testing-with-tabkeeper', 'simulate', 'faults', 'recipes'] },
  {
    title: 'Run a server',
    pages: [
      'server',
      'reconfiguration',
      'authentication',
      'tls',
      'monitoring',
      'after-an-incident',
      'patroni',
    ],
  },
  { title: 'Reference', pages: ['api', 'security', 'fidelity', 'changelog'] },
  {
    title: 'Internals',
    pages: [
      'internals/architecture',
      'internals/ui',
      'internals/simulator',
      'internals/tests',
      'internals/performance',
      'contributing',
    ],
  },
] as const;

/** The sections for operators and contributors, which the sidebar folds. */
export const FOLDED_SECTIONS: ReadonlySet<(typeof SECTIONS)[number]['title']> = new Set([
  'Run a server',
  'Internals',
] as const);

export interface DocsAddress {
  readonly page: string;
  readonly heading: string | null;
}

/** Keeps links to the pages of earlier releases working. */
const MOVED_PAGES: ReadonlyMap<string, string> = new Map([
  ['hosting', 'sharing'],
  ['on-the-internet', 'sharing'],
]);

/** The sections that moved from the guide to the page on panels. */
const MOVED_HEADINGS: ReadonlySet<string> = new Set([
  'connections',
  'clients',
  'look-inside-a-server',
  'edit-the-data',
  'storage',
  'look-into-files',
  'what-a-tab-records',
]);

/** Parses `#docs/<page>#<heading>`. Without a page, it is the first one. */
export function parseDocsHash(hash: string): DocsAddress {
  const [, page = SECTIONS[0].pages[0], heading] =
    /^#docs\/([^#%]+)(?:(?:#|%23)(.+))?/.exec(hash) ?? [];
  if (page === 'guide' && heading !== undefined && MOVED_HEADINGS.has(heading))
    return { page: 'panels', heading };
  return { page: MOVED_PAGES.get(page) ?? page, heading: heading ?? null };
}
