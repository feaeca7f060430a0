/**
 * The tree at one position of a transaction log that a Worker holds. It keeps only the children of expanded znodes, and
 * fetches only their changes at each step.
 */

import { parentPath } from '../../../core/tree/paths.ts';
import { SvelteMap, SvelteSet } from 'svelte/reactivity';
import type { ChildNamesUpdate } from '../../../inspect/data/shownChildren.ts';
import type {
  ChangeRow,
  TreeHistoryView,
  TreeViewRequest,
} from '../../../inspect/data/treeHistory.ts';
import { withChanges } from '../../views/znodes/treeChanges.ts';
import {
  type RowMark,
  type ShownTree,
  type TreeRow,
  TreeRows,
} from '../../views/znodes/treeRows.ts';

const MARKS: Readonly<Record<ChangeRow['kind'], RowMark>> = {
  created: 'added',
  deleted: 'removed',
  replaced: 'recreated',
  changed: 'changed',
  children: 'changed',
};

const NOTHING_CHANGED: ReadonlySet<string> = new Set();
/** How many of the znodes that a transaction changed are revealed. */
const MAX_REVEALED_COUNT = 20;

interface PageSource<P extends TreeHistoryView> {
  page(request: TreeViewRequest): Promise<P>;
}

export class PastTree<P extends TreeHistoryView = TreeHistoryView> implements ShownTree {
  page: P | null = $state.raw(null);
  selectedPath = $state('/');
  /** Whether each step selects the first znode that its transaction changed. */
  followsChanges = $state(true);
  /** Whether the list of nearby transactions leaves out sessions. */
  foldsSessions = $state(true);
  readonly changed = NOTHING_CHANGED;
  readonly #children = new SvelteMap<string, readonly string[]>();
  readonly #expanded = new SvelteSet<string>(['/']);
  readonly rows: TreeRows = $derived.by(() => new TreeRows(this.#children, this.#expanded));
  readonly #marks: ReadonlyMap<string, RowMark> = $derived(
    new SvelteMap(this.page?.marks.map(({ path, kind }) => [path, MARKS[kind]])),
  );

  #history: PageSource<P> | null = null;
  /** The collapsed znodes on screen. Each reply of the Worker says which of them have children. */
  #visibleCollapsed: readonly string[] = [];
  /** The collapsed znodes that the last request asked about. */
  #requestedCollapsed: readonly string[] = [];
  #position = 0;
  #isRequesting = false;
  /** Something has changed since the running request was sent. */
  #isOutdated = false;
  /** Counts the histories, so that replies from an earlier one are dropped. */
  #generation = 0;
  readonly #onerror: (error: unknown) => void;

  constructor(onerror: (error: unknown) => void) {
    this.#onerror = onerror;
  }

  /** Switches to another history and drops all state of the previous history. */
  use(history: PageSource<P>): void {
    this.#history = history;
    this.#generation += 1;
    // Stop waiting for a running request, because the previous history's Worker may have ended
    // without replying.
    this.#isRequesting = false;
    this.#children.clear();
    this.#requestedCollapsed = [];
    this.page = null;
  }

  get position(): number {
    return this.#position;
  }

  markOf(path: string): RowMark | null {
    return this.#marks.get(path) ?? null;
  }

  show(position: number): Promise<void> {
    this.#position = position;
    return this.#refresh();
  }

  /** Selects a znode and keeps it selected while the position changes. Call it before the first `show`. */
  pin(path: string): void {
    this.followsChanges = false;
    this.#expandAncestors(path);
    this.selectedPath = path;
  }

  setVisibleRows(rows: readonly TreeRow[]): void {
    const paths = rows.map(({ path }) => path).filter((path) => !this.#expanded.has(path));
    this.#visibleCollapsed = paths;
    if (paths.some((path) => !this.#requestedCollapsed.includes(path))) void this.#refresh();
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

  async toggleSessions(): Promise<void> {
    this.foldsSessions = !this.foldsSessions;
    await this.#refresh();
  }

  /** Expands all ancestors of a znode and selects it. */
  async reveal(path: string): Promise<void> {
    this.#expandAncestors(path);
    await this.select(path);
  }

  #expandAncestors(path: string): void {
    for (let above = path; above !== '/';) {
      above = parentPath(above);
      this.#expanded.add(above);
    }
  }

  /** Sends one request at a time, so dragging the slider skips the positions in between. */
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
      if (generation === this.#generation) this.#onerror(error);
    } finally {
      if (generation === this.#generation) this.#isRequesting = false;
    }
  }

  async #requestPage(generation: number): Promise<void> {
    const history = this.#history;
    if (history === null) return;
    const moment = this.#position;
    const open = [...this.#expanded];
    this.#requestedCollapsed = this.#visibleCollapsed;
    const page = await history.page({
      moment,
      since: this.page?.moment ?? 0,
      known: open.filter((path) => this.#children.has(path)),
      unknown: open.filter((path) => !this.#children.has(path)),
      closed: this.#visibleCollapsed.filter((path) => !this.#expanded.has(path)),
      selected: this.selectedPath,
      foldsSessions: this.foldsSessions,
    });
    if (generation !== this.#generation) return;
    const isStep = this.page?.moment !== page.moment;
    this.#apply(page);
    if (isStep && this.followsChanges) this.#revealChanges(page);
  }

  #apply(page: P): void {
    // The Worker's replies contain no changes for collapsed znodes. Forget their children, so that
    // they are read again on expanding.
    for (const path of [...this.#children.keys()]) {
      if (!page.children.some(([updated]) => updated === path)) this.#children.delete(path);
    }
    for (const [path, update] of page.children) {
      if (update === null) this.#children.delete(path);
      else this.#children.set(path, applyUpdate(this.#children.get(path) ?? [], update));
    }
    this.page = page;
  }

  #revealChanges({ marks }: TreeHistoryView): void {
    const [first] = marks;
    if (first === undefined) return;
    for (const { path } of marks.slice(0, MAX_REVEALED_COUNT)) this.#expandAncestors(path);
    this.selectedPath = first.path;
    this.#isOutdated = true;
  }
}

function applyUpdate(names: readonly string[], update: ChildNamesUpdate): readonly string[] {
  if (update.kind === 'all') return update.names;
  if (update.added.length + update.removed.length === 0) return names;
  return withChanges(names, { added: new Set(update.added), removed: new Set(update.removed) });
}
