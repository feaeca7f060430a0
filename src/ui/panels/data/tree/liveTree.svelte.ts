/** The expanded part of the data tree, kept current by one recursive watch on the root. */

import { SvelteMap, SvelteSet } from 'svelte/reactivity';
import type { WatchedEvent, ZooKeeper } from '../../../../client/zooKeeper.ts';
import { childPath, parentPath } from '../../../../core/tree/paths.ts';
import type { Stat } from '../../../../core/wire/dataRecords.ts';
import { AddWatchMode, EventType } from '../../../../core/wire/watchTypes.ts';
import { frameBudget } from '../../../base/scheduling/frameBudget.ts';
import { eachOf, unwatched } from '../../../base/scheduling/longWork.ts';
import { isNoAuth, isNoNode, readProblemOf } from '../../../views/znodes/problemText.ts';
import { ChangeBatch, withChanges } from '../../../views/znodes/treeChanges.ts';
import { TreeRows } from '../../../views/znodes/treeRows.ts';
import { ancestorsOf, nameOf } from '../../../views/znodes/znodeNames.ts';
import { ChildListWatches, PendingSorts } from './childLists.ts';
import { isBookkeeping, isSmallTree, SMALL_TREE_COUNT } from './newZnodes.ts';
import { type Preview, Previews } from './previews.ts';

/**
 * The tree updates at most once per this many updates of the other live views (see
 * `frameBudget.ts`). Rendering more often would slow the server in this tab.
 */
const BEATS_PER_UPDATE = 2;
const FLASH_MS = 1_500;

export interface LiveTreeListener {
  isSelected(path: string): boolean;
  onupdate(isSelectedChanged: boolean): Promise<void>;
  onproblem(problem: string): void;
}

/** What the tree last showed. A new session displays it until it has read the tree itself. */
export interface KnownTree {
  readonly expanded: readonly string[];
  /** The paths in `expanded` that were expanded automatically, not by the user. */
  readonly unfolded: readonly string[];
  /** Collapsed by the user. */
  readonly collapsed: readonly string[];
  /** The zxid at which this tab first read the tree. Later znodes are new to the user. */
  readonly firstZxid: bigint | null;
  readonly children: ReadonlyMap<string, readonly string[]>;
  readonly previews: ReadonlyMap<string, Preview>;
}

