/** Searches the whole tree by path. That takes a request per znode, so only a small tree is searched as you type. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { WorkState } from '../../../base/scheduling/work.svelte.ts';
import { problemOf } from '../../../views/znodes/problemText.ts';
import { listSubtree } from '../subtree/subtree.ts';

const TYPING_PAUSE_MS = 250;
const MAX_INSTANT_ZNODE_COUNT = 2_000;
const MAX_LISTED_COUNT = 200;

export interface SearchResult {
  readonly query: string;
  /** The first matches. */
  paths: readonly string[];
  matchCount: number;
  /** Znodes whose children this session may not list. */
  unreadableCount: number;
  status: 'searching' | 'needsEnter' | 'done';
  problem: string | null;
}

export class ZnodeSearch {
  text = $state('');
  result: SearchResult | null = $state(null);
  readonly work = new WorkState();
  readonly #getClient: () => ZooKeeper;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(getClient: () => ZooKeeper) {
    this.#getClient = getClient;
  }

  setText(text: string): void {
    this.text = text;
    clearTimeout(this.#timer);
    if (text.trim() === '') this.#cancel();
    else this.#timer = setTimeout(() => void this.run(MAX_INSTANT_ZNODE_COUNT), TYPING_PAUSE_MS);
  }

  /** Repeats the search if it has failed, for example because there was no quorum. */
  retry(): void {
    if ((this.result?.problem ?? null) !== null) this.setText(this.text);
  }

  clear(): void {
    this.setText('');
  }

  /** Searches, unless the tree has more than `maxZnodeCount` znodes. */
  async run(maxZnodeCount = Infinity): Promise<void> {
    clearTimeout(this.#timer);
    this.#cancel();
    const query = this.text.trim();
    if (query === '') return;
    const client = this.#getClient();
    // A cancelled search keeps writing to its own result, which is no longer shown.
    const result: SearchResult = $state({
      query,
      paths: [],
      matchCount: 0,
      unreadableCount: 0,
      status: 'searching',
      problem: null,
    });
    this.result = result;
    result.problem = await problemOf(() =>
      this.work.run('Searching', null, async (task) => {
        if (maxZnodeCount < Infinity && (await client.getAllChildrenNumber('/')) > maxZnodeCount) {
          result.status = 'needsEnter';
          return;
        }
        await listSubtree(client, '/', task, {
          onpaths: (paths) => addMatches(result, paths),
          onunreadable: () => (result.unreadableCount += 1),
        });
      }),
    );
    if (result.status === 'searching') result.status = 'done';
  }

  #cancel(): void {
    this.work.cancel();
    this.result = null;
  }
}

function addMatches(result: SearchResult, paths: readonly string[]): void {
  const query = result.query.toLowerCase();
  const matches = paths.filter((path) => matchesName(path.toLowerCase(), query));
  result.matchCount += matches.length;
  if (matches.length > 0 && result.paths.length < MAX_LISTED_COUNT) {
    result.paths = [...result.paths, ...matches].slice(0, MAX_LISTED_COUNT);
  }
}

/**
 * Whether the query matches a part of the path that includes some of the znode's own name.
 * Otherwise a matching parent would bring in all its descendants.
 */
function matchesName(path: string, query: string): boolean {
  const at = path.lastIndexOf(query);
  return at >= 0 && at + query.length > path.lastIndexOf('/');
}
