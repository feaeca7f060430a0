<!-- The numbered account of a failure. Each step links to its moment on the timeline and to its line of code. -->
<script lang="ts">
  import InlineCode from './InlineCode.svelte';
  import type { Replay } from './replay/replay.svelte.ts';

  interface Props {
    replay: Replay;
    /** Null if the code has been edited since the run, so that the line numbers may be wrong. */
    onshowline: ((line: number) => void) | null;
  }

  const { replay, onshowline }: Props = $props();

  let list: HTMLElement;

  // Scrolls the current step into view. `scrollIntoView` would also scroll a phone's tab strip to this panel.
  $effect(() => {
    const item = list.children[replay.stepIndex];
    const panel = list.offsetParent;
    if (!(item instanceof HTMLElement) || panel === null) return;
    const top = replay.stepIndex === 0 ? 0 : item.offsetTop;
    const lowest = item.offsetTop + item.offsetHeight - panel.clientHeight;
    panel.scrollTop = Math.min(top, Math.max(panel.scrollTop, lowest));
  });

  function showLine(index: number, line: number): void {
    replay.showStep(index);
    onshowline?.(line);
  }
</script>

<ol bind:this={list} data-testid="account">
  {#each replay.account as { text, line }, index (index)}
    <li class="pick" aria-current={index === replay.stepIndex ? 'step' : undefined}>
      <button
        class="moment"
        aria-label="Show step {index + 1}"
        onclick={() => replay.showStep(index)}
      >
        {index + 1}.
      </button>
      <span>
        <InlineCode {text} />
        {#if line !== null && onshowline !== null}
          <button class="link" onclick={() => showLine(index, line)}>Line {line}</button>
        {/if}
      </span>
    </li>
  {/each}
</ol>

<style>
  ol {
    margin: 0.375rem calc(-1 * var(--space-2)) 0;
    padding: 0;
  }

  li {
    position: relative;
    display: flex;
    gap: 0.375rem;
    align-items: baseline;
    padding: 0.125rem var(--space-2);
  }

  .moment {
    flex: none;
    justify-content: end;
    min-width: 1.125rem;
    min-height: 0;
    padding: 0;
    border: 0;
    background: none;
    box-shadow: none;
    font-weight: inherit;
    font-variant-numeric: tabular-nums;
  }

  /* The whole row is this button's target. */
  .moment::after {
    position: absolute;
    inset: 0;
    content: '';
  }

  .link {
    position: relative;
    white-space: nowrap;
  }
</style>
