<!-- Beside the headline: a button for an election or join that has not been watched, and the menu of replays. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import Play from '@lucide/svelte/icons/play';
  import Menu from '../design/Menu.svelte';
  import type { Replays } from '../state/replays.svelte.ts';

  interface Props {
    replays: Replays;
    isMenuOnly: boolean;
  }

  const { replays, isMenuOnly }: Props = $props();

  const { lastElection, lastWrite, lastJoin } = $derived(replays);
  const { election, join } = $derived(isMenuOnly ? { election: null, join: null } : replays);
  const hasButtons = $derived(election !== null || join !== null);
  /** The menu appears once it has more to offer than the buttons. */
  const hasMenu = $derived(
    lastWrite !== null ||
      (lastElection !== null && election === null) ||
      (lastJoin !== null && join === null),
  );
  const items = $derived(
    [
      { label: 'Last election', subject: lastElection },
      { label: 'Last write', subject: lastWrite },
      { label: 'Last catch-up', subject: lastJoin },
    ].map(({ label, subject }) => ({
      label,
      isDisabled: subject === null,
      onselect: () => void (subject && replays.open(subject)),
    })),
  );
</script>

{#if hasButtons || hasMenu}
  <div class="offers">
    {#if hasButtons}<div class="buttons">
        {#if election !== null}
          <button
            class="election"
            onclick={() => replays.open(election)}
            data-testid="watch-election"
          >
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
      </div>{/if}
    {#if hasMenu}<Menu {items} class="replays" testid="replay-menu">
        Replay<ChevronDown />
      </Menu>{/if}
  </div>
{/if}

<style>
  /* Takes no height, so that the diagram does not move when it appears. */
  .offers {
    position: relative;
    z-index: 2;
    display: flex;
    flex: none;
    gap: var(--space-2);
    align-items: start;
    height: 0;
    margin-top: -0.1875rem;
  }

  .buttons {
    display: grid;
    gap: 0.125rem;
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
    .offers {
      flex-direction: column;
      gap: 0.125rem;
      align-items: stretch;
    }

    .offers:has(.buttons) {
      margin-top: -0.625rem;
    }

    .offers :global(.replays) {
      flex: none;
      min-height: 1.625rem;
      padding: 0 var(--space-2);
      font-size: var(--text-sm);
    }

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
