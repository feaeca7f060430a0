<!-- The evidence for a sentence: its numbers, the messages behind it, and ZooKeeper's rule with its class. -->
<script lang="ts">
  import { isMessage, messageName } from '../../events/messages.ts';
  import type { Explanation } from '../../events/reasons.ts';
  import { formatCandidate } from '../../events/sentence.ts';
  import type { ProbeRecord } from '../../core/ports/probe.ts';
  import GlossaryText from '../design/GlossaryText.svelte';
  import { zxidToString } from '../../core/wire/ids.ts';

  interface Props {
    reason: Explanation;
  }

  const { reason }: Props = $props();

  function messageText({ event }: ProbeRecord): string {
    if (!isMessage(event)) return '';
    if (event.topic === 'packet') {
      return `${messageName(event)} of server ${event.peer}, zxid ${zxidToString(event.zxid)}`;
    }
    const { vote, round, peer, state } = event;
    return `Server ${peer}, ${state}, round ${round}: votes for ${formatCandidate(vote)}, epoch ${vote.peerEpoch}, zxid ${zxidToString(vote.zxid)}`;
  }
</script>

<div class="evidence">
  {#if reason.facts.length > 0}
    <dl>
      {#each reason.facts as fact (fact.label)}
        <dt>{fact.label}</dt>
        <dd class="mono">{fact.value}</dd>
      {/each}
    </dl>
  {/if}
  {#if reason.messages.length > 0}
    <p>Based on what it was told:</p>
    <ul>
      {#each reason.messages as message (message)}
        <li class="mono">{messageText(message)}</li>
      {/each}
    </ul>
  {/if}
  {#if reason.lacksPackets}
    <p class="muted">The messages it is based on are kept while “Every message” is ticked.</p>
  {/if}
  {#if reason.rule !== ''}<p>
      <strong>The rule.</strong>
      <GlossaryText text={reason.rule} />
    </p>{/if}
  {#if reason.source !== 'none'}
    <p class="muted">In ZooKeeper: <code data-testid="source">{reason.source}</code></p>
  {/if}
</div>

<style>
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }

  .evidence {
    display: grid;
    gap: var(--space-2);
    margin: 0 0 var(--space-2) var(--space-4);
    padding: var(--space-3);
    border-left: 3px solid var(--accent);
    background: var(--bg);
    overflow-wrap: anywhere;
  }

  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--space-1) var(--space-3);
    margin: 0;
  }

  dt {
    color: var(--text-muted);
  }

  dd {
    margin: 0;
  }
</style>
