<!-- The end of a lesson: its summary, the score of a quiz, and the exercises that close a chapter. -->
<script lang="ts">
  import type { Lesson } from '../../../lessons/lesson.ts';
  import CodeExerciseLinks from '../CodeExerciseLinks.svelte';
  import { findLesson, type LessonInChapter, linkToLesson, listExercises } from '../course.ts';
  import type { Score } from './lessonState.svelte.ts';
  import LessonText from './LessonText.svelte';

  interface Props {
    lesson: Lesson;
    entry: LessonInChapter | null;
    score: Score | null;
    onagain: () => void;
  }

  const { lesson, entry, score, onagain }: Props = $props();

  const exercises = $derived(
    entry !== null && entry.chapter.lessons.at(-1)?.id === entry.id
      ? listExercises(entry.chapter)
      : [],
  );
  const reviews = $derived(
    (score?.missed ?? []).map(({ text, taughtBy }) => {
      const teacher = findLesson(taughtBy ?? '');
      return { text, link: teacher && linkToLesson(teacher) };
    }),
  );
</script>

<div class="stack" data-testid="lesson-end">
  {#if score !== null}
    <h2 data-testid="score">
      You got {score.questionCount - score.missed.length} of {score.questionCount} right on the
      first try.
    </h2>
    {#if reviews.length > 0}
      <ul class="reviews" data-testid="missed">
        {#each reviews as { text, link }, index (index)}
          <li>
            {text}
            {#if link !== null}<a href={link.href}>{link.title}</a>{/if}
          </li>
        {/each}
      </ul>
    {/if}
    <p>
      <button
        class="small"
        onclick={onagain}
        data-destructive
        data-next-focus="h1"
        data-testid="quiz-again"
      >
        Clear my answers and start again
      </button>
    </p>
  {/if}
  {#if lesson.summary.length > 0}
    <div class="summary">
      <h2>Remember</h2>
      <LessonText paragraphs={lesson.summary} />
    </div>
  {/if}
  {#if entry !== null}<CodeExerciseLinks lessons={[entry]} />{/if}
  {#if exercises.length > 0}
    <p><strong>That completes {entry?.chapter.title}.</strong> Test yourself, or move on.</p>
    <div class="row">
      {#each exercises as { title, href } (href)}<a class="button small" {href}>{title}</a>{/each}
    </div>
  {/if}
</div>

<style>
  .summary {
    display: grid;
    gap: var(--space-1);
    padding: 0.75em 1em;
    border-radius: 0.625rem;
    background: var(--accent-soft);
  }

  .summary h2 {
    color: var(--accent);
    font-size: var(--text-sm);
  }

  .reviews {
    margin: 0;
    padding-left: 1.25em;
  }

  .reviews a {
    display: block;
  }
</style>
