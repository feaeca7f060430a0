<!-- What a lesson talks about besides servers and logs: znodes, variables and clients. -->
<script lang="ts">
  import type { LessonStep } from '../../../lessons/lesson.ts';
  import type { ClientSnapshot, SceneSnapshot } from '../../../scenes/snapshots.ts';
  import type { Highlight } from '../../../../../ui/state/clusterState.svelte.ts';
  import ServerTable from './ServerTable.svelte';

  interface Props {
    snapshot: SceneSnapshot;
    step: LessonStep;
    highlight: Highlight;
    /** Which part to draw. A phone shows the servers' table and the clients in different places. */
    part: 'servers' | 'clients' | 'all';
  }

  const { snapshot, step, highlight, part }: Props = $props();

  const hasData = $derived(step.views.includes('data'));
  const hasTable = $derived(part !== 'clients' && (hasData || step.variables.length > 0));
  const clients = $derived(hasData && part !== 'servers' ? snapshot.clients : []);

  /** Describes the client's latest reply or notification, or what the client is waiting for. */
  function describeClient(client: ClientSnapshot): string {
    const { request, outcome, ownedPath, notifiedPath } = client;
    if (client.hasCrashed) return 'crashed';
    if (notifiedPath !== null) return `notified: ${notifiedPath} changed`;
    if (client.pendingCount > 0) return 'waiting for a reply';
    if (ownedPath !== null) {
      return client.isExpired ? `believes it holds ${ownedPath}` : `holds ${ownedPath}`;
    }
    if (request === null || outcome === null) return '';
    if (outcome.kind === 'unknown') return 'no reply: ConnectionLoss';
    if (outcome.kind === 'refused') return `got ${outcome.error}`;
    if (request.op === 'read') return `read ${outcome.text ?? 'no data'}`;
    if (request.op === 'set') return `set ${request.path} to ${request.data}`;
    if (request.op === 'create') return `created ${outcome.text ?? request.path}`;
    return request.op === 'sync' ? 'synced' : `deleted ${request.path}`;
  }
</script>

{#if hasTable || clients.length > 0}
  <div
    class={['board', { compact: part === 'servers' }]}
    data-testid={hasTable ? 'lesson-state' : null}
  >
    {#if hasTable}<ServerTable {snapshot} {hasData} variables={step.variables} {highlight} />{/if}
    {#if clients.length > 0}
      <section aria-label="Clients" data-testid="lesson-clients">
        <h2>Clients</h2>
        {#each clients as client (client.name)}
          <p>
            <strong translate="no">{client.name}</strong>
            {#if client.isExpired}
              <span class="tag danger">session expired</span>
            {:else if client.sessionId !== null}
              <span class="tag">{client.hasCrashed ? 'session timing out' : 'session open'}</span>
            {/if}
            <span>{describeClient(client)}</span>
          </p>
        {/each}
      </section>
    {/if}
  </div>
{/if}

<style>
  .board {
    display: flex;
    flex: none;
    flex-wrap: wrap;
    gap: var(--space-3) var(--space-8);
    align-items: start;
    padding: 0.625rem var(--space-4);
    border-top: 1px solid var(--border);
    font-size: var(--text-sm);
    line-height: 1.45;
  }

  .compact {
    padding-block: var(--space-1);
  }

  h2 {
    margin-bottom: var(--space-1);
    font-size: var(--text-md);
  }

  p {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.375rem;
    align-items: center;
    min-height: 1.5rem;
    overflow-wrap: anywhere;
  }
</style>
