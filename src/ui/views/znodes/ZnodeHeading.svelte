<!-- A znode's path, with its version and size. -->
<script lang="ts">
  import type { Stat } from '../../../core/wire/dataRecords.ts';
  import { pathText } from '../../../events/narration/index.ts';
  import { sizeText } from '../../base/util/sizeText.ts';

  interface Props {
    path: string;
    stat: Stat | undefined;
    testid?: string;
  }

  const { path, stat, testid }: Props = $props();
</script>

<div>
  <h2 class="mono" translate="no" data-testid={testid}>{pathText(path)}</h2>
  {#if stat !== undefined}
    <span class="muted small">version {stat.version} · {sizeText(stat.dataLength)}</span>
  {/if}
</div>

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    column-gap: var(--space-3);
    align-items: baseline;
  }

  h2 {
    flex: auto;
    font-size: var(--text-md);
    overflow-wrap: anywhere;
  }
</style>
