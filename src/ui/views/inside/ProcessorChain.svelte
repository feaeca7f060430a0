<!-- Draws the request processors of a server's role, with the lengths of their queues. -->
<script lang="ts">
  import { PEAK_WINDOW_SECONDS, type ProcessorQueues } from '../../../core/ports/inside.ts';
  import { CHAINS, type Stage } from './chains.ts';

  interface Props {
    queues: ProcessorQueues;
    /** False if only the role is known. */
    hasCounts?: boolean;
    /** Leaves out the sentences and the peaks. */
    isCompact?: boolean;
  }

  const { queues, hasCounts = true, isCompact = false }: Props = $props();

  const { main, log } = $derived(CHAINS[queues.mode]);
  const isBranch = $derived(log?.from !== undefined);
  const logColumn = $derived(log?.from === undefined ? 1 : main.indexOf(log.from) + 1);
</script>

{#snippet chain(stages: readonly Stage[], label: string)}
  <ol aria-label={label}>
    {#each stages as { name, suffix, text, queue, isApacheOnly } (name)}
      {const length = $derived(queue && queues[queue])}
      <li
        class={{ busy: (length?.count ?? 0) > 0, apache: isApacheOnly }}
        title={isCompact ? text : undefined}
        data-testid="processor-{name}"
      >
        <span translate="no"><strong>{name}</strong><small>{suffix}</small></span>
        {#if !isCompact}<span class="muted">{text}</span>{/if}
        {#if isApacheOnly}
          <span class="count muted">In Apache only</span>
        {:else if length !== undefined}
          <span class="count">
            <b>{length.count} {queue === 'outstanding' ? 'outstanding' : 'waiting'}</b>
            {#if !isCompact}
              <small>peak {length.peakCount} in {PEAK_WINDOW_SECONDS} s</small>
            {/if}
          </span>
        {/if}
      </li>
    {/each}
  </ol>
{/snippet}

<div class="frame" data-testid="processor-chain">
  <div
    class={['chains', { compact: isCompact }]}
    style:--columns={main.length}
    style:--log-column={logColumn}
  >
    {@render chain(main, 'Main chain')}
    {#if log !== undefined && (!hasCounts || queues.sync !== undefined)}
      <div class={['log', { branch: isBranch }]}>
        <p class="muted">{log.text}</p>
        {@render chain(log.stages, 'Logging chain')}
      </div>
    {/if}
  </div>
</div>

<style>
  .frame {
    container-type: inline-size;
  }

  .chains {
    --gap: 1rem;
    --span: var(--columns);

    font-size: var(--text-xs);
    line-height: 1.35;
  }

  .chains,
  ol,
  .log {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: repeat(var(--span), minmax(0, 1fr));
    column-gap: var(--gap);
    margin: 0;
    padding: 0;
  }

  .log {
    --span: calc(var(--columns) - var(--log-column) + 1);

    grid-column-start: var(--log-column);
  }

  p {
    grid-column: 1 / -1;
    padding-block: 0.375rem;
  }

  li {
    position: relative;
    display: flex;
    flex-direction: column;
    gap: var(--space-1);
    padding: 0.375rem var(--space-2);
    border: 1px solid var(--border);
    border-radius: var(--radius);
  }

  .compact li {
    gap: 0;
    padding-block: 0.125rem;
  }

  strong {
    font-size: var(--text-md);
  }

  small {
    display: block;
    color: var(--text-muted);
    font-size: 0.6875rem;
  }

  .count {
    margin-top: auto;
    font-variant-numeric: tabular-nums;
  }

  .apache {
    border: 1px dashed var(--wire);
  }

  .busy {
    border-color: var(--accent);
    background: var(--accent-soft);
  }

  .busy b {
    color: var(--accent);
  }

  li::before,
  .branch li::after {
    position: absolute;
    color: var(--text-muted);
    font-size: 0.875rem;
    line-height: 1;
    text-align: center;
  }

  li + li::before {
    top: calc(50% - 0.5em);
    right: calc(100% + 1px);
    width: var(--gap);
    content: '→';
    content: '→' / '';
  }

  @container (width >= 40rem) {
    .branch p {
      grid-column-start: 2;
      margin-left: 2rem;
    }

    .branch li::after {
      bottom: calc(100% + 0.5rem);
      left: var(--space-3);
      content: '↓';
      content: '↓' / '';
    }

    .branch li:last-child::after {
      content: '↑';
      content: '↑' / '';
    }
  }

  @container (width < 40rem) {
    .chains,
    .log,
    ol {
      display: flex;
      flex-direction: column;
    }

    ol {
      gap: var(--gap);
    }

    li {
      flex-flow: row wrap;
      column-gap: var(--space-2);
      align-items: baseline;
    }

    .compact li {
      column-gap: var(--space-2);
    }

    small {
      display: inline;
    }

    li + li::before {
      top: calc(-1 * var(--gap));
      right: 50%;
      content: '↓';
      content: '↓' / '';
    }

    .branch::before {
      padding-block: 0.375rem;
      color: var(--text-muted);
      content: 'Proposal also passes it to:';
    }

    .branch p {
      order: 1;
    }
  }
</style>
