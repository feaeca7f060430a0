<!-- At the end of a lesson that counts answers: how many were right at the first try, and which lessons teach the others. -->
<script lang="ts">
  import type { Score } from './lessonState.svelte.ts';
  import { lessonFragment } from './openLesson.ts';
  import { SHELF } from './shelf.ts';

  interface Props {
    score: Score;
  }

  const { score }: Props = $props();

  const rightCount = $derived(score.questionCount - score.missed.length);
  const teachers = $derived(
    SHELF.flatMap(({ id, title }) => {
      const questions = score.missed.filter(({ taughtBy }) => taughtBy === id);
      return questions.length === 0 ? [] : [{ id, title, questions }];
    }),
  );
</script>

<p class="score" data-testid="score">
  You answered {rightCount} of {score.questionCount} right at the first try.
</p>
{#if teachers.length > 0}
  <p>These lessons show the others again:</p>
  <ul data-testid="missed">
    {#each teachers as { id, title, questions } (id)}
      <li>
        <a href={lessonFragment(id)}>{title}</a>
        {#each questions as { text } (text)}<p class="muted">{text}</p>{/each}
      </li>
    {/each}
  </ul>
{/if}

<style>
  .score {
    font-size: var(--text-xl);
    font-weight: 650;
  }

  ul {
    display: grid;
    gap: var(--space-2);
    margin: 0;
    padding-inline-start: 1.2rem;
    font-size: var(--text-md);
  }
</style>
