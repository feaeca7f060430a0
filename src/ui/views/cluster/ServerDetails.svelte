<!-- Explains a server at the shown moment: a plain summary first, then its numbers and how it got there. -->
<script lang="ts">
  import { type Snippet, untrack } from 'svelte';
  import {
    type CardText,
    explainServerState,
    type StateAnswer,
    wordExplanation,
  } from '../../../events/narration/index.ts';
  import type { ServerMode } from '../../../core/ports/inside.ts';
  import { isReadOnly, isServing, type ServerView } from '../../../events/model/index.ts';
  import Dialog from '../../base/design/Dialog.svelte';
  import Lazy from '../../base/design/Lazy.svelte';
  import RoleBadge from '../../base/design/RoleBadge.svelte';
  import Zxid from '../../base/design/Zxid.svelte';
  import Evidence from '../explain/Evidence.svelte';
  import type { InsideReader } from '../inside/insideReader.ts';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import { isPresent } from './peerLinks.ts';
  import { roleRows } from './roleRows.ts';

  interface Props {
    cluster: ClusterState;
    server: ServerView;
    status: CardText;
    /** The labels of its clients. */
    clients: readonly string[];
    inside?: InsideReader | undefined;
    onlink: (peer: number) => void;
    onclose: () => void;
    footer?: Snippet | undefined;
  }

  const { cluster, server, status, clients, inside, onlink, onclose, footer }: Props = $props();

  const MODES = {
    LEADING: 'leader',
    FOLLOWING: 'follower',
    OBSERVING: 'observer',
    LOOKING: null,
    none: 'standalone',
  } as const;

  const sid = $derived(server.sid);
  const summary = $derived(status.summary);
  const isRunning = $derived(status.isRunning);
  const reader = $derived(inside?.canRead(sid) === true ? inside : undefined);
  const mode: ServerMode | null = $derived.by(() => {
    if (!isRunning || cluster.scene === 'logs') return null;
    if (isReadOnly(server, cluster.picture)) return 'read-only';
    return isServing(server, cluster.picture) ? MODES[server.state ?? 'none'] : null;
  });
  const hasInside = $derived(reader !== undefined || mode !== null);
  // Show no role details for text logs. They leave out too much, such as the learners that a leader
  // has lost.
  const rows = $derived(isRunning && cluster.scene !== 'logs' ? roleRows(server) : []);
  let openQuestion: string | null = $state(null);
  let lastAnswers: readonly StateAnswer[] = [];
  // The answers are updated only when the summary changes, and not while the user is reading an
  // answer.
  const answers = $derived.by(() => {
    if (openQuestion === null) lastAnswers = summary === '' ? [] : untrack(currentAnswers);
    return lastAnswers;
  });
  const peers = $derived(
    cluster.servers.filter(
      (peer) =>
        peer.sid !== sid &&
        isPresent(peer) &&
        (peer.kind === 'participant' || server.kind === 'participant'),
    ),
  );

  /**
   * For a server that is not running, keeps only the answers about its departure. A process can die
   * without an event, so the other answers may no longer be true.
   */
  function currentAnswers(): readonly StateAnswer[] {
    // Search all events, not only the latest, because a server may have had its role for hours.
    const all = cluster.version < 0 ? [] : cluster.timeline.reasonsUntil(cluster.playhead.viewMs);
    return explainServerState(all, sid).filter(
      ({ why }) => isRunning || ['presence', 'stopped'].includes(why.record.event.type),
    );
  }
</script>

<Dialog title="Server {sid}" {onclose} {footer} isWide={hasInside} testid="why-server">
  <p class="summary">{summary}</p>
  <dl class={{ columns: hasInside }}>
    <dt>State</dt>
    <dd class="row">
      <RoleBadge state={status.role} isJoining={status.isJoining} fallback={status.label} />
      {#if status.zxid === undefined}<span class="muted">{status.line}</span>{/if}
      {#if status.fault !== null}<span class="tag danger">{status.fault}</span>{/if}
    </dd>
    {#each rows as { label, text } (label)}
      <dt>{label}</dt>
      <dd>{text}</dd>
    {/each}
    {#if isRunning && server.saved !== null}
      <dt>Last logged</dt>
      <dd><Zxid value={server.saved} /></dd>
    {/if}
    {#if isRunning && server.applied !== null}
      <dt>Last applied</dt>
      <dd><Zxid value={server.applied} /></dd>
    {/if}
    {#if clients.length > 0}
      <dt>Clients</dt>
      <dd>{clients.join(', ')}</dd>
    {/if}
    {#if isPresent(server) && peers.length > 0}
      <dt>Peer links</dt>
      <dd class="row">
        {#each peers as peer (peer.sid)}
          <button class="small" onclick={() => onlink(peer.sid)}>Server {peer.sid}</button>
        {/each}
      </dd>
    {/if}
  </dl>
  {#each answers as { question, why } (question)}
    <details
      name="why-server"
      ontoggle={({ currentTarget }) => {
        if (currentTarget.open) openQuestion = question;
        else if (openQuestion === question) openQuestion = null;
      }}
    >
      <summary>{question}</summary>
      <div class="stack">
        <p>{wordExplanation(why).sentence}</p>
        <Evidence reason={why} />
      </div>
    </details>
  {/each}
  {#if hasInside}
    <Lazy name="the server’s details" load={() => import('../inside/ServerInside.svelte')}>
      {#snippet children({ default: ServerInside })}
        <ServerInside {sid} {reader} {mode} sids={cluster.servers.map((each) => each.sid)} />
      {/snippet}
    </Lazy>
  {/if}
</Dialog>

<style>
  .summary {
    font-size: var(--text-prose);
  }

  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--space-2) var(--space-4);
    align-items: center;
    margin: 0;
  }

  @media (width >= 52rem) {
    .columns {
      grid-template-columns: repeat(2, auto minmax(0, 1fr));
    }
  }

  dt {
    color: var(--text-muted);
  }

  dd {
    margin: 0;
  }

  details {
    padding-top: var(--space-3);
    border-top: 1px solid var(--border);
  }

  details > div {
    margin-top: var(--space-2);
  }
</style>
