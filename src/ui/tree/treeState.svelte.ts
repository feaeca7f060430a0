/**
 * The state of the data tree's view: the selected node, and the user's actions such as saving, deleting and undoing. It
 * reads and writes only through the ZooKeeper client.
 */

import { parentPath } from '../../core/tree/paths.ts';
import type { CreateOptions, ZooKeeper } from '../../client/zooKeeper.ts';
import type { Stat } from '../../core/wire/dataRecords.ts';
import { tellDeed } from '../state/deeds.ts';
import { frameBudget } from '../scheduling/frameBudget.ts';
import { FollowedTree } from './followedTree.svelte.ts';
import { isConnectionLoss, isNoNode, isNotEmpty, problemOf } from '../znodes/problemText.ts';
import type { LongWork } from '../scheduling/longWork.ts';
import { OneShotWatches, type PastWatches, type WatchKind } from './oneShotWatches.svelte.ts';
import { deleteSubtree, readSubtree } from './subtree.ts';
import type { Subtree } from './subtreeFile.ts';
import type { TreeRows } from '../znodes/treeRows.ts';
import { OutdatedUndo, type Undo, undoOfDeletion, undoOfSave } from './undo.ts';
import { lossesOf } from './undoLosses.ts';

export interface SelectedNode {
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly stat: Stat;
  /** The node was deleted after this was read. */
  readonly isGone: boolean;
}

/** The part of the state that remains when a new session replaces the old one. */
export interface TreePlace {
  readonly selectedPath: string;
  readonly expanded: readonly string[];
  /** The selected node as last read. */
  readonly node: SelectedNode | null;
  readonly undo: Undo | null;
  readonly watches: PastWatches;
}

const AT_THE_ROOT: TreePlace = {
  selectedPath: '/',
  expanded: ['/'],
  node: null,
  undo: null,
  watches: { fired: [], endedCount: 0 },
};

