<!-- Back, Pause and Next, with their keys. A presenter's clicker sends Page Up and Page Down, or the arrow keys. -->
<script lang="ts">
  import ChevronLeft from '@lucide/svelte/icons/chevron-left';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import { onMount, type Snippet } from 'svelte';
  import { isPageKey } from '../timeline/timeKeys.ts';
  import type { ReplayPlayer } from './replayPlayer.svelte.ts';

  interface Props {
    player: ReplayPlayer;
    /**
     * Whether the page shows the list of steps. If not, the step's number and time are shown here.
     */
    hasStepList?: boolean;
    /** Shown after the buttons. */
    children?: Snippet;
  }

  const { player, hasStepList = false, children }: Props = $props();

  const back = (): void => player.show(player.index - 1);
  const KEYS: Readonly<Record<string, () => void>> = {
    ArrowLeft: back,
    PageUp: back,
    ArrowRight: () => player.next(),
    PageDown: () => player.next(),
    ' ': () => player.toggle(),
    // A clicker's third button, which blanks a slide show.
    '.': () => player.toggle(),
    b: () => player.toggle(),
    Home: () => player.show(0),
    End: () => player.show(Infinity),
    Escape: () => player.close(),
  };

  let playButton: HTMLElement;

  /**
   * Whether the replay may handle Escape. Menus, dialogs and fields keep Escape for themselves.
   * Tabs and lists do not, although they use the other keys.
   */
  const isEscapeFree = ({ target, defaultPrevented }: KeyboardEvent): boolean =>
    !defaultPrevented &&
    target instanceof Element &&
    target.closest(
      '[role=menu], [role=dialog], [contenteditable], textarea, input:not([type=range], [type=checkbox], [type=radio])',
    ) === null;

  function onkeydown(event: KeyboardEvent): void {
    const action = KEYS[event.key];
    if (action === undefined || !(event.key === 'Escape' ? isEscapeFree(event) : isPageKey(event)))
      return;
    event.preventDefault();
    action();
  }

  onMount(() => {
    if (player.isFollowing) return;
    // The button that opened the replay is gone, so focus the play button. A replay that opened
    // automatically does not take the focus from a text field.
    if (!player.request.isAutomatic || !document.activeElement?.matches('input, textarea'))
      playButton.focus({ preventScroll: true });
  });
</script>

<svelte:window {onkeydown} />

{#if !hasStepList}
  {#each player.replay.caveats as caveat (caveat)}
    <p class="caveat small muted" data-testid="replay-caveat">{caveat}</p>
  {/each}
{/if}
<div class="row" role="group" aria-label="Replay">
  <button
    title="← or Page Up"
    disabled={player.index === 0}
    onclick={back}
    data-testid="previous-decision"
  >
    <ChevronLeft />Back
  </button>
  <button
    bind:this={playButton}
    class="play"
    title="Space"
    onclick={() => player.toggle()}
    data-testid="play"
  >
    {#if player.isPlaying}<Pause />Pause{:else}<Play />{player.isAtEnd ? 'Again' : 'Play'}{/if}
  </button>
  <button
    class={{ primary: !player.isFollowing }}
    title="→ or Page Down"
    onclick={() => player.next()}
    data-testid="next-decision"
  >
    {player.isAtEnd ? 'Done' : 'Next'}<ChevronRight />
  </button>
  <span class="end">
    {#if !hasStepList}
      <span class="muted small" data-testid="replay-step" data-kind={player.step.kind}>
        {player.index + 1} of {player.replay.steps.length} · {player.timeOf(player.step)}
      </span>
    {:else}
      {@render children?.()}
    {/if}
  </span>
</div>

<style>
  /* In a low window, the picture scrolls and the buttons stay. */
  div {
    position: sticky;
    z-index: 2;
    bottom: 0;
    flex: none;
    flex-wrap: nowrap;
    background: var(--surface);
    padding: 0.375rem var(--space-4);
    border-top: 1px solid var(--border);
  }

  .play {
    min-width: 5.5rem;
  }

  .end {
    margin-left: auto;
  }

  @container (width < 24rem) {
    div {
      gap: var(--space-1);
      padding-inline: var(--space-2);
    }

    button :global(svg) {
      display: none;
    }

    .play {
      min-width: 4.25rem;
    }
  }

  .caveat {
    padding: var(--space-1) var(--space-4);
  }
</style>
