<!--
  Warns that a server may lack some of the given files. A bundle can have hundreds of unread
  archives, so the warning names only one.
-->
<script lang="ts">
  import { formatCount } from '../../../core/base/formatCount.ts';
  import Notice from '../../base/design/Notice.svelte';

  const { warnings }: { warnings: readonly string[] } = $props();
</script>

{#if warnings.length > 0}
  <Notice data-testid="intake-warning">
    <span>{warnings[0]}</span>
    {#if warnings.length > 1}
      Not listed: {formatCount(warnings.length - 1, 'unread archive')}.
    {/if}
  </Notice>
{/if}

<style>
  span {
    overflow-wrap: anywhere;
  }
</style>
