<!-- How often each answer was given, and which was right. -->
<script lang="ts">
  interface Props {
    options: readonly string[];
    counts: readonly number[];
    /** The index of the right answer; null: not known. */
    right: number | null;
    /** The index of the reader's own answer; null: none. */
    own?: number | null;
    /** Called when somebody says that this answer is right; null: nobody can. */
    onright?: ((option: number) => void) | null;
  }

  const { options, counts, right, own = null, onright = null }: Props = $props();

  const most = $derived(Math.max(1, ...counts));
</script>

<ul data-testid="answer-bars">
  {#each options as option, index (index)}
    {@const count = counts[index] ?? 0}
    <li class:right={index === right}>
      <span class="name">
        {option}{#if index === right}&nbsp;✓<span class="visually-hidden">right</span>{/if}
        {#if index === own}<span class="own">your answer</span>{/if}
      </span>
      <span class="track"><span class="bar" style:width="{(100 * count) / most}%"></span></span>
      <strong class="count">{count}</strong>
      {#if onright !== null}
        <button onclick={() => onright(index)} aria-label="{option} is right">Right</button>
      {/if}
    </li>
  {/each}
</ul>

<style>
  ul {
    display: grid;
    gap: var(--space-2);
    margin: 0;
    padding: 0;
    list-style: none;
  }

  li {
    display: grid;
    grid-template-columns: minmax(5rem, auto) 1fr 2.5rem auto;
    gap: var(--space-3);
    align-items: center;
  }

  .right {
    font-weight: 650;
  }

  .own {
    display: block;
    font-size: var(--text-sm);
    font-weight: 400;
    color: var(--text-muted);
  }

  .track {
    height: 1.25em;
    border-radius: var(--space-1);
    background: var(--surface-muted);
  }

  .bar {
    display: block;
    height: 100%;
    border-radius: var(--space-1);
    background: var(--accent);
    transition: width 0.3s;
  }

  .right .bar {
    background: var(--follower);
  }

  .count {
    text-align: end;
    font-variant-numeric: tabular-nums;
  }

  @media (prefers-reduced-motion: reduce) {
    .bar {
      transition: none;
    }
  }
</style>
