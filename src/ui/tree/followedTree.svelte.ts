/**
 * The open part of the servers' tree, kept current by one recursive watch on the root. If the selected node has
 * changed, the page is told to read it again.
 */

import { SvelteMap, SvelteSet } from 'svelte/reactivity';
import type { WatchedEvent, ZooKeeper } from '../../client/zooKeeper.ts';
import { parentPath } from '../../core/tree/paths.ts';
import type { Stat } from '../../core/wire/dataRecords.ts';
import { AddWatchMode, EventType } from '../../core/wire/watchTypes.ts';
import { frameBudget } from '../scheduling/frameBudget.ts';
import { ListWatches } from './listWatches.ts';
import { isNoNode, problemOf } from '../znodes/problemText.ts';
import { SortingLists } from './sortingLists.ts';
import { ChangeBatch, withChanges } from '../znodes/treeChanges.ts';
import { nameOf } from '../znodes/nodeNames.ts';
import { TreeRows } from '../znodes/treeRows.ts';

/** Beats of the frame budget between two updates of the tree. Nobody reads faster, and drawing slows the server. */
const CATCH_UP_BEAT_COUNT = 2;
/** How long a changed row stays highlighted. */
const CHANGED_MARK_MS = 1_500;

export interface FollowingPage {
  isSelected(path: string): boolean;
  /** The tree is current again. */
  caughtUp(isSelectedChanged: boolean): Promise<void>;
  /** The tree could not be read. `problem` says why, in words. */
  failed(problem: string): void;
}

