/**
 * Tracks the open Create form, and the input of forms that were closed without creating a znode.
 * The tab stores both across a reload.
 */

import { CreateMode, createModeFromFlags } from '../../../../core/wire/createModes.ts';
import {
  anyText,
  flag,
  listOf,
  nullable,
  number,
  shape,
  whole,
} from '../../../../core/wire/fieldCodec.ts';
import { storedJson } from '../../../base/util/storedJson.ts';
import type { Creation } from '../state/creation.svelte.ts';
import type { TreeState } from '../state/treeState.svelte.ts';

/** What the user has entered in the Create form. It outlives the form until its znode is created, or the user cancels. */
export class CreationInput {
  /** Null until the user edits the path. Until then it follows the row that they choose. */
  path: string | null = $state(null);
  /** The path that the form shows while `path` is null. A reload keeps it, because it resets the chosen row. */
  suggestedPath: string | null = $state(null);
  /** This input was sent and got no reply, so sending it again could create a second sequential znode. */
  mayExist = $state(false);
  data = $state('');
  mode: CreateMode = $state(CreateMode.PERSISTENT);
  ttlSeconds = $state(60);
}

interface StoredInput {
  readonly path: string | null;
  readonly data: string;
  readonly mode: number;
  /** Null while the field is empty. */
  readonly ttlSeconds: number | null;
  readonly mayExist: boolean;
}

/** The last of `inputs` is that of the open form, if one is open. */
const storedField = shape<{ inputs: readonly StoredInput[]; isOpen: boolean }>({
  inputs: listOf(
    shape<StoredInput>({
      path: nullable(anyText),
      data: anyText,
      mode: whole,
      ttlSeconds: nullable(number),
      mayExist: flag,
    }),
    Infinity,
  ),
  isOpen: flag,
});

const toStored = ({
  path,
  suggestedPath,
  data,
  mode,
  ttlSeconds,
  mayExist,
}: CreationInput): StoredInput => ({
  path: path ?? suggestedPath,
  data,
  mode,
  ttlSeconds,
  mayExist,
});

function restoreInput({ path, data, mode, ttlSeconds, mayExist }: StoredInput): CreationInput {
  const input = new CreationInput();
  return Object.assign(input, {
    path,
    data,
    mayExist,
    mode: createModeFromFlags(mode) ?? input.mode,
    ttlSeconds: ttlSeconds ?? input.ttlSeconds,
  });
}

export class CreateFormState {
  /** A new object gives an empty form. */
  open: { creation: Creation | null; entered: CreationInput } | null = $state(null);
  /** The creation that the open form reports. */
  readonly creation = $derived.by(
    () => this.#tree().edits.creations.find((each) => each === this.open?.creation) ?? null,
  );
  /**
   * The inputs that have not been sent, newest last. The next form starts with the newest input.
   */
  readonly #unsent: CreationInput[] = $state([]);
  /**
   * The inputs whose create request is waiting for a reply. They are kept because, without a
   * quorum, a reload would lose the write.
   */
  #sent: readonly CreationInput[] = $state.raw([]);
  readonly #tree: () => TreeState;
  readonly #onclosing: () => void;

  /** @param onclosing is called while the form is still on screen */
  constructor(tree: () => TreeState, onclosing: () => void) {
    this.#tree = tree;
    this.#onclosing = onclosing;
  }

  /** Restores the input from before a reload, and stores it from now on. Call it while a component initialises. */
  keepStored(room: string): void {
    const stored = storedJson(`tabkeeper/${room}/create.1`, storedField, 'sessionStorage');
    const { inputs = [], isOpen = false } = stored.read() ?? {};
    this.#unsent.push(...inputs.map(restoreInput));
    if (isOpen) this.start();
    $effect(() => {
      const open = this.creation?.outcome.kind === 'created' ? undefined : this.open?.entered;
      const closed = [...this.#unsent, ...this.#sent].filter((each) => each !== open);
      const inputs = (open === undefined ? closed : [...closed, open]).map(toStored);
      const isStored = stored.write(
        inputs.length === 0 ? null : { inputs, isOpen: open !== undefined },
      );
      // If storing failed, remove the stored value, so that a reload does not bring back older
      // input.
      if (!isStored) stored.write(null);
    });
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

  /**
   * Sends the write. While it waits for a reply, the user may close the form, open another, or
   * select a znode.
   */
  async create(creation: Creation): Promise<void> {
    if (this.open !== null) this.open.creation = creation;
    const entered = this.open?.entered;
    const { selectedPath, edits } = this.#tree();
    if (entered !== undefined) {
      entered.mayExist = true;
      this.#sent = [...this.#sent, entered];
    }
    const path = await edits.create(creation);
    if (entered !== undefined) entered.mayExist = creation.outcome.kind === 'unanswered';
    this.#sent = this.#sent.filter((each) => each !== entered);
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
