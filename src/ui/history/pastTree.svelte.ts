/**
 * The tree at a past moment, from a history in a Worker. It holds the children of open nodes only, and at each step
 * fetches only their changes.
 */

import { parentPath } from '../../core/tree/paths.ts';
import { SvelteMap, SvelteSet } from 'svelte/reactivity';
import type { TreeHistoryView, TreeViewRequest } from '../../inspect/data/treeHistory.ts';
import { type RowMark, type ShownTree, TreeRows } from '../znodes/treeRows.ts';
import { marksOf, namesAfter } from './momentPages.ts';

const NOTHING_CHANGED: ReadonlySet<string> = new Set();
/** Maximum number of nodes that are made visible because a transaction has changed them. */
const MAX_REVEALED_COUNT = 20;

/** The source of a history's pages. */
export interface PastPages<P extends TreeHistoryView> {
  page(wish: TreeViewRequest): Promise<P>;
}

export class PastTree<P extends TreeHistoryView = TreeHistoryView> implements ShownTree {
  page: P | null = $state.raw(null);
  selectedPath = $state('/');
  /** Whether each step selects the first node that its transaction changed. */
  followsChanges = $state(true);
  readonly changed = NOTHING_CHANGED;
  readonly #children = new SvelteMap<string, readonly string[]>();
  readonly #expanded = new SvelteSet<string>(['/']);
  readonly rows: TreeRows = $derived.by(() => new TreeRows(this.#children, this.#expanded));
  readonly #marks: ReadonlyMap<string, RowMark> = $derived(marksOf(this.page?.marks ?? []));

  #history: PastPages<P> | null = null;
  /** The closed nodes that are visible. Each page says which of them have children. */
  #visibleClosed: readonly string[] = [];
  /** The ones that the last request contained. */
  #requestedClosed: readonly string[] = [];
  #moment = 0;
  #isRequesting = false;
  /** Something has changed since the running request was sent. */
  #isOutdated = false;
  /** Counts the histories, so that answers of an earlier one are dropped. */
  #generation = 0;
  readonly #failed: (error: unknown) => void;

  constructor(failed: (error: unknown) => void) {
    this.#failed = failed;
  }

  /** Switches to another history and drops everything from the one before. */
  use(history: PastPages<P>): void {
    this.#history = history;
    this.#generation += 1;
    // The previous history's Worker may have ended without an answer.
    this.#isRequesting = false;
    this.#children.clear();
    this.#requestedClosed = [];
    this.page = null;
  }

  get moment(): number {
    return this.#moment;
  }

  markOf(path: string): RowMark | null {
    return this.#marks.get(path) ?? null;
  }

  show(moment: number): Promise<void> {
    this.#moment = moment;
    return this.#refresh();
  }

  look(paths: readonly string[]): void {
    this.#visibleClosed = paths;
    if (paths.some((path) => !this.#requestedClosed.includes(path))) void this.#refresh();
  }

  async select(path: string): Promise<void> {
    this.selectedPath = path;
    await this.#refresh();
  }

  async toggle(path: string): Promise<void> {
    if (this.#expanded.delete(path)) return;
    this.#expanded.add(path);
    await this.#refresh();
  }

  /** Opens all ancestors of a node and selects it. */
  async reveal(path: string): Promise<void> {
    this.#openAncestors(path);
    await this.select(path);
  }

  #openAncestors(path: string): void {
    for (let above = path; above !== '/';) {
      above = parentPath(above);
      this.#expanded.add(above);
    }
  }

  /** While a request runs, only the newest one waits; a dragged slider skips the moments between. */
  async #refresh(): Promise<void> {
    this.#isOutdated = true;
    if (this.#isRequesting) return;
    this.#isRequesting = true;
    const generation = this.#generation;
    try {
      while (this.#isOutdated && generation === this.#generation) {
        this.#isOutdated = false;
        await this.#requestPage(generation);
      }
    } catch (error) {
      if (generation === this.#generation) this.#failed(error);
    } finally {
      if (generation === this.#generation) this.#isRequesting = false;
    }
  }

  async #requestPage(generation: number): Promise<void> {
    const history = this.#history;
    if (history === null) return;
    const moment = this.#moment;
    const open = [...this.#expanded];
    this.#requestedClosed = this.#visibleClosed;
    const page = await history.page({
      moment,
      since: this.page?.moment ?? 0,
      known: open.filter((path) => this.#children.has(path)),
      unknown: open.filter((path) => !this.#children.has(path)),
      closed: this.#visibleClosed.filter((path) => !this.#expanded.has(path)),
      selected: this.selectedPath,
    });
    if (generation !== this.#generation) return;
    const isStep = this.page?.moment !== page.moment;
    this.#apply(page);
    if (isStep && this.followsChanges) this.#revealChanges(page);
  }

  #apply(page: P): void {
    // Pages contain no changes of closed nodes, so their children are read again when they are opened.
    for (const path of [...this.#children.keys()]) {
      if (!page.children.some(([updated]) => updated === path)) this.#children.delete(path);
    }
    for (const [path, update] of page.children) {
      if (update === null) this.#children.delete(path);
      else this.#children.set(path, namesAfter(this.#children.get(path) ?? [], update));
    }
    this.page = page;
  }

  #revealChanges({ marks }: TreeHistoryView): void {
    const [first] = marks;
    if (first === undefined) return;
    for (const { path } of marks.slice(0, MAX_REVEALED_COUNT)) this.#openAncestors(path);
    this.selectedPath = first.path;
    this.#isOutdated = true;
  }
}
