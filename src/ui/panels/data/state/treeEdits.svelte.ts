/**
 * The user's writes in the Data tab, their outcomes, and their Undo. All of these outlive the
 * session.
 */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { type LongWork, unwatched } from '../../../base/scheduling/longWork.ts';
import { WorkState } from '../../../base/scheduling/work.svelte.ts';
import { describeDroppedWrite } from '../../../views/headline/actionCaption.ts';
import { describeError, isConnectionLoss } from '../../../views/znodes/problemText.ts';
import { applyChange, type WriteAhead } from '../change/applyChange.ts';
import { type Change, type Edit, saveOf, withoutEdits, withoutSubtrees } from '../change/change.ts';
import { deleteAnyway } from '../change/deletion.ts';
import { ChangeRefusedError, isConflict } from '../change/obstacles.ts';
import type { Preview } from '../change/planChange.ts';
import type { Problem } from '../subtree/problem.ts';
import type { Creation } from './creation.svelte.ts';
import { type UnansweredWrite, wasDropped } from './droppedWrite.ts';
import type { Problems } from './problems.svelte.ts';
import type { SelectedZnode } from './selection.svelte.ts';
import { type Action, isCovered, type Undo } from './undo.ts';
import { UndoList } from './undoList.svelte.ts';

/** The tree of the current session. */
export interface EditedTree {
  readonly client: ZooKeeper;
  readonly problems: Problems;
  readSelected(): Promise<void>;
  refresh(): Promise<void>;
  showDeleted(root: string): void;
  reveal(path: string): Promise<void>;
}

/** All attempts of one Delete dialog, which share an Undo. */
export interface Deletion extends Action {
  readonly written: Edit[];
}

/** An Undo that was refused with `problem`, and the part of that Undo that would still work. */
interface PartialUndo {
  readonly undo: Undo;
  readonly problem: string;
  readonly skipped: readonly string[];
  readonly rest: Change;
}

export class TreeEdits {
  tree: EditedTree;
  /** The progress of a long task that has no dialog of its own to show it. */
  readonly work = new WorkState();
  /** The creations that are waiting for a reply, or whose outcome is still shown. */
  creations: readonly Creation[] = $state.raw([]);
  readonly undoList = new UndoList();
  /**
   * The Undo of the last action, until its notice disappears. The Undo then remains in the menu.
   */
  offeredUndo: Undo | null = $state.raw(null);
  partialUndo: PartialUndo | null = $state.raw(null);
  #unanswered: (UnansweredWrite & { readonly action: Action }) | null = null;
  #dropped: Problem | null = null;

  constructor(tree: EditedTree) {
    this.tree = tree;
  }

  /** Newest first. */
  get undos(): readonly Undo[] {
    return this.undoList.all;
  }

  /** Resolves with the new znode's path, or null after an error. */
  create(creation: Creation): Promise<string | null> {
    this.#startWrite();
    this.creations = [...this.creations, creation];
    return creation.run(this.tree.client);
  }

  dismiss(creation: Creation): void {
    this.creations = this.creations.filter((each) => each !== creation);
  }

  /** Saves a znode's data, unless the stored data has changed from what the editor showed. */
  save(after: Uint8Array, znode: SelectedZnode): Promise<boolean> {
    const { path } = znode;
    const written: Edit[] = [];
    const write = (ahead: WriteAhead) =>
      applyChange(this.tree.client, saveOf(path, znode, after), unwatched, written, ahead);
    return this.tree.problems.attempt(async () => {
      try {
        await this.#record({ kind: 'save', root: path }, written, 'setData', write);
      } catch (error) {
        // Next to the error, the Undo notice would suggest that the save had succeeded.
        this.offeredUndo = null;
        // After a conflict, read the znode again, so that the editor shows the conflicting value.
        if (isConflict(error)) await this.tree.readSelected();
        throw error;
      }
      await this.tree.readSelected();
    });
  }

