<!-- Explains the headline: a plain paragraph first, then the election's candidates, and the events under "Details". -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { type Caption, wordExplanation } from '../../../events/narration/index.ts';
  import GlossaryText from '../../base/design/GlossaryText.svelte';
  import Popover from '../../base/design/Popover.svelte';
  import CandidateTable from './CandidateTable.svelte';
  import Evidence from '../explain/Evidence.svelte';

  interface Props {
    isOpen: boolean;
    /**
     * The caption whose details the user has opened. It stays on screen whatever happens to the
     * cluster.
     */
    held: Caption | null;
    anchor: HTMLElement | null;
    caption: Caption;
    /** Replaces the explanation of the caption. */
    content: Snippet | undefined;
  }

  let {
    isOpen = $bindable(),
    held = $bindable(),
    anchor,
    caption: latest,
    content,
  }: Props = $props();

  const caption = $derived(held ?? latest);
  const comparison = $derived(caption.comparison ?? null);
</script>

<Popover label="Why?" bind:isOpen {anchor} align="end" width="28rem" testid="why-popover">
  {#if content !== undefined && held === null}
    {@render content()}
  {:else}
    <p><GlossaryText text={caption.why ?? ''} /></p>
    {#if comparison !== null && comparison.runnerUp !== null}
      <CandidateTable {comparison} />
    {/if}
    {#if caption.reasons !== undefined && caption.reasons.length > 0}
      <details ontoggle={({ currentTarget }) => (held = currentTarget.open ? caption : null)}>
        <summary class="muted small">Details</summary>
        {#each caption.reasons as reason (reason.id)}
          <div class="stack reason small">
            <p>{wordExplanation(reason).sentence}</p>
            <Evidence {reason} />
          </div>
        {/each}
      </details>
    {/if}
  {/if}
</Popover>

<style>
  .reason {
    gap: var(--space-2);
    margin-top: var(--space-3);
  }
</style>
