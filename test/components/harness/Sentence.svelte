<!-- A paragraph with each kind of text that Svelte updates. -->
<script lang="ts">
  const { leader, names }: { leader: number | null; names: readonly string[] } = $props();
</script>

<p>
  {#if leader === null}Nobody leads.{:else}Server {leader} <b>leads</b> now.{/if}
  {#each names as name (name)}{name};{/each}
</p>
<p>
  <b>State:</b>{#if leader === null}<i>down</i>{/if}<b>.</b>
</p>
<p>
  {#if leader === null}Wait.{:else}Go.{/if}
</p>