  /**
   * Deletes the znodes that the preview showed. Without a preview, deletes whatever the subtree
   * contains.
   */
  async remove(deletion: Deletion, preview: Preview | null, work: LongWork): Promise<void> {
    const { root, written } = deletion;
    // Name the request only for a single delete. A subtree takes several writes, so a lost reply
    // cannot mean that the whole deletion was dropped.
    const op = preview?.change.length === 1 && written.length === 0 ? 'delete' : null;
    await this.#record(deletion, written, op, async (ahead) => {
      await (preview === null
        ? deleteAnyway(this.tree.client, root, work, written, ahead)
        : applyChange(this.tree.client, preview, work, written, ahead));
      this.tree.showDeleted(root);
    });
    await this.tree.readSelected();
  }

  /** Applies the preview of Edit ACL or Import. */
  async apply(action: Action, preview: Preview, work: LongWork): Promise<void> {
    const written: Edit[] = [];
    await this.#record(action, written, null, async (ahead) => {
      await applyChange(this.tree.client, preview, work, written, ahead).finally(
        () => void this.tree.refresh(),
      );
      if (action.kind === 'import') void this.tree.reveal(action.root);
    });
  }

  /**
   * Runs an Undo, or its {@link PartialUndo.rest}. Edits that are not undone stay in the menu,
   * since they may hold the only copy of the data. The exception is a save that another client has
   * overwritten.
   */
  runUndo(undo: Undo, change = undo.change): Promise<boolean> {
    const { client, problems } = this.tree;
    problems.ofAction = this.partialUndo = null;
    return problems.attempt(async () => {
      const written: Edit[] = [];
      try {
        await this.work.run('Undoing', null, (work) =>
          applyChange(client, { change }, work, written),
        );
      } catch (cause) {
        if (written.length > 0)
          throw new Error(`Undo may be incomplete. ${describeError(cause)}`, { cause });
        if (!(cause instanceof ChangeRefusedError)) throw cause;
        const hasLater = isCovered(undo, this.undos);
        if (undo.kind === 'save' && cause.isConflict && !hasLater) await this.#replace(undo, []);
        const skipped = cause.paths;
        const problem = ['Cannot undo.', cause.message, ...adviseOn(cause, hasLater)].join(' ');
        const rest = withoutSubtrees(change, skipped);
        if (rest.length > 0 || skipped.length > 1)
          this.partialUndo = { undo, problem, skipped, rest };
        throw new Error(problem, { cause });
      }
      await this.#replace(undo, withoutEdits(undo.change, change));
      void this.tree.refresh();
    });
  }

  /** Reports that a write was dropped, replacing the message "may or may not have been applied". */
  showDropped(path: string): void {
    this.tree.problems.ofAction = this.#dropped = { text: describeDroppedWrite(path) };
  }

  /**
   * Hides the notices about dropped writes. Call when the connection is lost, since they would seem
   * to be about the new outage.
   */
  hideDropped(): void {
    if (this.tree.problems.ofAction === this.#dropped) this.tree.problems.ofAction = null;
    this.creations = this.creations.filter(({ outcome }) => outcome.kind !== 'dropped');
  }

  /** Finds out what became of the writes without a reply. Call it after reconnecting. */
  async checkUnanswered(ondropped?: (path: string) => void): Promise<void> {
    if (this.tree.client.readOnly) return;
    for (const creation of this.creations) await creation.check(this.tree.client, ondropped);
    const write = this.#unanswered;
    if (write === null) return;
    const isDropped = await wasDropped(this.tree.client, write);
    if (this.#unanswered !== write) return;
    this.#unanswered = null;
    if (!isDropped) return;
    const undo = this.undoList.of(write.action);
    if (undo !== undefined) await this.#replace(undo, []);
    this.showDropped(write.path);
    ondropped?.(write.path);
  }

  /**
   * Clears the notices of earlier writes, which would otherwise be mistaken for the result of the
   * new write.
   */
  #startWrite(): void {
    this.tree.problems.ofAction = this.offeredUndo = null;
    this.creations = this.creations.filter(({ isSettled }) => !isSettled);
  }

  /**
   * Runs `write`, and offers to undo the edits that it added to `written`, even if it fails. If the
   * write is a single request, `op` names that request.
   */
  async #record(
    action: Action,
    written: Change,
    op: UnansweredWrite['op'] | null,
    write: (ahead: WriteAhead) => Promise<void>,
  ): Promise<void> {
    this.#startWrite();
    const seenZxid = this.tree.client.lastZxid;
    if (op !== null) this.#unanswered = null;
    let isComplete = false;
    try {
      await write((edits) => this.undoList.announce(action, edits));
      isComplete = true;
    } catch (error) {
      if (op !== null && isConnectionLoss(error))
        this.#unanswered = { op, path: action.root, seenZxid, action };
      throw error;
    } finally {
      this.offeredUndo = await this.undoList.finish(action, written, isComplete);
    }
  }

  #replace(undo: Undo, change: Change): Promise<void> {
    if (this.offeredUndo === undo) this.offeredUndo = null;
    return this.undoList.replace(undo, change);
  }
}

/** @param hasLater whether later actions have changed the same znodes */
function adviseOn(refusal: ChangeRefusedError, hasLater: boolean): readonly string[] {
  if (refusal.hasExposure) return ['Restore the earlier ACL first.'];
  if (hasLater && !refusal.needsSignIn) return ['Undo the later actions on it first.'];
  return refusal.hasDisclosure ? ['To let them read it anyway, use “Edit ACL”.'] : [];
}
