<!-- Answers to newcomers' questions with this room's numbers, and explanations of the most important words. -->
<script lang="ts">
  import GlossaryText from '../design/GlossaryText.svelte';
  import GlossaryTerm from '../design/GlossaryTerm.svelte';
  import { TERMS } from '../design/glossary.ts';
  import { questions } from './questions.ts';

  interface Props {
    voterCount: number;
  }

  const { voterCount }: Props = $props();
</script>

<section aria-labelledby="questions" data-testid="questions">
  <h2 id="questions">Questions people ask</h2>
  {#each questions(voterCount) as { question, answer, tryIt } (question)}
    <details name="questions">
      <summary>{question}</summary>
      <p><GlossaryText text={answer} /></p>
      <p class="muted">{tryIt}</p>
    </details>
  {/each}
  <p>
    In a word:
    {#each TERMS as word, index (word)}{index > 0 ? ', ' : ''}<GlossaryTerm term={word} />{/each}
  </p>
</section>

<style>
  section {
    min-width: 0;
    font-size: var(--text-sm);
  }

  h2 {
    font-size: var(--text-md);
  }

  summary {
    padding: var(--space-1) 0;
    cursor: pointer;
    font-weight: 600;
  }

  details p {
    margin: 0 0 var(--space-2) var(--space-4);
  }
</style>
