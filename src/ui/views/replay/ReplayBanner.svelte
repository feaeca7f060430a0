<!-- Marks the cluster view as a replay, and leads out of it. -->
<script lang="ts">
  import type { ReplayPlayer } from './replayPlayer.svelte.ts';

  interface Props {
    player: ReplayPlayer;
    label?: string;
  }

  const { player, label = 'Replay' }: Props = $props();
</script>

<div class="past-frame" data-testid="replay">
  <p class="grow"><strong>{label}</strong> {player.replay.summary}</p>
  <button title="Escape" onclick={() => player.close()} data-testid="back-to-live">
    {player.cluster.playhead.hasPresent ? 'Back to live' : 'End replay'}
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
  }
</style>
