<!-- One thing for a newcomer to try next. -->
<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import X from '@lucide/svelte/icons/x';
  import IconButton from '../design/IconButton.svelte';
  import type { Replays } from '../state/replays.svelte.ts';
  import { pageUrl } from '../util/pageUrl.ts';
  import type { Hint, Hints } from './hints.svelte.ts';
  import { REPLAY_HINT } from './hintSteps.ts';

  interface Props {
    hint: Hint;
    hints: Hints;
    replays: Replays;
    roomUrl: string;
    oncreate: () => void;
  }

  const { hint: next, hints, replays, roomUrl, oncreate }: Props = $props();

  let isReplaySkipped = $state(false);

  /** Closing the leader is followed by watching what that did. */
  const asksToWatch = $derived(
    next.step === 'return' && replays.election !== null && !isReplaySkipped,
  );
  const hint: Hint = $derived(asksToWatch ? { step: 'succession', ...REPLAY_HINT } : next);
  const { step } = $derived(hint);
</script>

<section aria-label="Hint" data-testid="hint" data-step={step ?? 'done'}>
  <span class="count muted">
    {step === null ? 'All done' : `Step ${hints.steps.indexOf(step) + 1} of ${hints.steps.length}`}
  </span>
  <p role="status">
    <strong>{hint.title}</strong>
    {hint.text}
    {#if hint.action === 'create'}
      <button class="link" onclick={oncreate}>Create one</button>
    {:else if hint.action === 'openTab'}
      <a href={roomUrl} target="_blank" rel="noopener">Open a tab</a>
    {:else if hint.action === 'learn'}
      <a href={pageUrl('learn')} target="_blank">Start learning</a>
    {/if}
  </p>
  <span class="buttons">
    {#if step !== null}
      <IconButton
        class="ghost small"
        icon={ChevronRight}
        label="Skip this step"
        onclick={() => (asksToWatch ? (isReplaySkipped = true) : hints.complete(step))}
      />
    {/if}
    <IconButton class="ghost small" icon={X} label="Hide hints" onclick={() => hints.hide()} />
  </span>
</section>

<style>
  section {
    display: grid;
    grid-template: 'count buttons' auto 'text text' auto / 1fr auto;
    align-items: center;
    padding: 0.375rem 0.375rem 0.625rem var(--space-3);
    border-radius: 0.625rem;
    background: var(--accent-soft);
    font-size: var(--text-sm);
  }

  .count {
    grid-area: count;
  }

  p {
    grid-area: text;
    padding-right: 0.375rem;
  }

  strong {
    display: block;
  }

  a {
    font-weight: 550;
    white-space: nowrap;
  }

  .buttons {
    display: flex;
    grid-area: buttons;
  }

  /* Above the diagram on a phone, where every line of height counts. */
  @container (max-width: 32rem) {
    section {
      grid-template: 'text buttons' auto / 1fr auto;
      padding-block: 0.375rem;
    }

    .count {
      display: none;
    }
  }
</style>
