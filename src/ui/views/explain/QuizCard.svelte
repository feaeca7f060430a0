<!-- A quiz question, or the verdict on its answer. Time keeps running, so answering is optional. -->
<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import IconButton from '../../base/design/IconButton.svelte';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import { quizSetting } from './quizSetting.svelte.ts';
  import { QuizState } from './quizState.svelte.ts';

  interface Props {
    cluster: ClusterState;
  }

  const { cluster }: Props = $props();

  const VERDICT_SHOWN_MS = 15_000;

  const quiz = $derived(new QuizState(cluster));
  const hasOutcome = $derived(quiz.outcome !== null);

  /** A choice that is a number names a server. */
  const labelOf = (choice: string): string => (/^\d+$/.test(choice) ? `Server ${choice}` : choice);

  $effect(() => {
    if (!hasOutcome) return;
    const timer = setTimeout(() => (quiz.answer = null), VERDICT_SHOWN_MS);
    return () => clearTimeout(timer);
  });
</script>

{#if quiz.current !== null}
  <div class="quiz" role="group" aria-label="Quiz" data-testid="quiz">
    <div class="row">
      <strong>{quiz.current.question}</strong>
      {#each quiz.choices as choice (choice)}
        <button class="small" onclick={() => quiz.choose(choice)}>
          {labelOf(choice)}
        </button>
      {/each}
    </div>
    <IconButton
      class="ghost small"
      icon={X}
      label="Turn off the quiz"
      onclick={() => (quizSetting.isOn = false)}
    />
  </div>
{:else if quiz.outcome !== null}
  <div class="quiz" role="status" data-testid="quiz-verdict">
    <p>
      <strong>{quiz.outcome.isRight ? 'Correct.' : 'Not quite.'}</strong>
      {quiz.outcome.because}
    </p>
  </div>
{/if}

<style>
  .quiz {
    position: absolute;
    inset: auto var(--space-3) var(--space-2);
    z-index: 5;
    display: flex;
    gap: var(--space-2);
    align-items: start;
    width: fit-content;
    margin-inline: auto;
    padding: var(--space-2) var(--space-3);
    border-radius: 0.625rem;
    background: var(--accent-soft);
    box-shadow: var(--shadow);
    font-size: var(--text-sm);
  }
</style>
