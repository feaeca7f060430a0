<!-- The run's commands in order. Clicking a command shows its moment. Commands after the moment shown are muted. -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import { Throttle } from '../../../../ui/base/scheduling/throttle.ts';
  import { virtualTimeText } from '../../../../ui/base/util/timeText.ts';
  import type { LabState } from './labState.svelte.ts';

  interface Props {
    lab: LabState;
    isActive: boolean;
  }

  const { lab, isActive }: Props = $props();

  /** A generated run can have thousands of commands, so only the pages around the moment shown are rendered. */
  const PAGE_SIZE = 50;
  /** The interval at which the list follows fast playback while its tab is not selected. */
  const INACTIVE_PAUSE_MS = 1_000;

  let list: HTMLElement;
  let showsAll = $state(false);
  let executedCount = $state(0);
  const { commands } = $derived(lab.run);
  const page = $derived(Math.floor(executedCount / PAGE_SIZE));
  const firstIndex = $derived(showsAll ? 0 : Math.max(0, page - 1) * PAGE_SIZE);
  const shown = $derived(showsAll ? commands : commands.slice(firstIndex, (page + 2) * PAGE_SIZE));

  const update = new Throttle(() => (executedCount = lab.executedCommands.length));
  onDestroy(() => update.cancel());

  $effect.pre(() => {
    void lab.executedCommands;
    if (isActive || !lab.cluster.playhead.isPlayingFast) update.run();
    else update.request(INACTIVE_PAUSE_MS);
  });

  // Scrolls the list to the current command. `scrollIntoView` would also scroll the tab strip, and so switch tabs.
  $effect(() => {
    // Skip a hidden list, because measuring the row forces a layout.
    if (!isActive) return;
    const row = list.querySelectorAll('li')[executedCount - firstIndex - 1];
    if (row === undefined) return;
    const minTop = row.offsetTop + row.offsetHeight - list.clientHeight;
    list.scrollTop = Math.min(row.offsetTop, Math.max(list.scrollTop, minTop));
  });
</script>

<div class="toolbar">
  <p class="grow muted small">Every command of this run. Click one to go to its moment.</p>
  {#if executedCount < commands.length}
    <button class="small" onclick={() => void lab.execute(null)} data-testid="drop-later">
      Drop later commands
    </button>
  {/if}
</div>
<div class="scroll" bind:this={list}>
  <ol data-testid="run" translate="no">
    {#each shown as { timeMs, eventCount, command }, index (firstIndex + index)}
      {const commandCount = $derived(firstIndex + index + 1)}
      <li class={{ later: commandCount > executedCount }}>
        <button
          class="pick"
          aria-current={commandCount === executedCount ? 'step' : undefined}
          onclick={() => lab.show({ timeMs, eventCount, commandCount })}
        >
          <span class="mono muted">{virtualTimeText(timeMs)}</span>
          <code>{command}</code>
        </button>
      </li>
    {/each}
  </ol>
  {#if shown.length < commands.length}
    <p class="padded">
      <button class="link" onclick={() => (showsAll = true)}>
        Show all {commands.length.toLocaleString('en')} commands
      </button>
    </p>
  {/if}
</div>

<style>
  .toolbar {
    min-height: 3.5rem;
    padding-inline: var(--space-4);
  }

  ol {
    margin: 0;
    padding: 2px var(--space-2) var(--space-2);
    list-style: none;
  }

  ol button.pick {
    grid-template-columns: minmax(5rem, max-content) minmax(0, 1fr);
    gap: var(--space-3);
  }

  span {
    text-align: end;
  }

  .later code {
    color: var(--text-muted);
    font-style: italic;
  }
</style>
