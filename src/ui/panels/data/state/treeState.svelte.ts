/** The state of the Data tab: the selected znode and the user's actions. It uses only the ZooKeeper client API. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { parentPath } from '../../../../core/tree/paths.ts';
import type { Stat } from '../../../../core/wire/dataRecords.ts';
import { sessionId } from '../../../../core/wire/ids.ts';
import { frameBudget } from '../../../base/scheduling/frameBudget.ts';
import type { LongWork } from '../../../base/scheduling/longWork.ts';
import type { SessionSource } from '../../../state/roomSessions.ts';
import { shortSessionText } from '../../../state/sessionOwners.ts';
import { saveFile } from '../../../base/util/saveFile.ts';
import {
  isConnectionLoss,
  isNoNode,
  isNotEmpty,
  problemOf,
  readProblemOf,
} from '../../../views/znodes/problemText.ts';
import type { RowSummary, ShownTree, TreeRow, TreeRows } from '../../../views/znodes/treeRows.ts';
import { nameOf } from '../../../views/znodes/znodeNames.ts';
import { describeDroppedWrite } from '../../../views/headline/actionCaption.ts';
import type { Creation } from './creation.svelte.ts';
import { type UnansweredWrite, wasDropped } from './droppedWrite.ts';
import { type KnownTree, LiveTree } from '../tree/liveTree.svelte.ts';
import { OneShotWatches, type PastWatches, type WatchKind } from './oneShotWatches.svelte.ts';
import { findMaskedUser } from '../subtree/permissions.ts';
import { describeLag } from '../marks/replicas.ts';
import { NO_MARKS, type RoomMarks } from '../marks/roomMarks.ts';
import { deleteSubtree, readSubtree } from '../subtree/subtree.ts';
import {
  absolutePath,
  formatSubtree,
  isReservedPath,
  type Subtree,
} from '../subtree/subtreeFile.ts';
import { OutdatedUndoError, type Undo, undoOfDeletion, undoOfSave } from './undo.ts';

export interface SelectedZnode {
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly stat: Stat;
  /** The znode was deleted after this was read. */
  readonly isDeleted: boolean;
}

/** The state that carries over when a new session replaces an expired one. */
export interface TreeSnapshot {
  readonly selectedPath: string;
  readonly chosenPath: string;
  readonly creations: readonly Creation[];
  readonly tree: KnownTree;
  readonly znode: SelectedZnode | null;
  readonly undo: Undo | null;
  readonly dismissedUndo: Undo | null;
  readonly watches: PastWatches;
  readonly unanswered: UnansweredWrite | null;
}

const INITIAL: TreeSnapshot = {
  selectedPath: '/',
  chosenPath: '/',
  creations: [],
  tree: {
    expanded: ['/'],
    collapsed: [],
    firstZxid: null,
    children: new Map(),
    previews: new Map(),
  },
  znode: null,
  undo: null,
  dismissedUndo: null,
  watches: { fired: [], lostCount: 0 },
  unanswered: null,
};

