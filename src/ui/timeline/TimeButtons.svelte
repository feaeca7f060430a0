<!-- The buttons that play, stop and step through time, for every timeline. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Icon from '../util/Icon.svelte';

  interface Props {
    isPlaying: boolean;
    /** What the middle button does, for its title. */
    playTitle: string;
    /** Its name for screen readers while time stands still. */
    playName?: string;
    /** Whether nothing follows the shown moment. */
    isAtEnd?: boolean;
    /** The keys that do the same, such as `←`, added to the titles. */
    hasKeys?: boolean;
    ontoggle: () => void;
    onstep: (way: 'next' | 'back', by: 'event' | 'decision') => void;
    /** More buttons, to the left and to the right. */
    before?: Snippet;
    after?: Snippet;
  }

  const {
    isPlaying,
    playTitle,
    playName = 'Play',
    isAtEnd = false,
    hasKeys = false,
    ontoggle,
    onstep,
    before,
    after,
  }: Props = $props();

  const withKey = (title: string, key: string): string => (hasKeys ? `${title} (${key})` : title);
</script>

<div class="keys">
  {@render before?.()}
  <button
    title={withKey('To the decision before', 'Shift and ←')}
    aria-label="To the decision before"
    onclick={() => onstep('back', 'decision')}
  >
    <Icon name="first" />
  </button>
  <button
    title={withKey('One event back', '←')}
    aria-label="One event back"
    onclick={() => onstep('back', 'event')}
  >
    <Icon name="back" />
  </button>
  <button
    class="play"
    title={withKey(playTitle, 'Space')}
    aria-label={isPlaying ? 'Stop' : playName}
    onclick={ontoggle}
    data-testid="play"
  >
    {#if isPlaying}<Icon name="pause" />{:else}<Icon name="play" />{/if}
  </button>
  <button
    title={withKey('One event on', '→')}
    aria-label="One event on"
    disabled={isAtEnd}
    onclick={() => onstep('next', 'event')}
  >
    <Icon name="forward" />
  </button>
  <button
    title={withKey('To the next decision', 'Shift and →')}
    aria-label="To the next decision"
    disabled={isAtEnd}
    onclick={() => onstep('next', 'decision')}
    data-testid="next-decision"
  >
    <Icon name="last" />
  </button>
  {@render after?.()}
</div>

<style>
  .keys {
    display: flex;
    gap: var(--space-1);
  }

  .keys :global(button) {
    display: grid;
    place-items: center;
    width: 2.4rem;
    height: 2.4rem;
    padding: 0;
  }

  .keys .play {
    border-color: var(--text);
    background: var(--text);
    color: var(--surface);
  }

  /* The lab has two buttons more, and a phone's width for all of them. */
  @container (max-width: 46rem) {
    .keys:has(> :global(:nth-child(7))) :global(button) {
      width: 2.1rem;
    }
  }
</style>
