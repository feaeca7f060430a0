<!-- The latest vote that a server has from each voter, on a live card or in a replay. -->
<script lang="ts">
  interface Props {
    voters: readonly number[];
    /** The candidates, by voter. */
    ballots: ReadonlyMap<number, number>;
    /** The server's own candidate. */
    choice: number | null | undefined;
    isCompact: boolean;
  }

  const { voters, ballots, choice, isCompact }: Props = $props();
</script>

<ul
  class={{ compact: isCompact, many: voters.length > 3 }}
  aria-label="Ballot box"
  title="Its ballot box: the latest vote that it has from each server"
>
  {#each voters as voter (voter)}
    {const candidate = $derived(ballots.get(voter))}
    {#key candidate}
      <li
        class={{
          empty: candidate === undefined,
          agrees: candidate !== undefined && candidate === choice,
        }}
        data-testid="ballot"
      >
        <small>
          S{voter}
          {#if candidate !== undefined}
            <span class={{ 'visually-hidden': isCompact || voters.length > 3 }}>votes</span>
          {/if}
        </small>
        {#if candidate === undefined}
          <small>{voters.length > 3 ? 'none' : 'no vote'}</small>
        {:else}
          <span><small>for</small> <b>S{candidate}</b></span>
        {/if}
      </li>
    {/key}
  {/each}
</ul>

<style>
  ul {
    display: flex;
    gap: 0.25rem;
    margin: 0;
    padding: 0;
  }

  ul li {
    display: grid;
    flex: 1;
    place-content: center;
    height: 3rem;
    border-radius: 0.375rem;
    background: var(--surface-muted);
    font-size: 1rem;
    line-height: 1.25;
    text-align: center;
    animation: counted 0.5s;
  }

  small {
    font-size: 0.6875rem;
  }

  ul .agrees {
    background: var(--looking-soft);
    color: var(--looking);
  }

  ul .empty {
    border: 1px dashed var(--wire);
    background: none;
    color: var(--text-muted);
    animation: none;
  }

  @keyframes counted {
    from {
      box-shadow: 0 0 0 0.125rem var(--looking);
    }
  }

  /* Too narrow for two words on a line. */
  ul.many li {
    font-size: var(--text-xs);
    line-height: 1;
  }

  .many span > small {
    display: block;
  }

  .compact {
    gap: 0.125rem;
  }

  .compact li {
    height: 2rem;
    font-size: var(--text-sm);
    line-height: 1.15;
  }

  .compact:not(.many) b {
    font-size: 1rem;
    line-height: 1;
  }
</style>
