<!-- The nodes in each server's memory at the shown moment, side by side. Differences are marked. -->
<script lang="ts">
  import type { ServerTreeComparison } from '../../lab/treeComparison.ts';
  import { askOnce } from './askOnce.ts';
  import type { LabState } from './labState.svelte.ts';

  interface Props {
    lab: LabState;
  }

  const { lab }: Props = $props();

  let isOpen = $state(false);
  let trees: ServerTreeComparison | null = $state.raw(null);
  let problem: string | null = $state(null);

  const isPlaying = $derived(lab.cluster.playhead.isPlaying);

  $effect(() => {
    // What was there before time went on is no answer for the moment at which it stops.
    if (isPlaying) trees = null;
    if (!isOpen || isPlaying) return;
    const { run, position } = lab;
    let isCurrent = true;
    askOnce((tasks) => tasks.treesAt(run, position)).then(
      (answer) => {
        if (!isCurrent) return;
        problem = null;
        trees = answer;
      },
      (error: unknown) => {
        if (isCurrent) problem = String(error);
      },
    );
    return () => (isCurrent = false);
  });

  const differs = (data: readonly (string | null)[]): boolean => new Set(data).size > 1;
</script>

<details class="card" bind:open={isOpen} data-testid="server-data">
  <summary>What each server has</summary>
  {#if problem !== null}
    <p role="alert">{problem}</p>
  {:else if isPlaying}
    <p class="muted">Stop time to see it.</p>
  {:else if trees !== null}
    <table>
      <thead>
        <tr>
          <th scope="col">Node</th>
          {#each trees.sids as sid (sid)}<th scope="col">Server {sid}</th>{/each}
        </tr>
      </thead>
      <tbody>
        {#each trees.rows as { path, data } (path)}
          <tr class:differs={differs(data)}>
            <th scope="row">{path}</th>
            {#each data as text, index (index)}
              <td>
                {#if text === null}<span class="muted">not there</span>{:else}{text}{/if}
              </td>
            {/each}
          </tr>
        {:else}
          <tr><td colspan={trees.sids.length + 1} class="muted">No nodes yet.</td></tr>
        {/each}
      </tbody>
    </table>
    {#if trees.hiddenCount > 0}<p class="muted">{trees.hiddenCount} more nodes</p>{/if}
  {:else}
    <p class="muted" role="status">Reading …</p>
  {/if}
</details>

<style>
  details {
    flex: none;
    padding: var(--space-2) var(--space-3);
  }

  summary {
    font-weight: 650;
    cursor: pointer;
  }

  table {
    width: 100%;
    font-size: var(--text-sm);
    overflow-wrap: anywhere;
  }

  th {
    text-align: start;
    font-weight: 600;
  }

  .differs {
    background: var(--looking-soft);
  }
</style>
