<!-- Counts what happens next in up to a hundred futures, each with other random numbers. -->
<script lang="ts">
  import type { Future, FutureFault } from '../../../lab/futures.ts';
  import { DEFAULT_FUTURE_COUNT } from '../../../lab/futureCount.ts';
  import { rowsOf, turnText } from './futureText.ts';

  interface Props {
    turn: FutureFault;
    voterCount: number;
    /** The futures played so far. */
    futures: readonly Future[];
    /** The number of requested futures. */
    count: number;
    /** Why there are no futures, in words; null if there are. */
    problem: string | null;
    onturn: (turn: FutureFault) => void;
  }

  const { turn, voterCount, futures, count, problem, onturn }: Props = $props();

  const TURNS: readonly FutureFault[] = ['powerCut', 'leaderCrashes', 'nothing'];

  const rows = $derived(futures.length === 0 ? [] : rowsOf(futures));
  const countText = $derived(
    futures.length < count ? `${futures.length} of ${count} futures` : `${count} futures`,
  );

  const turned = (value: string): void => {
    const next = TURNS.find((each) => each === value);
    if (next !== undefined) onturn(next);
  };
</script>

<section aria-label="Futures" data-testid="futures">
  <div class="head">
    <select
      value={turn}
      onchange={({ currentTarget }) => turned(currentTarget.value)}
      aria-label="What happens now"
      data-testid="turn"
    >
      {#each TURNS as each (each)}
        <option value={each}>{turnText(each, voterCount)}</option>
      {/each}
    </select>
    {#if problem === null}
      <span
        class="muted"
        title="Each is played now, with other dice from this moment on"
        data-testid="future-count"
      >
        {countText}
      </span>
    {/if}
  </div>
  {#if problem !== null}
    <p class="muted">{problem}</p>
  {:else}
    <dl>
      {#each rows as { what, value, isSure } (what)}
        <div class:sure={isSure}>
          <dt>{what}</dt>
          <dd>{value}</dd>
        </div>
      {/each}
    </dl>
    {#if count < DEFAULT_FUTURE_COUNT}
      <p class="muted">Fewer than {DEFAULT_FUTURE_COUNT}, as each plays this long run again.</p>
    {/if}
  {/if}
</section>

<style>
  .head {
    display: flex;
    gap: var(--space-2);
    align-items: center;
    justify-content: space-between;
  }

  select {
    min-width: 0;
    padding: var(--space-1);
    font-size: var(--text-sm);
    font-weight: 650;
  }

  span {
    font-size: var(--text-sm);
    white-space: nowrap;
  }

  p,
  dl {
    margin: var(--space-1) 0 0;
    font-size: var(--text-sm);
  }

  dl div {
    display: flex;
    gap: var(--space-2);
    justify-content: space-between;
  }

  dd {
    margin: 0;
    font-weight: 650;
    font-variant-numeric: tabular-nums;
  }

  .sure dd {
    color: var(--follower);
  }
</style>
