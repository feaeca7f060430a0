<!-- A question beside the sentence. Time goes on meanwhile, so nobody has to answer. -->
<script lang="ts">
  import type { ClusterState } from '../state/clusterState.svelte.ts';
  import { asking, GuessState } from './guessState.svelte.ts';

  interface Props {
    cluster: ClusterState;
  }

  const { cluster }: Props = $props();

  /** Long enough to read an answer. */
  const ANSWER_MS = 15_000;

  const guess = $derived(new GuessState(cluster));
  let isJustOff = $state(false);

  $effect(() => {
    if (guess.outcome === null && !isJustOff) return;
    const timer = setTimeout(() => {
      guess.given = null;
      isJustOff = false;
    }, ANSWER_MS);
    return () => clearTimeout(timer);
  });

  function turnOff(): void {
    asking.isOn = false;
    isJustOff = true;
  }
</script>

{#if guess.open !== null}
  <div class="ask" data-testid="guess" data-kind={guess.open.kind}>
    <span>{guess.open.question}</span>
    {#each guess.choices as choice (choice)}
      <button
        aria-label={/^\d/.test(choice) ? `Server ${choice}` : null}
        onclick={() => guess.guess(choice)}
      >
        {choice}
      </button>
    {/each}
    <button
      class="off"
      title="Ask no more questions"
      aria-label="Ask no more questions"
      onclick={turnOff}
    >
      ✕
    </button>
  </div>
{:else if isJustOff && !asking.isOn}
  <p class="ask" role="status">No more questions. “Why?” has the switch.</p>
{:else if guess.outcome !== null}
  {@const { isRight, because } = guess.outcome}
  <p class="ask" role="status" data-testid="guess-answer">
    <strong>{isRight ? 'Right.' : 'No.'}</strong>
    {because}
  </p>
{/if}

<style>
  .ask {
    display: flex;
    flex: none;
    flex-wrap: wrap;
    gap: var(--space-1);
    align-items: center;
    max-width: min(36rem, 60%);
    margin-left: auto;
    padding: var(--space-1) var(--space-3);
    border: 1px solid var(--accent);
    border-radius: 1.5rem;
    font-size: var(--text-md);
  }

  @container (max-width: 40rem) {
    .ask {
      max-width: 100%;
    }
  }

  button {
    min-width: 2.25rem;
    padding: var(--space-1) var(--space-2);
  }

  .off {
    border: 0;
    background: none;
    color: var(--text-muted);
  }
</style>
