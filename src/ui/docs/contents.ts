/** The manual's table of contents, and the addresses of its pages. */

export const SECTIONS = [
  { title: 'Use', pages: ['guide', 'lab', 'faults', 'after-an-incident', 'troubleshooting'] },
  { title: 'Teach', pages: ['teaching', 'patroni', 'lessons', 'challenges'] },
  {
    title: 'Host',
    pages: [
      'hosting',
      'on-the-internet',
      'security',
      'server',
      'reconfiguration',
      'authentication',
      'tls',
      'monitoring',
    ],
  },
  {
    title: 'Build on it',
    pages: ['testing-with-tabkeeper', 'simulate', 'recipes', 'api', 'fidelity', 'changelog'],
  },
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

export interface DocsAddress {
  readonly page: string;
  readonly heading: string | null;
}

/** Parses `#docs/<page>#<heading>`. Without a page, it is the first one. */
export function parseDocsHash(hash: string): DocsAddress {
  const [, page, heading] = /^#docs\/([^#%]+)(?:(?:#|%23)(.+))?/.exec(hash) ?? [];
  return { page: page ?? SECTIONS[0].pages[0], heading: heading ?? null };
}
