<!-- All versions of the run with their outcomes. Clicking on one returns to it. -->
<script lang="ts">
  export interface BranchRow {
    readonly id: number;
    /** The action with which it left another branch; null for the first one. */
    readonly deed: string | null;
    readonly atText: string;
    /** Null until it is known. */
    readonly outcome: string | null;
    readonly isShown: boolean;
  }

  interface Props {
    branches: readonly BranchRow[];
    onturn: (id: number) => void;
  }

  const { branches, onturn }: Props = $props();
</script>

<section aria-label="Branches" data-testid="branches">
  {#if branches.length < 2}
    <p class="muted">
      <strong>What if?</strong> Go back in time and do something else. This run stays, to come back to.
    </p>
  {:else}
    <h2>What if</h2>
    <ul>
      {#each branches as { id, deed, atText, outcome, isShown } (id)}
        <li>
          <button
            aria-current={isShown ? 'true' : undefined}
            title={isShown ? 'This one is shown' : 'Go back to this one'}
            onclick={() => onturn(id)}
            data-testid="branch"
          >
            <span class="name">
              {#if deed === null}The first run{:else}<code>{deed}</code> {atText}{/if}
            </span>
            <span class="muted">{outcome ?? '…'}</span>
          </button>
        </li>
      {/each}
    </ul>
  {/if}
</section>

<style>
  p,
  ul {
    font-size: var(--text-sm);
  }

  ul {
    margin: var(--space-1) 0 0;
    padding: 0;
    list-style: none;
  }

  button {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-3);
    justify-content: space-between;
    width: 100%;
    padding: var(--space-1) var(--space-2);
    border-color: transparent;
    text-align: start;
    overflow-wrap: anywhere;
  }

  .name::before {
    margin-inline-end: var(--space-2);
    color: var(--border);
    content: '●';
  }

  [aria-current='true'] {
    background: var(--surface-muted);
  }

  [aria-current='true'] .name::before {
    color: var(--accent);
  }
</style>