export class FollowedTree {
  /** The nodes to highlight, since they have just changed. */
  readonly changed = new SvelteSet<string>();
  readonly rows: TreeRows = $derived.by(() => new TreeRows(this.#children, this.#expanded));
  readonly #client: ZooKeeper;
  readonly #page: FollowingPage;
  readonly #children = new SvelteMap<string, readonly string[]>();
  readonly #sorting = new SortingLists();
  readonly #expanded: SvelteSet<string>;
  /** The closed nodes that are visible. */
  #visibleClosed: readonly string[] = [];
  /** Nodes that have children which were not read yet. */
  readonly #unreadParents = new SvelteSet<string>();
  #watching = false;
  readonly #changes = new ChangeBatch();
  readonly #lists: ListWatches;
  #catchUpPlanned = false;

  constructor(client: ZooKeeper, expanded: readonly string[], page: FollowingPage) {
    this.#client = client;
    this.#expanded = new SvelteSet(expanded);
    this.#page = page;
    this.#lists = new ListWatches(client, () => this.#planCatchUp());
  }

  get expanded(): readonly string[] {
    return [...this.#expanded];
  }

  async toggle(path: string): Promise<void> {
    if (this.#expanded.delete(path)) return;
    this.#expanded.add(path);
    await this.#readChildren(path);
  }

  /**
   * Finds out which of these nodes have children. Once for each node is enough, since the watch reports later changes.
   */
  look(paths: readonly string[]): void {
    this.#visibleClosed = paths;
    if (!this.#watching || this.#client.state !== 'connected') return;
    const unknown = paths.filter(
      (path) => !this.#children.has(path) && !this.#unreadParents.has(path),
    );
    void problemOf(async () => {
      await Promise.all(unknown.map((path) => this.#readStat(path)));
    }).then((problem) => {
      if (problem !== null) this.#page.failed(problem);
    });
  }

  async openAncestors(path: string): Promise<void> {
    const ancestors: string[] = [];
    for (let at = path; at !== '/'; at = parentPath(at)) ancestors.unshift(parentPath(at));
    for (const [index, parent] of ancestors.entries()) {
      this.#expanded.add(parent);
      const next = nameOf(ancestors[index + 1] ?? path);
      // The watch event of a new node may still be on its way.
      if (this.#children.get(parent)?.includes(next) !== true) await this.#readChildren(parent);
    }
  }

  /** Updates whether a node has children. The watch keeps the children of open nodes current. */
  applyStat(path: string, { numChildren }: Pick<Stat, 'numChildren'>): void {
    if (numChildren === 0) this.#children.set(path, []);
    else if (!this.#expanded.has(path)) {
      this.#unreadParents.add(path);
      if (this.#children.get(path)?.length === 0) this.#children.delete(path);
    }
  }

  /** Reads all open nodes. Called after each connect. */
  async start(): Promise<void> {
    // Only once, since the client sets the watch again on every new connection.
    if (!this.#watching) {
      await this.#client.addWatch('/', AddWatchMode.PERSISTENT_RECURSIVE, (event) =>
        this.#follow(event),
      );
      this.#watching = true;
    }
    // There were no events without a connection, so closed nodes may have changed too.
    this.#unreadParents.clear();
    this.#lists.reset();
    for (const path of [...this.#children.keys()]) {
      if (!this.#expanded.has(path)) this.#children.delete(path);
    }
    for (const path of [...this.#expanded]) await this.#readChildren(path);
    this.look(this.#visibleClosed);
  }

  /** Collects a change. The tree is updated a few times a second, and not at all while the page is hidden. */
  #follow(event: WatchedEvent): void {
    if (event.type === EventType.None) return;
    if (event.type === EventType.NodeDeleted) this.forget(event.path);
    const parent = parentPath(event.path);
    if (event.type !== EventType.NodeDataChanged) this.#lists.explain(parent);
    // It may have been the last child.
    if (event.type === EventType.NodeDeleted) this.#unreadParents.delete(parent);
    if (this.#expanded.has(parent)) this.#changes.path(event.path);
    const isRead = this.#children.has(parent) || this.#sorting.has(parent);
    if (isRead && event.type !== EventType.NodeDataChanged) {
      this.#changes.child(event.path, event.type !== EventType.NodeDeleted);
    }
    if (this.#page.isSelected(event.path) || this.#page.isSelected(parent)) {
      this.#changes.selected();
    }
    this.#planCatchUp();
  }

  #planCatchUp(): void {
    if (this.#catchUpPlanned) return;
    this.#catchUpPlanned = true;
    setTimeout(
      () => frameBudget.draw(() => void this.#catchUp()),
      CATCH_UP_BEAT_COUNT * frameBudget.allowance.beatMs,
    );
  }

  async #catchUp(): Promise<void> {
    let isSelectedChanged = false;
    const problem = await problemOf(async () => {
      isSelectedChanged = await this.#applyChanges();
    });
    if (problem === null) await this.#page.caughtUp(isSelectedChanged);
    else this.#page.failed(problem);
  }

  /** Returns whether the selected node must be read again. */
  async #applyChanges(): Promise<boolean> {
    // Changes can only be applied to sorted lists.
    if (this.#sorting.isBusy) await this.#sorting.all();
    this.#catchUpPlanned = false;
    const { paths, parents, selected } = this.#changes.take();
    this.#highlight(paths);
    for (const [parent, changes] of parents) {
      const names = this.#children.get(parent);
      if (names !== undefined) this.#children.set(parent, withChanges(names, changes));
    }
    for (const parent of this.#lists.take()) await this.#readChildren(parent);
    this.look(this.#visibleClosed);
    return selected;
  }

  forget(path: string): void {
    this.#sorting.forget(path);
    this.#children.delete(path);
    this.#unreadParents.delete(path);
    this.#expanded.delete(path);
  }

  #highlight(paths: readonly string[]): void {
    for (const path of paths) this.changed.add(path);
    setTimeout(() => {
      frameBudget.draw(() => {
        for (const path of paths) this.changed.delete(path);
      });
    }, CHANGED_MARK_MS);
  }

  async #readStat(path: string): Promise<void> {
    const stat = await this.#client.exists(path);
    if (stat !== null && !this.#children.has(path)) this.applyStat(path, stat);
  }

  async #readChildren(path: string): Promise<void> {
    try {
      await this.#lists.watch(path);
      const { children } = await this.#client.getChildren(path);
      await this.#sorting.sort(path, children, (names) => this.#children.set(path, names));
    } catch (error) {
      if (!isNoNode(error)) throw error;
      this.forget(path);
    }
  }
}
