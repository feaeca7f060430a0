<!-- Beside the headline: one button for the latest election or join that has not been watched, with the other replays in its menu. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import Play from '@lucide/svelte/icons/play';
  import Menu from '../../base/design/Menu.svelte';
  import type { MenuItem } from '../../base/design/menuItems.ts';
  import type { Replays } from '../../state/replays.svelte.ts';

  interface Props {
    replays: Replays;
    moreItems?: readonly MenuItem[];
    isMenuOnly: boolean;
  }

  const { replays, moreItems = [], isMenuOnly }: Props = $props();

  const { lastElection, lastWrite, lastJoin } = $derived(replays);
  const offer = $derived(isMenuOnly ? null : replays.offer);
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

{#if offer !== null || moreItems.length > 0 || items.some(({ isDisabled }) => !isDisabled)}
  <div class={['offers', { split: offer !== null }]}>
    {#if offer !== null}
      <button onclick={() => replays.open(offer)} data-testid="watch-{offer.kind}">
        <Play />
        {offer.kind === 'join' ? `Watch server ${offer.sid} catch up` : 'Watch the election'}
      </button>
    {/if}
    <Menu items={[...items, ...moreItems]} class="replays" testid="replay-menu">
      <span class={{ 'visually-hidden': offer !== null }}>Replay</span><ChevronDown />
    </Menu>
  </div>
{/if}

<style>
  /*
   * The buttons float beside the headline's first line only, so that the diagram does not move when
   * they appear.
   */
  .offers {
    --control-height: 1.625rem;

    position: relative;
    z-index: 2;
    display: grid;
    float: right;
    grid-auto-flow: column;
    grid-template-rows: max-content;
    height: 1.25rem;
    margin: -0.3125rem -0.375rem 0 var(--space-2);
    font-size: var(--text-sm);
  }

  button {
    border-start-end-radius: 0;
    border-end-end-radius: 0;
    color: var(--looking);
  }

  .split :global(.replays) {
    margin-left: -1px;
    padding: 0 0.375rem;
    border-start-start-radius: 0;
    border-end-start-radius: 0;
  }

  @container (width < 36rem) {
    .offers {
      margin-top: -0.4375rem;
    }

    button {
      padding: 0 var(--space-2);
    }

    button :global(svg) {
      display: none;
    }
  }
</style>
