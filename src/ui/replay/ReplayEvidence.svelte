<!-- What a step is based on: the votes that were compared, the logs, or the rule behind it. -->
<script lang="ts">
  import type { VoteField } from '../../events/replay/replay.ts';
  import Zxid from '../design/Zxid.svelte';
  import TransactionLogs from '../logs/TransactionLogs.svelte';
  import type { ReplayPlayer } from './replayPlayer.svelte.ts';

  interface Props {
    player: ReplayPlayer;
    /** In a column beside the servers, instead of below them. */
    isBeside?: boolean;
  }

  const { player, isBeside = false }: Props = $props();

  const FIELDS: readonly { field: VoteField; name: string; meaning: string }[] = [
    { field: 'peerEpoch', name: 'Epoch', meaning: 'last leader’s term' },
    { field: 'zxid', name: 'Last zxid', meaning: 'newest log entry' },
    { field: 'sid', name: 'Id', meaning: 'the candidate' },
  ];

  const { evidence, servers, logs } = $derived(player.step);
</script>

<div class={['evidence', { beside: isBeside }]} data-testid="replay-evidence">
  {#if evidence.kind === 'logs'}
    <TransactionLogs
      cluster={player.cluster}
      excerpt={{
        zxids: evidence.zxids,
        rows: servers
          .filter(({ sid }) => evidence.sids.includes(sid))
          .map(({ sid, absence }) => ({
            sid,
            name: `Server ${sid}`,
            note: null,
            log: logs.logs.get(sid) ?? null,
            isStale: absence !== null,
          })),
      }}
    />
  {:else}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex (it scrolls) -->
    <section class="scroll" tabindex="0" aria-label={evidence.heading}>
      <h2>{evidence.heading}</h2>
      {#if evidence.kind === 'note'}
        <p>{evidence.text}</p>
      {:else}
        {const deciding = $derived(FIELDS.findIndex(({ field }) => field === evidence.decidedBy))}
        <table>
          <thead>
            <tr>
              <td></td>
              {#each FIELDS as { name, meaning }, at (name)}
                <th scope="col">
                  {#if deciding < 0}
                    {name} <span class="meaning">({meaning})</span>
                  {:else}
                    {at + 1}. {name}: {at < deciding
                      ? 'tied'
                      : at === deciding
                        ? 'decides'
                        : 'not needed'}
                  {/if}
                </th>
              {/each}
            </tr>
          </thead>
          <tbody>
            {#each evidence.rows as { label, vote }, row (row)}
              <tr>
                <th scope="row">{label}</th>
                {#each FIELDS as { field }, at (field)}
                  {const wins = $derived(at === deciding && row === evidence.rows.length - 1)}
                  <td class={{ wins, muted: deciding >= 0 && at > deciding }}>
                    {#if field === 'zxid'}<Zxid value={vote.zxid} />{:else}{field === 'sid'
                        ? vote.leader
                        : vote.peerEpoch}{/if}
                    {#if wins}{field === 'zxid' ? 'wins' : 'is higher'}{/if}
                  </td>
                {/each}
              </tr>
            {/each}
          </tbody>
        </table>
      {/if}
    </section>
  {/if}
</div>

<style>
  /* The same height in every step, so that the servers stay in place. */
  .evidence {
    display: flex;
    flex: none;
    flex-direction: column;
    height: var(--evidence-height, 10rem);
    margin-top: -1px;
    border-top: 1px solid var(--border);
    container-type: inline-size;
  }

  .beside {
    justify-content: center;
    width: 36%;
    height: auto;
    border: 0;
  }

  .beside section {
    flex: 0 1 auto;
  }

  .beside p {
    font-size: var(--text-prose);
  }

  section {
    padding: 0.625rem 1.125rem 0;
    outline-offset: -2px;
  }

  p {
    max-width: 46rem;
    margin-top: var(--space-2);
    color: var(--text-muted);
    font-size: var(--text-prose);
    line-height: 1.5;
  }

  th,
  td {
    height: 1.875rem;
    padding: 0 var(--space-3);
    border: 0;
    font-size: 0.9375rem;
    font-weight: 400;
  }

  thead th {
    font-size: var(--text-sm);
  }

  .wins {
    border-radius: var(--radius);
    background: var(--accent-soft);
    color: var(--accent);
    font-weight: 650;
  }

  @container (width < 44rem) {
    p,
    th,
    td {
      font-size: var(--text-sm);
    }

    th,
    td {
      padding-inline: var(--space-1);
    }

    .meaning {
      display: none;
    }
  }
</style>
