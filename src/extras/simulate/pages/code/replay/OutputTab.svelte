<!-- What the code logged during the run. Lines after the shown moment are muted. -->
<script lang="ts">
  import EmptyState from '../../../../../ui/base/design/EmptyState.svelte';
  import { virtualTimeText } from '../../../../../ui/base/util/timeText.ts';
  import type { Replay } from './replay.svelte.ts';

  interface Props {
    replay: Replay;
  }

  const { replay }: Props = $props();
  const { output } = $derived(replay.recording);
</script>

{#if output.length === 0}
  <EmptyState title="No output">
    Lines from <code>log()</code> and <code>console.log()</code> appear here.
  </EmptyState>
{:else}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (the keyboard must be able to scroll it) -->
  <div class="scroll padded" role="group" aria-label="Output" tabindex="0" data-testid="output">
    <ol class="mono" translate="no">
      {#each output as { timeMs, client, text }, index (index)}
        <li class={{ muted: timeMs > replay.stopMs }}>
          <span class="time muted">{virtualTimeText(timeMs)}</span>
          <b class="truncate">{client}</b>
          <span class="text">{text}</span>
        </li>
      {/each}
    </ol>
  </div>
{/if}

<style>
  ol {
    display: grid;
    grid-template-columns: max-content fit-content(8rem) minmax(0, 1fr);
    gap: 0.125rem var(--space-3);
    margin: 0;
    padding: 0;
  }

  li {
    display: contents;
  }

  .time {
    text-align: end;
  }

  .text {
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
