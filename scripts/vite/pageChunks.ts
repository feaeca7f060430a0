/** Splits the app's code by page, and lets `index.html` preload the chunks of the page that its address selects. */

import type { HtmlTagDescriptor, Plugin, Rolldown } from 'vite';

/**
 * The module that each page or heavy panel starts from. `demo` and `views` are the second step of the front page and of a
 * room. Other pages may load the chunk of any of these except `index`, so importing them must have no side effects.
 */
const ENTRIES = {
  index: ['entries/main.ts'],
  front: ['entries/home/showFrontPage.ts'],
  demo: ['entries/home/LiveCluster.svelte'],
  audience: ['ui/pages/audience/showAudience.ts'],
  labPage: ['extras/lab/pages/lab/mountLab.ts'],
  learnPage: ['extras/lab/pages/learn/mountLearn.ts'],
  codePage: ['extras/simulate/pages/code/mountCode.ts'],
  inspector: ['entries/inspector/InspectPage.svelte'],
  films: ['ui/pages/film/FilmPage.svelte', 'extras/diagnose/pages/incident/IncidentView.svelte'],
  disk: ['ui/panels/storage/StorageView.svelte', 'ui/panels/history/HistoryView.svelte'],
  panels: ['ui/pages/room/closedPanels.ts'],
  details: ['ui/views/inside/ServerInside.svelte', 'ui/views/cluster/clusterDialogs.ts'],
  room: ['ui/roomEntry.ts'],
  views: ['ui/pages/room/liveViews.ts'],
} as const;

/** For each step of a room, the pages that must not load more of its code than they use. */
const SMALL_PAGES = {
  room: ['front', 'audience'],
  views: ['front', 'demo', 'audience', 'inspector'],
};
const LARGE_PAGES = ['demo', 'labPage', 'learnPage', 'codePage', 'inspector', 'films'];

const isEntry = (id: string, files: readonly string[]): boolean =>
  files.some((file) => id.endsWith(`/src/${file}`));

type Graph = Pick<Rolldown.PluginContext, 'getModuleInfo'>;

const FLOOR_ENTRY = /\/src\/events\/\w+\/index\.ts$/;
const FLOOR_IMPORT = /import\s*\{([^}]*)\}\s*from\s*["'][^"']*\/events\/\w+\/index\.ts["']/g;

/** The entry file of a floor of `src/events` only passes names on. So a page uses a module only if it imports one of its names. */
function listImporters(id: string, graph: Graph): string[] {
  const { importers = [], exports = [] } = graph.getModuleInfo(id) ?? {};
  const importsName = (user: string): boolean =>
    [...(graph.getModuleInfo(user)?.code ?? '').matchAll(FLOOR_IMPORT)].some(([, names = '']) =>
      names.split(/\W+/).some((name) => exports.includes(name)),
    );
  return importers.flatMap((importer) =>
    FLOOR_ENTRY.test(importer)
      ? (graph.getModuleInfo(importer)?.importers.filter(importsName) ?? [])
      : importer,
  );
}

/** The pages that import the module statically, directly or not. */
function pagesUsing(id: string, graph: Graph): string[] {
  const importers = new Set([id]);
  for (const module of importers) {
    for (const importer of listImporters(module, graph)) importers.add(importer);
  }
  return Object.entries(ENTRIES)
    .filter(([, files]) => [...importers].some((importer) => isEntry(importer, files)))
    .map(([page]) => page);
}

function chunkName(id: string, pages: readonly string[]): string | null {
  // The scripts that the HTML files name stay in their own chunks.
  if (pages.length === 0 || isEntry(id, ENTRIES.index)) return null;
  if (pages.includes('index')) return 'common';
  const step = pages.includes('room') ? 'room' : pages.includes('views') ? 'views' : null;
  if (step === null) return pages.join('.');
  // Each step of a room has few chunks: its own, one shared with the large pages, and those shared with small pages.
  const small = pages.filter((page) => SMALL_PAGES[step].includes(page));
  const isShared = pages.some((page) => LARGE_PAGES.includes(page));
  return [...small, ...(isShared ? ['shared'] : []), step].join('.');
}

/**
 * One chunk for each set of pages that share code, named after them. The bundler's default makes many more.
 * Each request costs milliseconds of CPU, and delays the servers of tabs that open together.
 */
export const chunksByPage: NonNullable<Rolldown.OutputOptions['codeSplitting']> = {
  includeDependenciesRecursively: false,
  groups: [{ name: (id, graph) => chunkName(id, pagesUsing(id, graph)) }],
};

/**
 * Only the browser knows which page `index.html` shows, because the invite link is in the fragment. So the HTML lists the
 * files of each page in `<link data-for="…">`, and its inline script activates one set. They load in parallel with the entry.
 */
export const preloadPage: Plugin = {
  name: 'preload-page',
  apply: 'build',
  transformIndexHtml: {
    order: 'post',
    handler: (html, { bundle, path }) => {
      if (bundle === undefined || path !== '/index.html') return [];
      const ofRoom = filesOf('room', bundle);
      return (['front', 'audience', 'room', 'views'] as const).flatMap((page) =>
        filesOf(page, bundle)
          .filter((file) => !html.includes(file) && !(page === 'views' && ofRoom.includes(file)))
          .map((file) => preloadTag(page, file)),
      );
    },
  },
};

/** The scripts and style sheets that the page needs for its first view. */
export function filesOf(page: keyof typeof ENTRIES, bundle: Rolldown.OutputBundle): string[] {
  const entries = Object.values(bundle).filter(
    (chunk) =>
      chunk.type === 'chunk' &&
      [chunk.facadeModuleId ?? '', ...chunk.moduleIds].some((id) => isEntry(id, ENTRIES[page])),
  );
  if (entries.length === 0) throw new Error(`no chunk contains the entry of the page "${page}"`);
  const files = new Set(entries.map(({ fileName }) => fileName));
  for (const file of files) {
    const chunk = bundle[file];
    if (chunk?.type !== 'chunk') continue;
    for (const imported of chunk.imports) files.add(imported);
    for (const css of chunk.viteMetadata?.importedCss ?? []) files.add(css);
  }
  return [...files];
}

/** A style sheet is only fetched here. The entry applies it and waits for it. */
const preloadTag = (page: string, file: string): HtmlTagDescriptor => ({
  tag: 'link',
  attrs: {
    'data-for': page,
    ...(file.endsWith('.css')
      ? { 'data-rel': 'preload', as: 'style' }
      : { 'data-rel': 'modulepreload' }),
    crossorigin: true,
    href: `./${file}`,
  },
  injectTo: 'head',
});
