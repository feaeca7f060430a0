<!-- Marks the cluster view as a replay, and offers the way back out of the replay. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { ReplayPlayer } from './replayPlayer.svelte.ts';

  interface Props {
    player: ReplayPlayer;
    label?: string;
    /** The page's own buttons. */
    actions?: Snippet<[ReplayPlayer]> | undefined;
  }

  const { player, label = 'Replay', actions }: Props = $props();

  const title = $derived.by(() => {
    const { isFollowing, hostsOtherStep } = player;
    if (hostsOtherStep !== null) return `The host is on step ${hostsOtherStep}`;
    return isFollowing
      ? `The host is showing step ${player.index + 1} of ${player.replay.steps.length}`
      : label;
  });
  const exitLabel = $derived.by(() => {
    if (player.isFollowing) return 'Stop following';
    return player.cluster.playhead.hasPresent ? 'Back to live' : 'End replay';
  });
</script>

<div class="past-frame" data-testid="replay">
  <p class={['grow', { following: player.isFollowing }]}>
    <strong>{title}</strong>
    <span>{player.replay.summary}</span>
  </p>
  {@render actions?.(player)}
  <button title="Escape" onclick={() => player.close()} data-testid="back-to-live">
    {exitLabel}
  </button>
</div>

<style>
  div {
    display: flex;
    flex: none;
    gap: var(--space-2);
    align-items: center;
    padding: var(--space-1) var(--space-3) var(--space-1) 1.125rem;
    background: var(--looking-soft);
    color: var(--looking);
  }

  strong {
    margin-right: var(--space-1);
  }

  button {
    color: var(--text);
  }

  @container (width < 29rem) {
    div {
      font-size: var(--text-sm);
    }

    /* The longer label, or a second button, leaves no room for the summary. */
    .following span,
    div:has(> :global(button ~ button)) span {
      display: none;
    }
  }
</style>
