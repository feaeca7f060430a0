<!-- Says why the room does not serve clients, and what would help. -->
<script lang="ts">
  import GlossaryText from '../design/GlossaryText.svelte';
  import { adviceFor } from './advice.ts';
  import type { Standing } from './standing.ts';

  interface Props {
    standing: Standing;
    /** The room's link without this tab's `sid` or `observer`, which a copy of the address bar would include. */
    shareUrl: string;
    /** This browser had no data of the room at this address. */
    isFirstVisit: boolean;
    onstart: () => void;
  }

  const { standing, shareUrl, isFirstVisit, onstart }: Props = $props();

  const advice = $derived(adviceFor(standing, isFirstVisit ? location.origin : null));
  const text = $derived(advice?.sentences.join(' '));
</script>

<div role="status" data-testid="standing" data-standing={standing.kind}>
  {#if advice !== null}
    <p class="banner">
      <!-- Page translators replace text nodes, so a new text needs new nodes. -->
      {#key text}<span><strong><GlossaryText text={advice.title} /></strong> {text}</span>{/key}
      {#if advice.action === 'openTab'}
        <a href={shareUrl} target="_blank" rel="noopener">Open another tab</a>
      {:else if advice.action === 'newRoom'}
        <a href="./">Open a new room</a>
      {:else if advice.action === 'start'}
        <button onclick={onstart}>Start it again</button>
      {/if}
    </p>
  {:else if standing.kind === 'electing'}
    <!-- Only for screen readers. An election is too short to read this, and the content below would jump. -->
    <p class="visually-hidden">
      <strong>Electing.</strong> Enough voters are here ({standing.hereCount}, a quorum is {standing.quorumCount}).
      Reads and writes wait for the new leader.
    </p>
  {/if}
</div>

<style>
  .banner {
    margin-bottom: var(--space-4);
    padding: var(--space-3) var(--space-4);
    border: 2px solid var(--danger);
    border-radius: var(--radius);
    background: var(--danger-soft);
    color: var(--danger);
  }

  @media (max-height: 54rem) {
    .banner {
      margin-bottom: var(--space-2);
      padding-block: var(--space-2);
      font-size: var(--text-sm);
    }
  }
</style>
