<!-- The two quorums that a membership change needs, and the ACKs that the leader has from each. -->
<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import type { Membership } from '../../../events/recording/index.ts';

  interface Props {
    old: Membership;
    next: Membership;
    /** Empty if the ACKs are not known, or nobody is collecting them. */
    acks: readonly number[];
  }

  const { old, next, acks }: Props = $props();

  const groups = $derived([
    { name: 'Old voters', members: old },
    { name: 'New voters', members: next },
  ]);
</script>

<section aria-label="Membership change" data-testid="joint-quorum">
  <h2>The change needs both quorums</h2>
  <div class="groups">
    {#each groups as { name, members } (name)}
      {const count = $derived(members.countVoters(acks))}
      <div class="group" data-testid="quorum">
        <p>
          <b>{name}</b>
          {#if acks.length === 0}
            <span class="muted">needs {members.quorumSize} of {members.voterCount}</span>
          {:else if count >= members.quorumSize}
            <span class="reached">
              {count} of {members.voterCount}
              <Check aria-label="quorum reached" role="img" />
            </span>
          {:else}
            <span class="muted">{count} of {members.voterCount}, needs {members.quorumSize}</span>
          {/if}
        </p>
        <ul translate="no">
          {#each members.voters as sid (sid)}
            {const hasAcked = $derived(acks.includes(sid))}
            <li
              class={{ acked: hasAcked }}
              title={hasAcked ? `Server ${sid} has acknowledged the change` : `Server ${sid}`}
            >
              {sid}{#if hasAcked}<span class="visually-hidden">, acknowledged</span>{/if}
            </li>
          {/each}
        </ul>
      </div>
    {/each}
  </div>
</section>

<style>
  section {
    margin-top: var(--space-2);
    padding: var(--space-2) var(--space-3);
    border: 1px solid var(--border);
    border-radius: 0.6875rem;
    background: var(--surface);
    font-size: var(--text-xs);
  }

  h2 {
    margin: 0;
    color: var(--text-muted);
    font-size: inherit;
    font-weight: 500;
  }

  .groups {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(9.25rem, 1fr));
    gap: var(--space-2) var(--space-3);
    margin-top: var(--space-1);
  }

  p {
    display: flex;
    gap: var(--space-2);
    margin: 0 0 0.125rem;
    font-variant-numeric: tabular-nums;
    white-space: nowrap;
  }

  .reached {
    display: flex;
    gap: 0.125rem;
    align-items: center;
    color: var(--ack);
    font-weight: 600;
  }

  ul {
    display: flex;
    flex-wrap: wrap;
    gap: 0.1875rem;
    margin: 0;
    padding: 0;
    list-style: none;
  }

  li {
    min-width: 1.25rem;
    padding: 0 var(--space-1);
    border: 1px dashed var(--wire);
    border-radius: 0.625rem;
    color: var(--text-muted);
    font-weight: 600;
    line-height: 1.125rem;
    text-align: center;
  }

  .acked {
    border: 1px solid var(--ack);
    background: var(--follower-soft);
    color: var(--ack);
  }
</style>
