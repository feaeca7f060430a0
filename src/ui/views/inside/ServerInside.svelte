<!--
  A server's request processors and election queues. The queues are read only while this component
  is mounted.
-->
<script lang="ts">
  import { onMount } from 'svelte';
  import { errorMessage } from '../../../core/base/errors.ts';
  import type { ElectionQueue, ServerInside, ServerMode } from '../../../core/ports/inside.ts';
  import ErrorText from '../../base/design/ErrorText.svelte';
  import { describeQueues } from './chains.ts';
  import type { InsideReader } from './insideReader.ts';
  import { HAS_OTHER_PAGES } from '../../base/util/pageUrl.ts';
  import LessonLink from './LessonLink.svelte';
  import ProcessorChain from './ProcessorChain.svelte';

  interface Props {
    sid: number;
    /**
     * Undefined if this page cannot read the server's queues. The processor chain is then drawn
     * from `mode`.
     */
    reader: InsideReader | undefined;
    mode: ServerMode | null;
    /** The servers that exist. A room's configuration also lists its unused observer seats. */
    sids: readonly number[];
  }

  const { sid, reader, mode, sids }: Props = $props();

  const POLL_INTERVAL_MS = 200;

  let inside = $state.raw<ServerInside | null>(null);
  let error = $state<string | null>(null);

  const shown: ServerInside | null = $derived(
    reader === undefined ? { processors: mode && { mode }, election: [] } : inside,
  );

  onMount(() => {
    if (reader === undefined) return;
    const opened = reader;
    let isOpen = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    async function poll(): Promise<void> {
      try {
        inside = await opened.read(sid);
        if (isOpen) timer = setTimeout(() => void poll(), POLL_INTERVAL_MS);
      } catch (cause) {
        error = errorMessage(cause);
      }
    }
    void poll();
    return () => {
      isOpen = false;
      clearTimeout(timer);
      opened.stop?.();
    };
  });

  function describeConnection({ peer, isConnected }: ElectionQueue): string {
    if (peer < sid) {
      return isConnected
        ? `${sid} → ${peer}, opened by this server`
        : 'Not connected. This server has the higher id, so it must connect.';
    }
    return isConnected
      ? `${peer} → ${sid}, opened by server ${peer}`
      : `Not connected. Server ${peer} has the higher id, so it must connect.`;
  }
</script>

{#if error !== null}
  <ErrorText>{error}</ErrorText>
{:else if shown !== null}
  {const { processors } = $derived(shown)}
  {const election = $derived(shown.election.filter(({ peer }) => sids.includes(peer)))}
  <section data-testid="inside-processors">
    <header>
      <h3>Request processors</h3>
      <p class="muted grow">
        {processors === null
          ? 'None yet. A server builds its chain when it starts to serve.'
          : reader === undefined
            ? 'The lengths of its queues are not reported here.'
            : describeQueues(processors)}
      </p>
      {#if HAS_OTHER_PAGES}
        <span class="small">Lesson: <LessonLink id="request-processors" /></span>
      {/if}
    </header>
    {#if processors !== null}
      <ProcessorChain queues={processors} hasCounts={reader !== undefined} />
    {/if}
  </section>
  {#if election.length > 0}
    <section data-testid="inside-election">
      <header>
        <h3>Election connections</h3>
        <p class="muted grow">Only the connection from the higher id is kept.</p>
        {#if HAS_OTHER_PAGES}
          <span class="small">Lesson: <LessonLink id="election-port" /></span>
        {/if}
      </header>
      <table class="small">
        <tbody>
          {#each election as queue (queue.peer)}
            <tr>
              <th scope="row">Server {queue.peer}</th>
              <td>{describeConnection(queue)}</td>
              <td>Send queue: {queue.hasUnsentVote ? '1 vote' : 'empty'}</td>
            </tr>
          {/each}
        </tbody>
      </table>
      <p class="muted small">
        <code>QuorumCnxManager</code> queues only the newest vote for each server. Apache ZooKeeper
        also queues the votes that it receives, in <code>recvQueue</code>.
      </p>
    </section>
  {/if}
{/if}

<style>
  section {
    display: grid;
    gap: var(--space-2);
    padding-top: var(--space-3);
    border-top: 1px solid var(--border);
  }

  header {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-2);
    align-items: baseline;
  }

  h3 {
    font-size: var(--text-md);
  }

  header p {
    flex-basis: 16rem;
  }

  table {
    width: 100%;
    border-collapse: collapse;
  }

  th,
  td {
    padding: var(--space-1) var(--space-3) var(--space-1) 0;
    border-bottom: 1px solid var(--border);
    text-align: left;
  }

  th {
    width: 6rem;
    white-space: nowrap;
  }

  td:last-child {
    width: 9rem;
  }
</style>
