<!-- A scrolling list of paths or commands, of which the first hundred are shown. -->
<script lang="ts">
  const { lines, testid }: { lines: readonly string[]; testid?: string } = $props();

  const MAX_SHOWN_COUNT = 100;
</script>

<!--
  The wrapper is needed because a scrolling box would shrink to nothing as a direct item of a
  dialog's grid.
-->
<div hidden={lines.length === 0}>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (it scrolls, so the keyboard must reach it) -->
  <pre tabindex="0" translate="no" data-testid={testid}>{
    lines.slice(0, MAX_SHOWN_COUNT).join('\n')
  }</pre>
</div>
{#if lines.length > MAX_SHOWN_COUNT}
  <p class="muted">… and {lines.length - MAX_SHOWN_COUNT} more</p>
{/if}

<style>
  pre {
    max-height: var(--list-height, 10rem);
    padding: var(--space-2) var(--space-3);
    overflow-y: auto;
    border-radius: var(--radius);
    background: var(--surface-muted);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
