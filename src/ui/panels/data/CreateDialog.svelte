<!-- Creates a znode. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { CreateMode, isTTL } from '../../../core/wire/createModes.ts';
  import Dialog from '../../base/design/Dialog.svelte';
  import ErrorText from '../../base/design/ErrorText.svelte';
  import type { TreeState } from './treeState.svelte.ts';

  interface Props {
    tree: TreeState;
    onclose: () => void;
  }

  const { tree, onclose }: Props = $props();
  const uid = $props.id();

  const MODES = [
    [CreateMode.PERSISTENT, 'Persistent', 'Stays until it is deleted.'],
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

  const EXAMPLE_PATH = '/hello';
  /** Enter alone then creates a znode, and typing replaces its name. */
  const isFirst = untrack(() => tree.selectedPath === '/' && tree.rows.indexOf(EXAMPLE_PATH) < 0);

  let path = $state(
    untrack(() =>
      isFirst ? EXAMPLE_PATH : tree.selectedPath === '/' ? '/' : `${tree.selectedPath}/`,
    ),
  );
  let data = $state('');
  let mode: CreateMode = $state(CreateMode.PERSISTENT);
  let ttlSeconds = $state(60);
  let isBusy = $state(false);

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    isBusy = true;
    const options = isTTL(mode) ? { mode, ttlMs: ttlSeconds * 1_000 } : { mode };
    if (await tree.create(path, new TextEncoder().encode(data), options)) onclose();
    isBusy = false;
  }

  function cancel(): void {
    tree.clearProblem();
    onclose();
  }
</script>

<Dialog title="Create a node" onclose={cancel} isSticky>
  <form id={uid} class="stack" onsubmit={submit}>
    <label class="field">
      Path
      <input
        class="mono"
        bind:value={path}
        onfocus={({ currentTarget }) =>
          path === EXAMPLE_PATH && currentTarget.setSelectionRange(1, path.length)}
        required
        autocapitalize="off"
        autocomplete="off"
        spellcheck="false"
        data-testid="create-path"
      />
    </label>
    <label class="field">
      Data
      <textarea class="mono" rows="3" spellcheck="false" bind:value={data} data-testid="create-data"
      ></textarea>
    </label>
    <div class="field">
      <label class="field">
        Mode
        <select bind:value={mode} aria-describedby="{uid}-mode" data-testid="create-mode">
          {#each MODES as [value, name] (value)}<option {value}>{name}</option>{/each}
        </select>
      </label>
      <p id="{uid}-mode" class="muted small">{MODES.find(([value]) => value === mode)?.[2]}</p>
    </div>
    {#if isTTL(mode)}
      <div class="field">
        <label class="field">
          Time to live, in seconds
          <input type="number" min="1" required bind:value={ttlSeconds} data-testid="create-ttl" />
        </label>
        <p class="muted small">
          The leader checks for expired znodes once a minute. Apache ZooKeeper needs
          <code>extendedTypesEnabled=true</code> for this mode; rooms have it on.
        </p>
      </div>
    {/if}
    {#if tree.problem !== null}<ErrorText testid="problem">{tree.problem}</ErrorText>{/if}
  </form>
  {#snippet footer()}
    <button onclick={cancel}>Cancel</button>
    <button class="primary" form={uid} disabled={isBusy} data-testid="create-confirm">
      Create
    </button>
  {/snippet}
</Dialog>
