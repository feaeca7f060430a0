<!-- The buttons beside the headline that open the replay of the last election or join. -->
<script lang="ts">
  import Play from '@lucide/svelte/icons/play';
  import type { Replays } from '../state/replays.svelte.ts';

  interface Props {
    replays: Replays;
  }

  const { replays }: Props = $props();

  const { election, join } = $derived(replays);
</script>

{#if election !== null || join !== null}
  <div>
    {#if election !== null}
      <button class="election" onclick={() => replays.open(election)} data-testid="watch-election">
        <Play /><span>Watch the election</span>
      </button>
    {/if}
    {#if join !== null}
      <button
        class={{ link: election !== null }}
        onclick={() => replays.open(join)}
        data-testid="watch-join"
      >
        {#if election === null}<Play />{/if}<span>Watch server {join.sid} catch up</span>
      </button>
    {/if}
  </div>
{/if}

<style>
  /* Takes no height, so that the diagram does not move when it appears. */
  div {
    position: relative;
    z-index: 2;
    display: grid;
    flex: none;
    grid-auto-rows: max-content;
    gap: 0.125rem;
    align-content: start;
    height: 0;
    margin-top: -0.1875rem;
  }

  button {
    color: var(--looking);
  }

  button.link {
    font-size: var(--text-sm);
    line-height: 1.1;
  }

  .election,
  .election:hover:enabled {
    min-height: 2.25rem;
    border-color: var(--looking);
    background: var(--looking);
    color: var(--on-accent);
    font-weight: 650;
  }

  button :global(svg) {
    fill: currentcolor;
  }

  @container (width < 36rem) {
    button {
      width: 5.25rem;
      padding: var(--space-1);
      font-size: var(--text-sm);
      line-height: 1.2;
      white-space: normal;
    }

    button:not(.election) {
      width: 6.5rem;
    }

    button :global(svg),
    button.link {
      display: none;
    }
  }
</style>
