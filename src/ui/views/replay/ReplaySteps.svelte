<!--
  The list of a replay's steps with their real times. Past steps keep their explanation; the current
  step's explanation is in the headline.
-->
<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import { findProcessors } from '../../../events/narration/index.ts';
  import Notice from '../../base/design/Notice.svelte';
  import type { ReplayPlayer } from './replayPlayer.svelte.ts';

  interface Props {
    player: ReplayPlayer;
  }

  const { player }: Props = $props();

  let scroller: HTMLElement;
  let list: HTMLElement;

  // Not `scrollIntoView`, which would also switch to this tab.
  $effect(() => {
    const item = list.children[player.index];
    if (!(item instanceof HTMLElement)) return;
    scroller.scrollTop = item.offsetTop + 2 * item.offsetHeight - scroller.clientHeight;
  });
</script>

<div class="scroll" bind:this={scroller}>
  <header>
    <h2>{player.replay.title}</h2>
    {#if player.cluster.scene === 'room'}<p class="muted">Recorded from this room’s servers</p>{/if}
    {#each player.replay.caveats as caveat (caveat)}
      <Notice role="note" data-testid="replay-caveat">{caveat}</Notice>
    {/each}
  </header>
  <ol bind:this={list}>
    {#each player.replay.steps as step, index (index)}
      {const processors = $derived(findProcessors(step))}
      <li>
        <button
          class={['pick', { ahead: index > player.index }]}
          aria-current={index === player.index ? 'step' : undefined}
          onclick={() => player.show(index)}
          data-testid="replay-step"
          data-kind={step.kind}
        >
          <span class="number">
            {#if index < player.index}<Check />{:else}{index + 1}{/if}
          </span>
          <span class="title">{step.title}</span>
          <span class="time mono muted" translate="no">{player.timeOf(step)}</span>
          {#if index < player.index}<span class="detail muted">{step.detail}</span>{/if}
          {#if index <= player.index && processors.length > 0}
            <span class="detail processors mono muted" translate="no" data-testid="step-processors">
              {processors.join(', ')}
            </span>
          {/if}
        </button>
      </li>
    {/each}
  </ol>
</div>

<style>
  header {
    display: grid;
    gap: 0.125rem;
    padding: var(--space-3) 1.25rem var(--space-2);
  }

  h2 {
    font-size: 1.0625rem;
    overflow-wrap: anywhere;
  }

  ol {
    margin: 0;
    padding: 0 0.625rem var(--space-2);
    list-style: none;
  }

  button.pick {
    grid-template-columns: auto minmax(0, 1fr) auto;
    gap: 0 0.6875rem;
    padding: 0.4375rem 0.625rem;
    white-space: normal;
    text-wrap: pretty;
  }

  .number {
    display: grid;
    place-items: center;
    width: 1.5rem;
    height: 1.5rem;
    border-radius: 50%;
    background: var(--surface-muted);
    color: var(--text-muted);
    font-size: var(--text-sm);
    font-weight: 650;
  }

  [aria-current] .number {
    background: var(--accent);
    color: var(--on-accent);
  }

  .title {
    font-size: 0.9375rem;
    font-weight: 650;
  }

  .ahead .title {
    color: var(--text-muted);
    font-weight: 500;
  }

  .time {
    font-size: var(--text-xs);
  }

  .detail {
    grid-column: 2 / -1;
    font-size: var(--text-sm);
  }

  .processors {
    font-size: var(--text-xs);
  }
</style>