export class LiveTree {
  /** The rows that flash. */
  readonly changed = new SvelteSet<string>();
  readonly rows: TreeRows = $derived.by(() => new TreeRows(this.#children, this.#expanded));
  /** The znode that was revealed last. */
  newestPath: string | null = $state(null);
  readonly previews: Previews;
  readonly #client: ZooKeeper;
  readonly #listener: LiveTreeListener;
  readonly #children: SvelteMap<string, readonly string[]>;
  readonly #expanded: SvelteSet<string>;
  readonly #unfolded: SvelteSet<string>;
  readonly #collapsed: SvelteSet<string>;
  /** The parents of the znodes to reveal with the next update, each with the row to scroll to. */
  readonly #grown = new SvelteMap<string, string>();
  readonly #sorts = new PendingSorts();
  readonly #changes = new ChangeBatch();
  readonly #listWatches: ChildListWatches;
  #firstZxid: bigint | null;
  #isWatching = false;
  #isUpdateScheduled = false;
  #lastUpdateMs = -Infinity;

  constructor(client: ZooKeeper, known: KnownTree, listener: LiveTreeListener) {
    this.#client = client;
    this.#listener = listener;
    this.#children = new SvelteMap(known.children);
    this.#expanded = new SvelteSet(known.expanded);
    this.#unfolded = new SvelteSet(known.unfolded);
    this.#collapsed = new SvelteSet(known.collapsed);
    this.#firstZxid = known.firstZxid;
    this.#listWatches = new ChildListWatches(client, () => this.#scheduleUpdate());
    this.previews = new Previews(client, known.previews, {
      onstat: (path, stat) => {
        if (!this.#children.has(path)) this.applyStat(path, stat);
      },
      onread: (path, stat) => this.#noteUnseenChildren(path, stat),
      onproblem: (problem) => listener.onproblem(problem),
    });
  }

  get known(): KnownTree {
    const [children, previews] = [this.#children, this.previews.byPath];
    return {
      expanded: [...this.#expanded],
      unfolded: [...this.#unfolded],
      collapsed: [...this.#collapsed],
      firstZxid: this.#firstZxid,
      children,
      previews,
    };
  }

  /** Reads the expanded znodes. Call after each connect. */
  async load(): Promise<void> {
    // Add the watch only once, because the client restores it on every reconnect.
    if (!this.#isWatching) {
      await this.#client.addWatch('/', AddWatchMode.PERSISTENT_RECURSIVE, (event) =>
        this.#collect(event),
      );
      this.#isWatching = true;
    }
    const { lastZxid } = this.#client;
    // No events arrive while disconnected, so anything may have changed.
    this.#listWatches.reset();
    for (const path of [...this.#children.keys()]) {
      if (!this.#expanded.has(path)) this.#children.delete(path);
    }
    for (const path of [...this.#expanded]) await this.#readChildrenIfAllowed(path);
    this.refreshPreviews();
    if (this.#firstZxid === null && (await isSmallTree(this.#client))) await this.#unfoldBelow('/');
    this.#firstZxid ??= lastZxid;
  }

  /**
   * Expands the subtree. A small tree opens expanded, so that a reopened tab shows that the data
   * has survived.
   */
  async #unfoldBelow(parent: string): Promise<void> {
    const unfold = async (path: string): Promise<void> => {
      const preview = await this.previews.read(path);
      if (!preview?.stat?.numChildren || isBookkeeping(path, preview) || this.#collapsed.has(path))
        return;
      await this.#unfold(path);
      await this.#unfoldBelow(path);
    };
    const names = this.#children.get(parent) ?? [];
    await Promise.all(names.map((name) => unfold(childPath(parent, name))));
  }

  async #unfold(path: string): Promise<void> {
    if (!this.#expanded.has(path)) this.#unfolded.add(path);
    this.#expanded.add(path);
    await this.#readChildrenIfAllowed(path);
  }

  keepOpen(path: string): boolean {
    return this.#unfolded.delete(path);
  }

  async toggle(path: string): Promise<void> {
    this.#unfolded.delete(path);
    if (this.#expanded.delete(path)) return void this.#collapsed.add(path);
    this.#collapsed.delete(path);
    this.#expanded.add(path);
    await this.#readChildren(path);
  }

  async expandAncestors(path: string): Promise<void> {
    const ancestors = ancestorsOf(path);
    for (const [index, parent] of ancestors.entries()) {
      this.#collapsed.delete(parent);
      this.#unfolded.delete(parent);
      this.#expanded.add(parent);
      const next = nameOf(ancestors[index + 1] ?? path);
      // Read the children again if the name is missing. The watch event for a new znode may still
      // be in flight.
      if (this.#children.get(parent)?.includes(next) !== true) await this.#readChildren(parent);
    }
  }

  setVisible(paths: readonly string[]): void {
    this.previews.setVisible(paths);
    if (this.#isWatching) void this.previews.refresh();
  }

  refreshPreviews(): void {
    this.previews.invalidateAll();
    void this.previews.refresh();
  }

  /** Reads the rows again, and collapses the znodes whose children this session may no longer list. */
  async recheckAccess(): Promise<void> {
    this.refreshPreviews();
    await eachOf([...this.#expanded], unwatched, (path) =>
      this.#client.exists(path).catch((error: unknown) => {
        if (!isNoAuth(error)) throw error;
        this.forget(path);
      }),
    );
  }

  /** Records whether a znode is a leaf, without listing its children. */
  applyStat(path: string, { numChildren }: Pick<Stat, 'numChildren'>): void {
    const isKnownLeaf = this.#children.get(path)?.length === 0;
    if (numChildren === 0 && !isKnownLeaf) this.#children.set(path, []);
    else if (numChildren > 0 && isKnownLeaf && !this.#expanded.has(path)) {
      this.#children.delete(path);
    }
  }

  forget(path: string): void {
    this.#sorts.cancel(path);
    this.#children.delete(path);
    this.#expanded.delete(path);
    this.#unfolded.delete(path);
    this.#collapsed.delete(path);
  }

  flash(paths: readonly string[]): void {
    const fresh = paths.filter((path) => !this.changed.has(path));
    if (fresh.length === 0) return;
    for (const path of fresh) this.changed.add(path);
    setTimeout(() => {
      frameBudget.draw(() => {
        for (const path of fresh) this.changed.delete(path);
      });
    }, FLASH_MS);
  }

  /** Changes are applied a few times a second. */
  #collect({ type, path }: WatchedEvent): void {
    if (type === EventType.None) return;
    const parent = parentPath(path);
    if (type === EventType.NodeDeleted) this.forget(path);
    // A change inside a collapsed znode flashes that znode.
    else this.#changes.path(ancestorsOf(path).find((each) => !this.#expanded.has(each)) ?? path);
    this.previews.invalidate(path);
    if (type === EventType.NodeCreated) this.#noteGrowth(parent, path);
    if (type !== EventType.NodeDataChanged) {
      this.#listWatches.childReported(parent);
      if (this.#children.has(parent) || this.#sorts.has(parent)) {
        this.#changes.child(path, type === EventType.NodeCreated);
      } else if (type === EventType.NodeDeleted) {
        // Read the parent again, because its stat shows whether this was its last child.
        this.previews.invalidate(parent);
      }
    }
    if (this.#listener.isSelected(path) || this.#listener.isSelected(parent)) {
      this.#changes.selected();
    }
    this.#scheduleUpdate();
  }

  #noteGrowth(parent: string, path: string): void {
    if (this.#grown.size < SMALL_TREE_COUNT) this.#grown.set(parent, path);
  }

  /**
   * No event reports a znode that was created while this tab was cut off, so detect such znodes
   * from the parent's stat.
   */
  #noteUnseenChildren(path: string, { pzxid, cversion, numChildren }: Stat): void {
    // A delete also advances `pzxid`. Rule deletes out by `cversion`, which equals the number of
    // children only if none was ever deleted.
    const hasGrown =
      numChildren > 0 && cversion === numChildren && pzxid > (this.#firstZxid ?? pzxid);
    if (!hasGrown || this.#expanded.has(path) || !this.#mayUnfold(path)) return;
    this.#noteGrowth(path, path);
    this.#scheduleUpdate();
  }

  #mayUnfold(path: string): boolean {
    return (
      this.rows.length <= SMALL_TREE_COUNT &&
      [...ancestorsOf(path), path].every(
        (each) =>
          !this.#collapsed.has(each) && !isBookkeeping(each, this.previews.byPath.get(each)),
      )
    );
  }

  async #revealNewZnodes(): Promise<void> {
    const grown = [...this.#grown].filter(([parent]) => this.#mayUnfold(parent));
    this.#grown.clear();
    const folded = grown
      .flatMap(([parent]) => [...ancestorsOf(parent), parent])
      .filter((path) => !this.#expanded.has(path));
    if (folded.length > 0 && !(await isSmallTree(this.#client))) return;
    for (const path of folded) {
      // The user may have collapsed the znode in the meantime.
      if (this.#expanded.has(path) || !this.#mayUnfold(path)) continue;
      await this.#unfold(path);
    }
    const paths = grown.map(([, path]) => path);
    this.flash(paths);
    this.newestPath = paths.at(-1) ?? this.newestPath;
  }

  #scheduleUpdate(): void {
    if (this.#isUpdateScheduled) return;
    this.#isUpdateScheduled = true;
    // After a quiet period there is no extra delay, so a single write appears together with its
    // message and its log cells.
    const dueMs = this.#lastUpdateMs + BEATS_PER_UPDATE * frameBudget.allowance.beatMs;
    const delayMs = Math.max(0, dueMs - performance.now());
    setTimeout(() => frameBudget.draw(() => void this.#update()), delayMs);
  }

  async #update(): Promise<void> {
    // Changes can only be applied to sorted lists.
    if (this.#sorts.isBusy) await this.#sorts.waitForAll();
    this.#isUpdateScheduled = false;
    this.#lastUpdateMs = performance.now();
    const { paths, parents, selected } = this.#changes.take();
    this.flash(paths);
    for (const [parent, changes] of parents) {
      const names = this.#children.get(parent);
      if (names !== undefined) this.#children.set(parent, withChanges(names, changes));
    }
    void this.previews.refresh();
    const problem = await readProblemOf(async () => {
      for (const parent of this.#listWatches.takeOutdated())
        await this.#readChildrenIfAllowed(parent);
      await this.#revealNewZnodes();
    });
    if (problem === null) await this.#listener.onupdate(selected);
    else this.#listener.onproblem(problem);
  }

  async #readChildrenIfAllowed(path: string): Promise<void> {
    await this.#readChildren(path).catch((error: unknown) => {
      // `NoAuth` needs no error message, because the znode is collapsed by now, and its row says
      // "no access".
      if (!isNoAuth(error)) throw error;
    });
  }

  async #readChildren(path: string): Promise<void> {
    try {
      await this.#listWatches.watch(path);
      const { children } = await this.#client.getChildren(path);
      await this.#sorts.sort(path, children, (names) => this.#children.set(path, names));
    } catch (error) {
      if (isNoNode(error) || isNoAuth(error)) this.forget(path);
      if (!isNoNode(error)) throw error;
    }
  }
}
