/** Keeps links to the manuals of earlier releases working. An address is a page's name, optionally with `#` and a heading's id. */

/** Pages that were renamed. Their headings kept their ids. */
const RENAMED_PAGES: ReadonlyMap<string, string> = new Map([['on-the-internet', 'hosting']]);

/** The entries for sections that moved to another page and kept their ids. */
const listMoves = (from: string, to: string, ids: readonly string[]): [string, string][] =>
  ids.map((id) => [`${from}#${id}`, `${to}#${id}`]);

/** A section without a successor leads to the top of its page, and needs no entry. */
const MOVED_SECTIONS: ReadonlyMap<string, string> = new Map([
  ...listMoves('sharing', 'hosting', [
    'a-permanent-link',
    'a-server-that-stays',
    'behind-a-proxy',
    'between-networks',
    'containers-wsl-and-ssh',
    'from-anywhere',
    'on-a-web-page',
    'upgrades-without-interruption',
    'without-a-server',
    'zookeeper-clients',
  ]),
  ...listMoves('hosting', 'sharing', ['browsers']),
  ...listMoves('faults', 'fault-details', [
    'commands-that-do-not-apply',
    'rare-cases',
    'when-a-server-does-not-answer',
    'when-commands-arrive-out-of-order',
  ]),
  ...listMoves('guide', 'panels', [
    'clients',
    'connections',
    'console',
    'edit-the-data',
    'look-inside-a-server',
    'look-into-files',
    'storage',
    'transaction-logs',
    'what-a-tab-records',
  ]),
  ...listMoves('internals/architecture', 'concepts', ['glossary']),
  ...listMoves('internals/architecture', 'internals/ui', ['loading']),
  ...listMoves('internals/ui', 'internals/architecture', ['folders']),
  ['api#all-events', 'all-events'],
  ['api#formats', 'formats'],
  ['guide#audience-polls', 'sharing#in-front-of-an-audience'],
  ['guide#data', 'panels#edit-the-data'],
  ['guide#history', 'panels#storage'],
  ['guide#invite', 'sharing'],
  ['guide#messages', 'panels#events-and-messages'],
  ['guide#the-cluster', 'panels#connections'],
  ['guide#time', 'panels#timeline'],
  ['internals/architecture#design', 'internals/architecture#design-rules'],
  ['internals/performance#an-audience-of-200', 'internals/performance#an-audience'],
  ['internals/performance#larger-rooms', 'internals/performance#rooms-of-tabs'],
  ['internals/performance#rendering', 'internals/performance#other-benchmarks'],
  ['internals/performance#simulating-client-code', 'internals/performance#other-benchmarks'],
  ['internals/performance#test-ensembles', 'internals/performance#other-benchmarks'],
  ['internals/performance#the-room-server', 'internals/performance#other-benchmarks'],
  ['internals/performance#three-tabs', 'internals/performance#rooms-of-tabs'],
  ['internals/ui#watchers', 'internals/ui#watch-only-guests'],
  ['lab#break-a-rule', 'lab#what-if'],
  ['security#enforced-only-by-the-page', 'security#enforced-by-peers'],
  [
    'teaching#30-minutes-a-live-room-with-audience-participation',
    'teaching#30-minutes-a-live-demo-with-the-audience',
  ],
  ['troubleshooting#an-older-version-cannot-join', 'upgrading-from-0-1#the-first-two-releases'],
  ['troubleshooting#rooms-from-older-versions', 'upgrading-from-0-1'],
  ['troubleshooting#the-link-opens-an-empty-room', 'troubleshooting#the-room-was-started-twice'],
]);

export interface DocsAddress {
  readonly page: string;
  readonly heading: string | null;
}

/** Returns the address itself if it has not moved. */
export function followMove({ page, heading }: DocsAddress): DocsAddress {
  const moved = MOVED_SECTIONS.get(`${page}#${heading}`);
  if (moved === undefined) return { page: RENAMED_PAGES.get(page) ?? page, heading };
  const [newPage = page, newHeading = null] = moved.split('#');
  return { page: newPage, heading: newHeading };
}
