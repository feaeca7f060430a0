<!-- A button that opens the answers to newcomers' questions, and the glossary. -->
<script lang="ts">
  import CircleQuestionMark from '@lucide/svelte/icons/circle-question-mark';
  import { DEFINITIONS, TERMS } from '../../base/design/glossary.ts';
  import IconButton from '../../base/design/IconButton.svelte';
  import Popover from '../../base/design/Popover.svelte';
  import { commonQuestions } from './commonQuestions.ts';

  interface Props {
    voterCount: number;
    /** False where the reader can only watch. */
    canTry: boolean;
  }

  const { voterCount, canTry }: Props = $props();
  const group = $props.id();

  const LABEL = 'Common questions';
</script>

<Popover label={LABEL} align="end" width="26rem" testid="questions">
  {#snippet trigger(props)}
    <IconButton {...props} icon={CircleQuestionMark} label={LABEL} />
  {/snippet}
  <h2 class="muted small">{LABEL}</h2>
  {#each commonQuestions(voterCount) as { question, answer, tryIt } (question)}
    <details name={group}>
      <summary>{question}</summary>
      <p>{answer}</p>
      {#if canTry}
        <p class="muted"><b>Try it:</b> {tryIt}</p>
      {/if}
    </details>
  {/each}
  <details name={group}>
    <summary>What do the terms mean?</summary>
    <dl>
      {#each TERMS as term (term)}
        <dt><b>{term}</b></dt>
        <dd>{DEFINITIONS[term]}</dd>
      {/each}
    </dl>
  </details>
</Popover>

<style>
  p,
  dt {
    margin-top: var(--space-2);
  }

  details > :not(summary) {
    margin-left: var(--space-4);
  }
</style>
