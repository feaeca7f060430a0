<!-- Explains the diagram's gestures, lines and dots. -->
<script lang="ts">
  import type { MessageKind } from '../../../events/model/index.ts';
  import LogLegend from '../logs/LogLegend.svelte';

  interface Props {
    canInjectFaults: boolean;
    isLive: boolean;
    /** How many of the live messages are drawn, or '' if nearly all are. */
    countText: string;
  }

  const { canInjectFaults, isLive, countText }: Props = $props();

  const LINES = [
    ['1px solid var(--looking)', 'Election port'],
    ['3px solid var(--text-muted)', 'Quorum port'],
    ['2px solid var(--wire)', 'Connected'],
    ['2px dotted var(--wire)', 'Not connected'],
    ['2px dashed var(--wire)', 'Silent'],
    ['2px dashed var(--danger)', 'Cut'],
  ];
  const KINDS: Readonly<Record<MessageKind, string>> = {
    vote: 'Vote',
    sync: 'Synchronization',
    request: 'Request',
    proposal: 'PROPOSAL',
    ack: 'ACK',
    commit: 'COMMIT',
    ping: 'PING',
  };
</script>

<p class="small">
  {isLive
    ? 'Click a server or a link to see what it is doing.'
    : 'Click a server, a link or a message to see what it is doing.'}
  {#if canInjectFaults}Drag a line between servers to partition the network.{/if}
</p>
<ul aria-label="Links">
  {#each LINES as [border, name] (name)}
    <li><span style:border-top={border}></span>{name}</li>
  {/each}
</ul>
<ul aria-label="Messages">
  {#each Object.entries(KINDS) as [kind, name] (kind)}
    <li><span class="dot" style:background="var(--{kind})"></span>{name}</li>
  {/each}
</ul>
<LogLegend marks={['epochs', 'committed', 'logged', 'snapshot', 'removed']} />
<p class="muted small">
  A dot marks the server that opened a connection, which then carries messages both ways. On the
  election port the higher id connects, and on the quorum port the follower does. Among four or more
  voters, election connections appear only for a server that is voting or selected. Messages wait on
  a cut link until it heals. Broken connections lose theirs, and can be opened again at once.
</p>
{#if isLive}
  <p class="muted small">
    Live messages are slowed down so that you can see them, and an idle room’s pings are not drawn.
    The Messages tab has their real times.
    {#if countText !== ''}{countText}.{/if}
  </p>
{/if}

<style>
  ul {
    display: grid;
    grid-template-columns: 1fr 1fr;
    gap: var(--space-1);
    margin: 0;
    padding: 0;
    font-size: var(--text-sm);
  }

  li {
    display: flex;
    gap: var(--space-2);
    align-items: center;
  }

  span {
    width: 1.25rem;
  }

  .dot {
    width: 0.65rem;
    height: 0.65rem;
    margin-inline: 0.3rem;
    border-radius: 50%;
  }
</style>
