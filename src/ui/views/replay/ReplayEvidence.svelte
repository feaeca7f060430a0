<!-- What a step is based on: the numbers or votes that decided it, the logs, or the rule behind it. -->
<script lang="ts">
  import type { VoteField } from '../../../events/narration/index.ts';
  import Zxid from '../../base/design/Zxid.svelte';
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

  const { evidence, servers, logs, method } = $derived(player.step);
  /** The largest number of logs that any step shows with their headings. */
  const logCount = $derived(
    Math.max(
      0,
      ...player.replay.steps.map(({ evidence: each }) =>
        each.kind === 'logs' && each.reason === undefined ? each.sids.length : 0,
      ),
    ),
  );
</script>

{#snippet methodName()}
  {#if method}
    <code
      class="method muted"
      translate="no"
      title="Where Apache ZooKeeper does this"
      data-testid="step-method"
    >
      {method}
    </code>
  {/if}
{/snippet}

<div
  class={['evidence', { beside: isBeside }]}
  style:--log-count={logCount}
  data-testid="replay-evidence"
>
  {#if evidence.kind === 'logs'}
    {#if evidence.reason !== undefined}
      <div class="reason">
        <header>
          <h2>{evidence.reason.heading}</h2>
          {@render methodName()}
        </header>
        <p class="remark">{evidence.reason.text}</p>
      </div>
    {/if}
    <TransactionLogs
      isBare={evidence.reason !== undefined}
      cluster={player.cluster}
      excerpt={{
        zxids: evidence.zxids,
        txnLogs: logs,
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
    {#if evidence.reason === undefined}<div class="footnote">{@render methodName()}</div>{/if}
  {:else}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex (it scrolls) -->
    <section class="scroll" tabindex="0" aria-label={evidence.heading}>
      <header>
        <h2>{evidence.heading}</h2>
        {@render methodName()}
      </header>
      {#if evidence.kind === 'note'}
        <p>{evidence.text}</p>
      {:else if evidence.kind === 'facts'}
        <table class="facts">
          <thead>
            <tr>
              {#each evidence.columns as { name }, at (at)}<th scope="col">{name}</th>{/each}
            </tr>
          </thead>
          <tbody>
            {#each evidence.rows as cells, row (row)}
              <tr>
                {#each cells as cell, at (at)}
                  <td class={{ wins: evidence.columns[at]?.isResult }}>
                    {cell}
                  </td>
                {/each}
              </tr>
            {/each}
          </tbody>
        </table>
        <p class="remark">{evidence.text}</p>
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
                    {at + 1}. {name}:
                    {at < deciding ? 'tied' : at === deciding ? 'decides' : 'not needed'}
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
                    {#if field === 'zxid'}
                      <Zxid value={vote.zxid} />
                    {:else}
                      {field === 'sid' ? vote.leader : vote.peerEpoch}
                    {/if}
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
    flex-direction: column;
    height: max(10rem, 5.25rem + var(--log-count) * 1.9375rem);
    min-height: 0;
    overflow-y: auto;
    margin-top: -1px;
    border-top: 1px solid var(--border);
    container-type: inline-size;
  }

  .beside {
    width: 40%;
    height: auto;
    border: 0;
  }

  /* Centres the content, and lets it scroll from its top if it is too tall. */
  .beside::before,
  .beside::after {
    content: '';
    margin-top: auto;
  }

  .beside section {
    flex: 0 1 auto;
  }

  .beside p {
    font-size: var(--text-prose);
  }

  header {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-3);
    align-items: baseline;
    justify-content: space-between;
  }

  .method {
    padding: 0;
    background: none;
    font-size: var(--text-xs);
  }

  .footnote {
    padding: 0 1.125rem var(--space-1);
    line-height: 1;
    text-align: end;
  }

  .facts {
    width: auto;
    border-collapse: separate;
    border-spacing: 0.125rem 0;
  }

  p.remark {
    max-width: none;
    margin-top: var(--space-1);
    font-size: var(--text-sm);
    line-height: 1.3;
  }

  .reason,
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

  @container (width < 26rem) {
    tbody th,
    table:not(.facts) .wins {
      white-space: nowrap;
    }

    table :is(th, td) {
      padding-inline: 0.125rem;
      font-size: var(--text-xs);
    }

    table tbody th {
      padding-right: var(--space-2);
    }
  }
</style>
