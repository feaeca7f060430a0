<!-- Compares the candidates of an election side by side, and marks the value that decided it. -->
<script lang="ts">
  import type { Comparison, VoteField } from '../../../events/model/index.ts';
  import Zxid from '../../base/design/Zxid.svelte';

  interface Props {
    comparison: Comparison;
  }

  const { comparison }: Props = $props();
  const { candidates, winner, decidedBy } = $derived(comparison);

  const COLUMNS: readonly (readonly [VoteField, string])[] = [
    ['peerEpoch', 'Epoch'],
    ['zxid', 'Last zxid'],
    ['leader', 'Id'],
  ];
  const VERDICTS: Readonly<Record<VoteField, string>> = {
    peerEpoch: 'The epoch is compared first, and the latest one wins.',
    zxid: 'The best candidates have the same epoch, so the highest zxid wins.',
    leader: 'The best candidates have the same epoch and zxid, so the highest id wins.',
  };
</script>

<table data-testid="candidates">
  <caption class="muted">
    {decidedBy === null
      ? 'By ZooKeeper’s rule, another candidate should have won.'
      : VERDICTS[decidedBy]}
  </caption>
  <thead>
    <tr>
      <th scope="col">Candidate</th>
      {#each COLUMNS as [field, label] (field)}<th scope="col">{label}</th>{/each}
    </tr>
  </thead>
  <tbody>
    {#each candidates as vote (vote.leader)}
      {const isWinner = $derived(vote.leader === winner.leader)}
      <tr>
        <th scope="row">Server {vote.leader}</th>
        {#each COLUMNS as [field] (field)}
          <td class={{ deciding: isWinner && field === decidedBy }}>
            {#if field === 'zxid'}
              <Zxid value={vote.zxid} />
            {:else}
              <span class="mono" translate="no">{vote[field]}</span>
            {/if}
            {#if isWinner && field === decidedBy}<span class="tag accent">highest</span>{/if}
          </td>
        {/each}
      </tr>
    {/each}
  </tbody>
</table>

<style>
  caption {
    padding-top: var(--space-2);
    caption-side: bottom;
    text-align: start;
    text-wrap: pretty;
  }

  th,
  td {
    padding-inline: var(--space-2);
  }

  tbody th {
    font-weight: 550;
    white-space: nowrap;
  }

  .deciding {
    border-radius: 0.375rem;
    background: var(--accent-soft);
  }
</style>
