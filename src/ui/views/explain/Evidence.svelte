<!-- The evidence for an event: ZooKeeper's rule, the numbers, the messages that caused it, and the Java class. -->
<script lang="ts">
  import type { ProbeRecord } from '../../../core/ports/probe.ts';
  import { type Explanation, isMessage } from '../../../events/model/index.ts';
  import {
    messageName,
    voteText,
    wordExplanation,
    zxidText,
  } from '../../../events/narration/index.ts';
  import GlossaryText from '../../base/design/GlossaryText.svelte';
  import { findInsideLesson } from '../inside/insideLessons.ts';
  import { HAS_OTHER_PAGES } from '../../base/util/pageUrl.ts';
  import LessonLink from '../inside/LessonLink.svelte';

  interface Props {
    reason: Explanation;
  }

  const { reason }: Props = $props();

  const { rule, facts, source } = $derived(wordExplanation(reason));
  const hasSource = $derived(source !== 'none');
  const lesson = $derived(findInsideLesson(reason.record.event));

  function messageText({ event }: ProbeRecord): string {
    if (!isMessage(event)) return '';
    return event.topic === 'packet'
      ? `${messageName(event)} ${zxidText(event.zxid)} from server ${event.peer}`
      : `Server ${event.peer} (${event.state}, round ${event.round}) voted for ${voteText(event.vote)}`;
  }
</script>

{#if rule !== '' || facts.length > 0 || hasSource}
  <div class="evidence small">
    {#if rule !== ''}
      <p><GlossaryText text={rule} /></p>
    {/if}
    <dl>
      {#each facts as { label, value } (label)}
        <dt>{label}</dt>
        <dd translate="no">{value}</dd>
      {/each}
      {#if reason.messages.length > 0 || reason.lacksPackets}
        <dt>Messages</dt>
        {#each reason.messages as message (message)}
          <dd translate="no">{messageText(message)}</dd>
        {:else}
          <dd>Not recorded</dd>
        {/each}
      {/if}
      {#if hasSource}
        <dt>In ZooKeeper</dt>
        <dd><code translate="no" data-testid="source">{source}</code></dd>
      {/if}
      {#if lesson !== null && HAS_OTHER_PAGES}
        <dt>Lesson</dt>
        <dd><LessonLink id={lesson} /></dd>
      {/if}
    </dl>
  </div>
{/if}

<style>
  .evidence {
    display: grid;
    gap: var(--space-2);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    background: var(--surface-muted);
    overflow-wrap: anywhere;
  }

  dl {
    display: grid;
    grid-template-columns: fit-content(40%) minmax(0, 1fr);
    gap: var(--space-1) var(--space-3);
  }

  dl:not(:has(dt)) {
    display: none;
  }

  dt {
    color: var(--text-muted);
    overflow-wrap: normal;
  }

  dd {
    grid-column: 2;
  }
</style>
