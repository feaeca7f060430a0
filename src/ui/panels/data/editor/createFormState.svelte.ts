/** Which Create form is open, and the input of those that were closed without a znode. */

import { CreateMode } from '../../../../core/wire/createModes.ts';
import type { Creation } from '../state/creation.svelte.ts';
import type { TreeState } from '../state/treeState.svelte.ts';

/** What the user has entered in the Create form. It outlives the form until its znode is created, or the user cancels. */
export class CreationInput {
  /** Null until the user edits the path. Until then it follows the row that they choose. */
  path: string | null = $state(null);
  data = $state('');
  mode: CreateMode = $state(CreateMode.PERSISTENT);
  ttlSeconds = $state(60);
}

export class CreateFormState {
  /** A new object gives an empty form. */
  open: { creation: Creation | null; entered: CreationInput } | null = $state(null);
  /** The creation that the open form reports. */
  readonly creation = $derived.by(
    () => this.#tree().edits.creations.find((each) => each === this.open?.creation) ?? null,
  );
  /** Newest last. The next form starts with it. */
  readonly #unsent: CreationInput[] = [];
  readonly #tree: () => TreeState;
  readonly #onclosing: () => void;

  /** @param onclosing is called while the form is still on screen */
  constructor(tree: () => TreeState, onclosing: () => void) {
    this.#tree = tree;
    this.#onclosing = onclosing;
  }

  /** Whether the open form has input that is not on its way to the server. */
  get isEditing(): boolean {
    return this.open !== null && (this.creation === null || this.creation.isProblem);
  }

  start(): void {
    this.open = { creation: null, entered: this.#unsent.pop() ?? new CreationInput() };
  }

  putAside(): void {
    if (this.open !== null && this.isEditing) this.#unsent.push(this.open.entered);
    this.close();
  }

  close(): void {
    if (this.creation?.isSettled === true) this.#tree().edits.dismiss(this.creation);
    this.#onclosing();
    this.open = null;
  }

  /** While the write waits, the user may close the form, open another, or select a znode. */
  async create(creation: Creation): Promise<void> {
    if (this.open !== null) this.open.creation = creation;
    const entered = this.open?.entered;
    const { selectedPath, edits } = this.#tree();
    const path = await edits.create(creation);
    if (path === null) {
      if (entered !== undefined && this.open?.entered !== entered) this.#unsent.push(entered);
      return;
    }
    const tree = this.#tree();
    if (this.creation === creation && tree.selectedPath === selectedPath)
      await tree.showCreated(path);
    if (this.open?.creation === creation) this.close();
  }
}
