<!-- Creates a znode. It is a non-modal dialog, so that the diagram shows the write. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { childPath } from '../../../../core/tree/paths.ts';
  import { CreateMode, isSequential, isTTL } from '../../../../core/wire/createModes.ts';
  import { readProblemOf } from '../../../views/znodes/problemText.ts';
  import { Creation, findMissingParents } from '../state/creation.svelte.ts';
  import type { CreationInput } from './createFormState.svelte.ts';
  import CreationNotice from '../notices/CreationNotice.svelte';
  import {
    completePath,
    describeMissingParents,
    EXAMPLE_PATH,
    replaceSuggestion,
  } from './newPath.ts';
  import type { TreeState } from '../state/treeState.svelte.ts';

  interface Props {
    tree: TreeState;
    canWrite: boolean;
    entered: CreationInput;
    /** The last creation that this form has submitted. */
    creation: Creation | null;
    oncreate: (creation: Creation) => void;
    onclose: () => void;
    /** Unlike closing, this discards the input. */
    oncancel: () => void;
  }

  const { tree, canWrite, entered, creation, oncreate, onclose, oncancel }: Props = $props();
  const uid = $props.id();

  const MODES = [
    [CreateMode.PERSISTENT, 'Persistent', ''],
    [CreateMode.EPHEMERAL, 'Ephemeral', 'Is deleted when this tab’s session ends.'],
    [
      CreateMode.PERSISTENT_SEQUENTIAL,
      'Persistent sequential',
      'The server appends a ten-digit counter to the name.',
    ],
    [
      CreateMode.EPHEMERAL_SEQUENTIAL,
      'Ephemeral sequential',
      'Gets a counter and is deleted with this tab’s session. Locks and elections are built on these.',
    ],
    [CreateMode.CONTAINER, 'Container', 'Is deleted some time after its last child is.'],
    [
      CreateMode.PERSISTENT_WITH_TTL,
      'Persistent with TTL',
      'Is deleted once it has no children and has not changed for the given time.',
    ],
    [
      CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL,
      'Persistent sequential with TTL',
      'Gets a counter, and is deleted once it has no children and has not changed for the given time.',
    ],
  ] as const;

  const MAX_DATA_ROWS = 3;

  let dialog: HTMLElement;
  let pathField: HTMLInputElement;
  const { path: typed, data, mode, ttlSeconds } = $derived(entered);
  let parentsNote: string | null = $state(null);

  const suggestion = $derived(
    tree.selectedPath === '/' && tree.rows.indexOf(EXAMPLE_PATH) < 0
      ? EXAMPLE_PATH
      : childPath(tree.suggestedParent, ''),
  );
  const text = $derived(typed ?? suggestion);
  const path = $derived(completePath(text, isSequential(mode)));
  const lacksName = $derived(
    !isSequential(mode) && (path === '/' || text === `${tree.suggestedParent}/`),
  );
  /** The form stays until the tree has read the new znode. */
  const isWaiting = $derived(
    creation?.outcome.kind === 'waiting' || creation?.outcome.kind === 'created',
  );
  const hasOutcome = $derived(creation !== null && !isWaiting);
  const note = $derived.by(() => {
    if (isWaiting) return 'Waiting for a majority to save it…';
    if (!canWrite) return 'This tab cannot write at the moment.';
    if (entered.mayExist && creation === null)
      return 'This was already sent, and may have been created. Check the tree first.';
    return lacksName ? 'Type a name, or a path such as /app/config.' : parentsNote;
  });

  $effect(() => {
    entered.suggestedPath = suggestion;
  });
  $effect(() => {
    if (!canWrite || isWaiting) return;
    let isCurrent = true;
    let parents: readonly string[] = [];
    void readProblemOf(async () => {
      parents = await findMissingParents(tree.client, path, isSequential(mode));
    }).then((problem) => {
      if (isCurrent) parentsNote = problem ?? describeMissingParents(parents);
    });
    return () => (isCurrent = false);
  });

  export function focus(): void {
    pathField.focus({ preventScroll: true });
    // Select the name in the suggested path, so that typing replaces it.
    if (typed === null) pathField.setSelectionRange(text.lastIndexOf('/') + 1, text.length);
    dialog.scrollIntoView({ block: 'nearest' });
  }
  onMount(focus);

  export function hasFocus(): boolean {
    return dialog.contains(document.activeElement);
  }

  function editPath(event: Event): void {
    const input = event instanceof InputEvent ? event : null;
    const edit = {
      text: pathField.value,
      firstInput: typed === null ? (input?.data ?? null) : null,
    };
    // Leave the text alone while an input method (IME) is composing, because changing the field
    // would interrupt it.
    entered.path = input?.isComposing === true ? edit.text : replaceSuggestion(suggestion, edit);
    if (entered.path !== edit.text) pathField.value = entered.path;
    if (hasOutcome && creation?.isSettled === true) tree.edits.dismiss(creation);
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    if (isWaiting || !canWrite) return;
    if (lacksName) return focus();
    entered.path = text;
    const options = isTTL(mode) ? { mode, ttlMs: ttlSeconds * 1_000 } : { mode };
    oncreate(new Creation(path, new TextEncoder().encode(data), options));
  }