export class TreeState {
  selectedPath: string = $state('/');
  node: SelectedNode | null = $state.raw(null);
  /** Why the user's last action failed, in words, or else why the tree could not be read. */
  readonly problem: string | null = $derived.by(() => this.#actionProblem ?? this.#readProblem);
  readonly watches: OneShotWatches;
  /** For the last action that overwrote or deleted data. */
  undo: Undo | null = $state.raw(null);
  readonly client: ZooKeeper;

  #actionProblem: string | null = $state(null);
  #readProblem: string | null = $state(null);
  readonly #followed: FollowedTree;
  /** Numbers the reads of the selected node. One that waits to be drawn must not replace a newer one. */
  #readCount = 0;
  #shownRead = 0;

  constructor(client: ZooKeeper, place = AT_THE_ROOT) {
    this.client = client;
    this.selectedPath = place.selectedPath;
    this.node = place.node;
    this.undo = place.undo;
    this.watches = new OneShotWatches(place.watches);
    this.#followed = new FollowedTree(client, place.expanded, {
      isSelected: (path) => path === this.selectedPath,
      caughtUp: (isSelectedChanged) =>
        this.#update(async () => {
          if (isSelectedChanged) await this.#readSelected((show) => frameBudget.draw(show));
        }),
      failed: (problem) => (this.#readProblem = problem),
    });
  }

  get rows(): TreeRows {
    return this.#followed.rows;
  }

  get changed(): ReadonlySet<string> {
    return this.#followed.changed;
  }

  /** The node to which all actions apply. After a new selection this is the previous node until the new one is read. */
  get shownPath(): string {
    return this.node?.path ?? this.selectedPath;
  }

  get place(): TreePlace {
    const { selectedPath, node, undo, watches } = this;
    return { selectedPath, expanded: this.#followed.expanded, node, undo, watches: watches.past };
  }

  /** Reads the tree each time the client connects. Returns a function that stops it. */
  listen(): () => void {
    const start = (): void =>
      void this.#update(async () => {
        await this.#dropOutdatedUndo();
        await this.#followed.start();
        await this.#readSelected();
      });
    const stop = this.client.on('state', (state) => {
      if (state === 'connected') start();
    });
    if (this.client.state === 'connected') start();
    return stop;
  }

  async toggle(path: string): Promise<void> {
    await this.#attempt(() => this.#followed.toggle(path));
  }

  look(paths: readonly string[]): void {
    this.#followed.look(paths);
  }

  async select(path: string): Promise<void> {
    this.selectedPath = path;
    if (await this.#attempt(() => this.#readSelected())) {
      tellDeed({ type: 'read', path: this.selectedPath });
    }
  }

  /** Clears the last action's error when the user starts a new one. */
  forgetProblem(): void {
    this.#actionProblem = null;
  }

  /** Opens all ancestors of a node and selects it. */
  async reveal(path: string): Promise<void> {
    await this.#attempt(async () => {
      await this.#followed.openAncestors(path);
      this.selectedPath = path;
      await this.#readSelected();
    });
  }

  /** Creates a node and selects it. Resolves with whether it succeeded. */
  async create(path: string, data: Uint8Array, options: CreateOptions): Promise<boolean> {
    return this.#attempt(async () => {
      const created = await this.client.create(path, data, options).catch(missingParentError(path));
      tellDeed({ type: 'created', path: created });
      await this.reveal(created);
    });
  }

  /** Saves the selected node's data, unless somebody has changed the node since it was read. */
  async save(data: Uint8Array): Promise<boolean> {
    const node = this.node;
    if (node === null) return false;
    return this.#attempt(async () => {
      const saved = await this.client.setData(node.path, data, node.stat.version);
      this.undo = undoOfSave(node.path, node.data, saved);
      await this.#readSelected();
    });
  }

  /** The number of nodes below a path; null after an error, which {@link problem} describes. */
  async countBelow(path: string): Promise<number | null> {
    let count: number | null = null;
    await this.#attempt(async () => {
      count = await this.client.getAllChildrenNumber(path);
    });
    return count;
  }

  /** Reads a node and all below it. Null after an error, which {@link problem} describes. */
  async read(path: string, work: LongWork): Promise<Subtree | null> {
    let subtree: Subtree | null = null;
    await this.#attempt(async () => {
      subtree = await readSubtree(this.client, path, work);
      if (subtree === null) throw new Error(`${path} is gone already.`);
    });
    return subtree;
  }

  /** What {@link undo} could not restore after a deletion. Null after an error, which {@link problem} describes. */
  async lossesOf(subtree: Subtree, work: LongWork): Promise<readonly string[] | null> {
    let losses: readonly string[] | null = null;
    await this.#attempt(async () => {
      losses = await lossesOf(this.client, subtree, work);
    });
    return losses;
  }

  /** Deletes the nodes of `subtree`, and makes that undoable even if it fails halfway. */
  async remove(subtree: Subtree, work: LongWork): Promise<boolean> {
    const path = subtree.root;
    return this.#attempt(async () => {
      let deletedCount = 0;
      const progress = (count: number): void => work.progress((deletedCount = count));
      try {
        await deleteSubtree(this.client, subtree, { ...work, progress });
      } catch (error) {
        if (deletedCount > 0 || isConnectionLoss(error)) {
          this.undo = undoOfDeletion(subtree, `A part of ${path} may be deleted.`);
        }
        if (!isNotEmpty(error)) throw error;
        const since = `Nodes were made below ${path} since it was read: delete it again to have them go too.`;
        throw new Error(since, { cause: error });
      }
      this.undo = undoOfDeletion(subtree);
      this.#followed.forget(path);
      if (this.selectedPath === path) this.selectedPath = parentPath(path);
      await this.#readSelected();
    });
  }

  /** Runs {@link undo}. If that fails it can be tried again. */
  async putBack(work: LongWork): Promise<boolean> {
    const undo = this.undo;
    if (undo === null) return false;
    return this.#attempt(async () => {
      try {
        await undo.run(this.client, work);
      } catch (error) {
        if (error instanceof OutdatedUndo) this.undo = null;
        throw error;
      }
      this.undo = null;
      await this.#readSelected();
    });
  }

  /** Sets one of ZooKeeper's one-shot watches on the shown node. */
  async watch(kind: WatchKind): Promise<boolean> {
    return this.#attempt(() => this.watches.set(this.client, kind, this.shownPath));
  }

  /** Nodes may have changed while there was no connection, and those of an ended session are gone. */
  async #dropOutdatedUndo(): Promise<void> {
    const undo = this.undo;
    if (undo === null) return;
    if ((await undo.isOutdated(this.client)) && this.undo === undo) this.undo = null;
  }

  /** `when` decides when the result is shown: at once after an action, or with the next drawing after an update. */
  async #readSelected(when: (show: () => void) => void = (show) => show()): Promise<void> {
    const path = this.selectedPath;
    const read = ++this.#readCount;
    const show = (node: SelectedNode): void =>
      when(() => {
        if (path !== this.selectedPath || read < this.#shownRead) return;
        this.#shownRead = read;
        this.node = node;
        if (!node.isGone) this.#followed.applyStat(path, node.stat);
      });
    try {
      show({ path, ...(await this.client.getData(path)), isGone: false });
    } catch (error) {
      if (!isNoNode(error)) {
        // The previous node's data must not appear under this path.
        if (path === this.selectedPath && this.node?.path !== path) this.node = null;
        throw error;
      }
      if (path !== this.selectedPath || path === '/') return;
      // Keeps a deleted node on the screen, since the user may be reading or editing it.
      if (this.node?.path === path) {
        show({ ...this.node, isGone: true });
        return;
      }
      this.selectedPath = parentPath(path);
      await this.#readSelected();
    }
  }

  /** Runs an action of the user. Its error stays until the next action. */
  async #attempt(task: () => Promise<void>): Promise<boolean> {
    this.#actionProblem = await problemOf(task);
    return this.#actionProblem === null;
  }

  /** Runs an update that the user has not asked for. */
  async #update(task: () => Promise<void>): Promise<void> {
    this.#readProblem = await problemOf(task);
  }
}

/** Improves the error for a missing parent, in which ZooKeeper names the new node itself. */
const missingParentError =
  (path: string) =>
  (error: unknown): never => {
    if (!isNoNode(error)) throw error;
    throw new Error(`There is no ${parentPath(path)} yet: create that first.`, { cause: error });
  };
