<!-- A bar chart of a poll's answers, with the correct one marked. -->
<script lang="ts">
  interface Props {
    options: readonly string[];
    counts: readonly number[];
    /** The index of the correct answer, if it is known. */
    right: number | null;
    /** The index of the viewer's own answer. */
    own?: number | null;
    /** Adds a button to each answer that marks it as correct. */
    onright?: ((option: number) => void) | null;
  }

  const { options, counts, right, own = null, onright = null }: Props = $props();

  const maxCount = $derived(Math.max(1, ...counts));
</script>

<ul class="stack" data-testid="answer-bars">
  {#each options as option, index (index)}
    {const count = $derived(counts[index] ?? 0)}
    <li class={{ right: index === right }}>
      <div class="row">
        <span class="name">{option}</span>
        {#if index === right}<span class="correct small">✓ Correct</span>{/if}
        {#if index === own}<span class="tag accent">your answer</span>{/if}
        <span class="grow"></span>
        {#if onright !== null}
          <button
            class="ghost small"
            aria-label="Mark as correct: {option}"
            onclick={() => onright(index)}
          >
            Mark as correct
          </button>
        {/if}
        <strong>{count}</strong>
      </div>
      <div class="track"><div class="bar" style:width="{(100 * count) / maxCount}%"></div></div>
    </li>
  {/each}
</ul>

<style>
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }

  .name {
    font-size: 1rem;
    overflow-wrap: anywhere;
  }

  strong {
    font-size: 1rem;
    font-variant-numeric: tabular-nums;
  }

  .correct {
    color: var(--follower);
    font-weight: 650;
  }

  .track {
    margin-top: var(--space-1);
    overflow: hidden;
    border-radius: 0.375rem;
    background: var(--surface-muted);
  }

  .bar {
    height: 0.75rem;
    background: var(--accent);
    transition: width 0.3s;
  }

  .right .bar {
    background: var(--follower);
  }
</style>
