<!-- Names the server whose data is open, and switches to another. -->
<script lang="ts">
  import type { DirectoryState } from './directoryState.svelte.ts';

  const { directory }: { directory: DirectoryState } = $props();

  const { servers } = $derived(directory.choices);
</script>

{#if servers.length > 1}
  <select
    aria-label="Server"
    translate="no"
    value={directory.serverIndex}
    onchange={({ currentTarget }) => void directory.selectServer(currentTarget.selectedIndex)}
    data-testid="inspect-server"
  >
    {#each servers as { name, hasData }, index (name)}
      <option value={index} disabled={!hasData}>{name}</option>
    {/each}
  </select>
{:else if servers[0] !== undefined && servers[0].isNamed}
  <p class="muted small truncate" translate="no" data-testid="inspect-server">{servers[0].name}</p>
{/if}

<style>
  select,
  p {
    max-width: 100%;
    margin-bottom: var(--space-2);
  }

  select {
    text-overflow: ellipsis;
  }
</style>
