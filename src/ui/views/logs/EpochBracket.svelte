<!-- The heading above one epoch's columns of the logs. It names the leader as fully as its width allows. -->
<script lang="ts">
  import { epochColor } from '../../base/design/epochColor.ts';
  import LeaderStar from './LeaderStar.svelte';

  interface Props {
    epoch: bigint;
    leader: number | null;
    widthRem: number;
  }

  const { epoch, leader, widthRem }: Props = $props();

  const NAME_REM = { word: 4, short: 6, full: 10 };

  const isNarrow = $derived(widthRem < NAME_REM.word);
</script>

<div
  style:color={epochColor(epoch)}
  class={{ narrow: isNarrow }}
  title={leader === null ? `Epoch ${epoch}` : `Epoch ${epoch}, led by server ${leader}`}
  data-testid="log-epoch"
>
  <b><span class={{ 'visually-hidden': isNarrow }}>Epoch</span> {epoch}</b>
  {#if leader !== null && widthRem >= NAME_REM.full}
    led by server {leader}
  {:else if leader !== null && widthRem >= NAME_REM.short}
    <span><LeaderStar />S{leader}</span>
  {/if}
</div>

<style>
  div {
    position: relative;
    display: flex;
    gap: var(--space-1);
    align-items: center;
    padding-left: 0.125rem;
    font-size: var(--text-xs);
    font-weight: 400;
    line-height: 1rem;
  }

  .narrow {
    gap: 0.125rem;
  }

  div::after {
    content: '';
    flex: 1;
    height: 0.375rem;
    margin: 0.375rem 0.1875rem 0 0;
    border: solid;
    border-width: 1px 1px 0 0;
    border-top-right-radius: 0.25rem;
    opacity: 0.5;
  }
</style>
