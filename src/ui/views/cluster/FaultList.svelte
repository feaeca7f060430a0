<!-- The active faults, in one line that opens on request, followed by the buttons that heal them. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import OneLine from '../../base/design/OneLine.svelte';
  import { describeOrigin, summarizeFaults } from './faults.ts';
  import type { ClientNameOf, ShownFault } from './types.ts';

  interface Props {
    faults: readonly ShownFault[];
    /** This tab's server. */
    self?: number;
    /** The rest of the page shows a past moment, so the list says that it is about the present. */
    isPastShown?: boolean;
    nameOf?: ClientNameOf;
    children: Snippet;
  }

  const { faults, self, isPastShown = false, nameOf, children }: Props = $props();

  const lines = $derived(summarizeFaults(faults, nameOf));
  const hasCountdown = $derived(lines.some(({ endsAtMs }) => endsAtMs !== undefined));
  let isOpen = $state(false);
  let nowMs = $state(Date.now());

  $effect(() => {
    if (!hasCountdown) return;
    nowMs = Date.now();
    const timer = setInterval(() => (nowMs = Date.now()), 1_000);
    return () => clearInterval(timer);
  });
</script>

{#if lines.length > 0}
  <div class={{ past: isPastShown }} data-testid="faults">
    {#if isPastShown}<span>In the present:</span>{/if}
    <OneLine bind:isOpen>
      <ul class={{ closed: !isOpen }} aria-label="Active faults">
        {#each lines as { text, by, endsAtMs } (text)}
          <li>
            {text}
            {#if by !== undefined && endsAtMs !== undefined}
              <span class="muted">
                {describeOrigin(by, self, endsAtMs - nowMs)}
              </span>
            {/if}
          </li>
        {/each}
      </ul>
    </OneLine>
    {@render children()}
  </div>
{/if}

<style>
  div {
    display: flex;
    flex: 100 1 12rem;
    gap: var(--space-1);
    align-items: center;
    max-width: max-content;
    min-width: 0;
    padding: 0.1875rem 0.1875rem 0.1875rem 0.625rem;
    border-radius: 0.625rem;
    background: var(--danger-soft);
    color: var(--danger);
    font-size: var(--text-sm);
  }

  .past {
    background: var(--surface-muted);
    color: var(--text-muted);
  }

  ul {
    margin: 0;
    padding: 0 var(--space-1) 0 0;
    font-weight: 550;
    list-style: none;
  }

  .closed,
  .closed li {
    display: inline;
  }

  .closed li + li::before {
    content: ' · ';
  }

  span {
    font-size: var(--text-xs);
    font-variant-numeric: tabular-nums;
    font-weight: 400;
    white-space: nowrap;
  }

  div > :global(button) {
    flex: none;
  }

  /* Beside other buttons, a phone has room only for the first few words. */
  @container (width < 29rem) {
    div {
      flex-basis: 100%;
      max-width: none;
    }

    div:has(li:only-child) :global(.truncate) {
      white-space: normal;
    }
  }
</style>