export class TreeState implements ShownTree {
  selectedPath: string = $state('/');
  znode: SelectedZnode | null = $state.raw(null);
  /** Why the user's last action failed, or else why the tree could not be read. */
  readonly problem: string | null = $derived.by(() => this.#actionProblem ?? this.#readProblem);
  undo: Undo | null = $state.raw(null);
  /** An undo whose notice has gone. It remains in the menu. */
  dismissedUndo: Undo | null = $state.raw(null);
  /** The creations that wait, or whose outcome is still shown. */
  creations: readonly Creation[] = $state.raw([]);
  readonly watches: OneShotWatches;
  readonly client: ZooKeeper;

  /** The znode that the user selected last. A new znode is selected without being chosen. */
  #chosenPath = $state('/');
  readonly #marks: () => RoomMarks;
  #actionProblem: string | null = $state(null);
  #readProblem: string | null = $state(null);
  readonly #live: LiveTree;
  readonly #sessions: SessionSource | undefined;
  /** Reads of the selected znode are numbered, so that one that waits for a frame cannot replace a newer one. */
  #readCount = 0;
  #shownRead = 0;
  #droppedText: string | null = null;
  #unanswered: UnansweredWrite | null;

  constructor(
    client: ZooKeeper,
    snapshot = INITIAL,
    sessions?: SessionSource,
    marks = () => NO_MARKS,
  ) {
    this.client = client;
    this.#sessions = sessions;
    this.selectedPath = snapshot.selectedPath;
    this.#marks = marks;
    this.#chosenPath = snapshot.chosenPath;
    this.creations = snapshot.creations;
    this.znode = snapshot.znode;
    this.undo = snapshot.undo;
    this.dismissedUndo = snapshot.dismissedUndo;
    this.#unanswered = snapshot.unanswered;
    this.watches = new OneShotWatches(snapshot.watches);
    this.#live = new LiveTree(client, snapshot.tree, {
      isSelected: (path) => path === this.selectedPath,
      onupdate: (isSelectedChanged) =>
        this.#inBackground(async () => {
          if (isSelectedChanged) await this.#readSelected((show) => frameBudget.draw(show));
        }),
      onproblem: (problem) => (this.#readProblem = problem),
    });
  }

  get rows(): TreeRows {
    return this.#live.rows;
  }

  get changed(): ReadonlySet<string> {
    return this.#live.changed;
  }

  get newestPath(): string | null {
    return this.#live.newestPath;
  }

  /** The znode that the user chose, if it can have children, or else the root. */
  get suggestedParent(): string {
    const path = this.#chosenPath;
    const { stat } =
      (this.znode?.path === path ? this.znode : this.#live.previews.byPath.get(path)) ?? {};
    const isEphemeral = (stat?.ephemeralOwner ?? 0n) !== 0n;
    return isEphemeral || isReservedPath(path) || this.rows.indexOf(path) < 0 ? '/' : path;
  }

  get isDeletable(): boolean {
    const path = this.shownPath;
    return path !== '/' && !isReservedPath(path) && this.znode?.isDeleted !== true;
  }

  /** The znode that actions apply to. After a new selection it stays the previous one until the new one is read. */
  get shownPath(): string {
    return this.znode?.path ?? this.selectedPath;
  }

  get snapshot(): TreeSnapshot {
    const { selectedPath, znode, undo, dismissedUndo, watches } = this;
    return {
      selectedPath,
      chosenPath: this.#chosenPath,
      creations: this.creations,
      tree: this.#live.known,
      znode,
      undo,
      dismissedUndo,
      watches: watches.past,
      unanswered: this.#unanswered,
    };
  }

  /** Reads the tree each time the client connects. Returns a function that unsubscribes. */
  listen(ondropped?: (path: string) => void): () => void {
    const load = (): void =>
      void this.#inBackground(async () => {
        await this.#dropOutdatedUndo();
        await this.#live.load();
        await this.#readSelected();
        await this.#checkUnanswered(ondropped);
      });
    const { client } = this;
    const loadIfConnected = (): void => {
      if (client.state === 'connected' || client.readOnly) return load();
      // They would seem to be about this outage.
      if (this.#actionProblem === this.#droppedText) this.#actionProblem = null;
      this.creations = this.creations.filter(({ outcome }) => outcome.kind !== 'dropped');
    };
    loadIfConnected();
    const stops = [client.on('state', loadIfConnected), client.on('readOnly', loadIfConnected)];
    return () => {
      for (const stop of stops) stop();
    };
  }

  summaryOf(path: string): RowSummary | null {
    const known = this.#live.previews.byPath.get(path);
    if (known === undefined) return null;
    const { text: preview, stat } = known;
    if (stat === null) return { preview, tag: 'no access' };
    const marks = this.#marks();
    const lag = describeLag(marks.replicas, stat);
    if (stat.ephemeralOwner === 0n) return { preview, lag };
    const owner = this.#sessions?.owners.of(stat.ephemeralOwner);
    const name =
      owner?.kind === 'page'
        ? `tab ${owner.sid}`
        : `session ${shortSessionText(stat.ephemeralOwner)}`;
    const expiry = marks.expiryOf(sessionId(stat.ephemeralOwner));
    return { preview, lag, tag: `ephemeral · ${name}`, expiry };
  }

  setVisibleRows(rows: readonly TreeRow[]): void {
    this.#live.setVisible(rows.map(({ path }) => path));
  }

  async toggle(path: string): Promise<void> {
    this.#actionProblem = await readProblemOf(() => this.#live.toggle(path));
  }

  async select(path: string): Promise<void> {
    this.#chosenPath = path;
    await this.#show(path);
  }

  async #show(path: string): Promise<void> {
    this.selectedPath = path;
    this.#actionProblem = await readProblemOf(() => this.#readSelected());
  }

  /** Expands a znode's ancestors and selects it. */
  async reveal(path: string): Promise<void> {
    await this.attempt(() => this.#live.expandAncestors(path));
    if (this.#actionProblem === null) await this.select(path);
  }

  /** Call after a change of ACLs or credentials, which fires no watch. */
  async refresh(): Promise<void> {
    this.#live.refreshPreviews();
    await this.#show(this.selectedPath);
  }

  /** Runs an action of the user and resolves with whether it succeeded. Its error is the {@link problem}. */
  async attempt(action: () => Promise<void>): Promise<boolean> {
    this.#actionProblem = await problemOf(action);
    return this.#actionProblem === null;
  }

  /** A notice belongs to one write. Beside the next one, it would read as that one's result. */
  startWrite(): void {
    this.#actionProblem = null;
    this.dismissedUndo = this.undo;
    this.creations = this.creations.filter(({ isSettled }) => !isSettled);
  }

  clearProblem(): void {
    this.#actionProblem = this.#readProblem = null;
  }

  /** Replaces "may or may not have been applied". */
  showDropped(path: string): void {
    this.#actionProblem = this.#droppedText = describeDroppedWrite(path);
  }

  /** Resolves with the new znode's path, or null after an error. */
  create(creation: Creation): Promise<string | null> {
    this.startWrite();
    this.creations = [...this.creations, creation];
    return creation.run(this.client);
  }

  /** Selects the user's own new znode. The chosen parent stays, so that the next znode becomes its sibling. */
  async showCreated(path: string): Promise<void> {
    if (!path.startsWith(`${this.#chosenPath}/`)) this.#chosenPath = '/';
    this.selectedPath = path;
    this.#actionProblem = await readProblemOf(async () => {
      await this.#live.expandAncestors(path);
      await this.#readSelected();
    });
    this.#live.flash([path]);
  }

  dismiss(creation: Creation): void {
    this.creations = this.creations.filter((each) => each !== creation);
  }

  /** Saves the selected znode's data, unless its version has changed since it was read. */
  async save(data: Uint8Array): Promise<boolean> {
    const { znode } = this;
    if (znode === null) return false;
    this.startWrite();
    return this.attempt(async () => {
      const saved = await this.#write('setData', znode.path, () =>
        this.client.setData(znode.path, data, znode.stat.version),
      );
      this.undo = undoOfSave(znode.path, znode.data, saved);
      await this.#readSelected();
    });
  }

  async watch(kind: WatchKind): Promise<boolean> {
    return this.attempt(() => this.watches.set(this.client, kind, this.shownPath));
  }

  /** Reads a znode and its descendants. Null after an error. */
  async read(path: string, work: LongWork): Promise<Subtree | null> {
    let subtree: Subtree | null = null;
    await this.attempt(async () => {
      subtree = await readSubtree(this.client, path, work);
      if (subtree === null) throw new Error(`${path} no longer exists.`);
    });
    return subtree;
  }

  /** Downloads the selected subtree as a file. */
  async export(work: LongWork): Promise<void> {
    const subtree = await this.read(this.shownPath, work);
    if (subtree === null) return;
    const { root, znodes } = subtree;
    await this.attempt(async () => {
      saveFile(`${root === '/' ? 'tree' : nameOf(root)}.json`, await formatSubtree(subtree, work));
      const masked = znodes.find(({ acl }) => findMaskedUser(acl) !== null);
      if (masked === undefined) return;
      throw new Error(
        `This file cannot be imported, because the server hid a password hash in the ACL of ${absolutePath(root, masked.path)}. Sign in under “Edit ACL” as a user with admin permission, then export again.`,
      );
    });
  }

  /** Deletes the znodes of `subtree`. That can be undone even if it fails halfway. */
  async remove(subtree: Subtree, work: LongWork): Promise<boolean> {
    const path = subtree.root;
    this.startWrite();
    return this.attempt(async () => {
      let deletedCount = 0;
      const progress = (count: number): void => work.progress((deletedCount = count));
      try {
        const remove = (): Promise<void> =>
          deleteSubtree(this.client, subtree, { ...work, progress });
        // A subtree takes several writes, of which some may have been committed.
        await (subtree.znodes.length === 1 ? this.#write('delete', path, remove) : remove());
      } catch (error) {
        if (deletedCount > 0 || isConnectionLoss(error)) {
          this.undo = undoOfDeletion(subtree, `Part of ${path} may have been deleted.`);
        }
        if (!isNotEmpty(error)) throw error;
        const message = `New znodes were created under ${path} in the meantime. Delete it again to remove them too.`;
        throw new Error(message, { cause: error });
      }
      this.undo = undoOfDeletion(subtree);
      this.#live.forget(path);
      if (this.selectedPath === path) this.selectedPath = parentPath(path);
      await this.#readSelected();
    });
  }

  /** Runs {@link undo}, which stays available after an error that the user can fix. */
  async runUndo(work: LongWork): Promise<boolean> {
    const { undo } = this;
    if (undo === null) return false;
    this.#actionProblem = null;
    return this.attempt(async () => {
      await undo.run(this.client, work).catch((error: unknown) => {
        if (error instanceof OutdatedUndoError) this.undo = null;
        throw error;
      });
      this.undo = null;
      await this.#readSelected();
    });
  }

  async #write<Result>(
    op: UnansweredWrite['op'],
    path: string,
    send: () => Promise<Result>,
  ): Promise<Result> {
    const seenZxid = this.client.lastZxid;
    this.#unanswered = null;
    try {
      return await send();
    } catch (error) {
      if (isConnectionLoss(error)) this.#unanswered = { op, path, seenZxid };
      throw error;
    }
  }

  async #checkUnanswered(ondropped?: (path: string) => void): Promise<void> {
    if (this.client.readOnly) return;
    for (const creation of this.creations) await creation.check(this.client, ondropped);
    const write = this.#unanswered;
    if (write === null) return;
    const isDropped = await wasDropped(this.client, write);
    if (this.#unanswered !== write) return;
    this.#unanswered = null;
    if (!isDropped) return;
    this.showDropped(write.path);
    ondropped?.(write.path);
  }

  /** The znode may have changed while the client was disconnected, or ended with its session. */
  async #dropOutdatedUndo(): Promise<void> {
    const { undo } = this;
    if (undo === null) return;
    if ((await undo.isOutdated(this.client)) && this.undo === undo) this.undo = null;
  }

  /** `schedule` decides when the result is shown: at once after an action, with the next frame after a watch event. */
  async #readSelected(schedule: (show: () => void) => void = (show) => show()): Promise<void> {
    const path = this.selectedPath;
    const read = ++this.#readCount;
    const show = (znode: SelectedZnode): void =>
      schedule(() => {
        if (path !== this.selectedPath || read < this.#shownRead) return;
        this.#shownRead = read;
        this.znode = znode;
        if (!znode.isDeleted) this.#live.applyStat(path, znode.stat);
      });
    try {
      show({ path, ...(await this.client.getData(path)), isDeleted: false });
    } catch (error) {
      if (!isNoNode(error)) {
        // The previous znode's data must not appear under this path.
        if (path === this.selectedPath && this.znode?.path !== path) this.znode = null;
        throw error;
      }
      if (path !== this.selectedPath || path === '/') return;
      // A deleted znode stays on screen, since the user may be reading or editing it.
      if (this.znode?.path === path) {
        show({ ...this.znode, isDeleted: true });
        return;
      }
      this.selectedPath = parentPath(path);
      await this.#readSelected();
    }
  }

  async #inBackground(task: () => Promise<void>): Promise<void> {
    this.#readProblem = await readProblemOf(task);
  }
}
