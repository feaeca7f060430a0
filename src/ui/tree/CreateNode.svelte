<!-- A dialog to create a node: its path, its data and its kind. -->
<script lang="ts">
  import { CreateMode, isTTL } from '../../core/wire/createModes.ts';
  import ErrorText from '../design/ErrorText.svelte';
  import type { TreeState } from './treeState.svelte.ts';

  interface Props {
    tree: TreeState;
  }

  const { tree }: Props = $props();

  const KINDS = [
    { mode: CreateMode.PERSISTENT, name: 'Persistent', meaning: 'stays until somebody deletes it' },
    { mode: CreateMode.EPHEMERAL, name: 'Ephemeral', meaning: 'goes when this tab’s session ends' },
    {
      mode: CreateMode.PERSISTENT_SEQUENTIAL,
      name: 'Persistent sequential',
      meaning: 'the server adds a number',
    },
    {
      mode: CreateMode.EPHEMERAL_SEQUENTIAL,
      name: 'Ephemeral sequential',
      meaning: 'both: what locks and queues are made of',
    },
    { mode: CreateMode.CONTAINER, name: 'Container', meaning: 'goes when its last child has gone' },
    {
      mode: CreateMode.PERSISTENT_WITH_TTL,
      name: 'With a time to live',
      meaning: 'goes when it has not changed for so long',
    },
    {
      mode: CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL,
      name: 'Sequential with a time to live',
      meaning: 'both',
    },
  ] as const;

  const encoder = new TextEncoder();

  let dialog: HTMLDialogElement;
  let path = $state('');
  let data = $state('');
  let mode: CreateMode = $state(CreateMode.PERSISTENT);
  let ttlSeconds = $state(60);
  let busy = $state(false);

  export function open(): void {
    path = tree.selectedPath === '/' ? '/' : `${tree.selectedPath}/`;
    data = '';
    tree.forgetProblem();
    dialog.showModal();
  }

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    busy = true;
    const created = await tree.create(
      path,
      encoder.encode(data),
      isTTL(mode) ? { mode, ttlMs: ttlSeconds * 1_000 } : { mode },
    );
    busy = false;
    if (created) dialog.close();
  }
</script>

<dialog bind:this={dialog} aria-labelledby="create-title" onclose={() => tree.forgetProblem()}>
  <form onsubmit={submit}>
    <h2 id="create-title">Create a node</h2>
    <label>
      Path
      <!-- svelte-ignore a11y_autofocus (the one field somebody who opened this dialog types first) -->
      <input
        class="mono"
        bind:value={path}
        required
        autofocus
        spellcheck="false"
        data-testid="create-path"
      />
    </label>
    <label>
      Data
      <textarea class="mono" rows="3" bind:value={data} data-testid="create-data"></textarea>
    </label>
    <label>
      Kind
      <select bind:value={mode} data-testid="create-mode">
        {#each KINDS as kind (kind.mode)}
          <option value={kind.mode}>{kind.name}: {kind.meaning}</option>
        {/each}
      </select>
    </label>
    <p class="muted narrow">{KINDS.find((kind) => kind.mode === mode)?.meaning}</p>
    {#if isTTL(mode)}
      <label>
        Time to live, seconds
        <input type="number" min="1" bind:value={ttlSeconds} data-testid="create-ttl" />
      </label>
      <p class="muted narrow">
        The leader looks once a minute for what has outlived its time. Apache ZooKeeper makes such
        nodes only with <code>extendedTypesEnabled=true</code>, which a room has.
      </p>
    {/if}
    {#if tree.problem !== null}<ErrorText>{tree.problem}</ErrorText>{/if}
    <div class="row">
      <button class="primary" disabled={busy} data-testid="create-confirm">Create</button>
      <button type="button" onclick={() => dialog.close()}>Cancel</button>
    </div>
  </form>
</dialog>

<style>
  form {
    display: grid;
    gap: var(--space-4);
  }

  label {
    display: grid;
    gap: var(--space-1);
  }

  /* Repeats the chosen option's text where the select is too narrow for it. */
  .narrow {
    display: none;
  }

  @media (max-width: 40rem) {
    .narrow {
      display: block;
      margin-top: calc(-1 * var(--space-3));
      font-size: var(--text-sm);
    }
  }
</style>
