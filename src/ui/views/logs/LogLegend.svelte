<!-- What the marks of the transaction logs mean. -->
<script lang="ts">
  import { STATE_TEXTS } from './logText.ts';

  const TEXTS = {
    ...STATE_TEXTS,
    epochs: 'colour: epoch',
    joint: 'needs both quorums',
  };

  interface Props {
    marks: readonly (keyof typeof TEXTS)[];
  }

  const { marks }: Props = $props();
</script>

{#if marks.length > 0}
  <ul class="muted" aria-label="Log cells">
    {#each marks as mark (mark)}
      <li><i class={mark}></i>{TEXTS[mark]}</li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-3);
    margin: 0;
    padding: 0;
    font-size: var(--text-sm);
    list-style: none;
  }

  i {
    display: inline-block;
    width: 0.75rem;
    height: 0.75rem;
    margin-inline-end: var(--space-1);
    border: 1px solid;
    border-radius: 0.1875rem;
    vertical-align: -0.0625rem;
  }

  .epochs {
    border: 0;
    background: linear-gradient(90deg, var(--epoch-1) 50%, var(--epoch-2) 0);
  }

  .committed {
    background: currentcolor;
  }

  .logged {
    border-style: dashed;
  }

  .earlier {
    border-width: 0.09375rem;
  }

  .snapshot {
    background: repeating-linear-gradient(-45deg, currentcolor 0 1px, transparent 1px 3px);
  }

  .removed {
    background: var(--danger-soft);
    color: var(--danger);
  }

  i.joint {
    height: 0.3125rem;
    border: 0;
    border-bottom: 0.1875rem double var(--accent);
    border-radius: 0;
    vertical-align: 0.125rem;
  }
</style>