</script>

<div
  bind:this={dialog}
  role="dialog"
  aria-label="Create a node"
  tabindex="-1"
  onkeydown={({ key }) => key === 'Escape' && onclose()}
>
  <form onsubmit={submit}>
    <label for="{uid}-path">Path</label>
    <input
      bind:this={pathField}
      id="{uid}-path"
      class="mono"
      value={text}
      oninput={editPath}
      oncompositionend={editPath}
      autocapitalize="off"
      autocomplete="off"
      spellcheck="false"
      aria-describedby="{uid}-note"
      data-testid="create-path"
    />
    <p
      id="{uid}-note"
      class="note muted small"
      role="status"
      hidden={hasOutcome}
      data-testid="create-note"
    >
      {note}
    </p>
    {#if creation !== null && hasOutcome}
      <div class="full"><CreationNotice {tree} {creation} /></div>
    {/if}
    <label for="{uid}-data">Data</label>
    <textarea
      id="{uid}-data"
      class="mono"
      rows={data.split('\n', MAX_DATA_ROWS).length}
      autocapitalize="off"
      spellcheck="false"
      bind:value={entered.data}
      data-testid="create-data"
    ></textarea>
    {#if isTTL(mode)}
      <label class="full check">
        Time to live, in seconds
        <input
          class="grow"
          type="number"
          min="1"
          required
          bind:value={entered.ttlSeconds}
          data-testid="create-ttl"
        />
      </label>
    {/if}
    <p id="{uid}-hint" class="full muted small" hidden={mode === CreateMode.PERSISTENT}>
      {MODES.find(([value]) => value === mode)?.[2]}
      {#if isTTL(mode)}
        The leader checks once a minute. Apache ZooKeeper needs
        <code>extendedTypesEnabled=true</code> for this mode.
      {/if}
    </p>
    <label for="{uid}-mode">Mode</label>
    <div class="row">
      <select
        id="{uid}-mode"
        bind:value={entered.mode}
        aria-describedby="{uid}-hint"
        data-testid="create-mode"
      >
        {#each MODES as [value, name] (value)}<option {value}>{name}</option>{/each}
      </select>
      <!--
        Once the write has been sent, it cannot be cancelled, so the button only closes the form.
      -->
      <button type="button" onclick={creation === null ? oncancel : onclose}>
        {creation === null ? 'Cancel' : 'Close'}
      </button>
      <!-- Uses `aria-disabled`, because a `disabled` button would lose the focus. -->
      <button class="primary" aria-disabled={isWaiting || !canWrite} data-testid="create-confirm">
        Create
      </button>
    </div>
  </form>
</div>

<style>
  [role='dialog'] {
    overflow-y: auto;
    outline: none;
  }

  form {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: 0.375rem var(--space-2);
    align-items: baseline;
    padding: 0.625rem 0.875rem;
  }

  label {
    color: var(--text-muted);
    font-size: var(--text-sm);
  }

  .note {
    grid-column: 2;
    min-height: 1lh;
    margin-block: -0.1875rem;
    overflow-wrap: anywhere;
  }

  .full {
    grid-column: 1 / -1;
  }

  textarea {
    padding-block: 0.375rem;
    resize: none;
  }

  select {
    flex: 1 1 5rem;
  }

  [aria-disabled='true'] {
    cursor: not-allowed;
    opacity: 0.5;
  }
</style>
