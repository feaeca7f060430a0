<!-- One chapter of the overview: its lessons, followed by its quizzes, challenges and code exercises. -->
<script lang="ts">
  import Circle from '@lucide/svelte/icons/circle';
  import CircleCheck from '@lucide/svelte/icons/circle-check';
  import Flag from '@lucide/svelte/icons/flag';
  import ListChecks from '@lucide/svelte/icons/list-checks';
  import type { Chapter } from '../../lessons/course.ts';
  import { challengeFragment, lessonFragment } from '../../../../ui/base/util/learnLinks.ts';
  import CodeExerciseLinks from './CodeExerciseLinks.svelte';
  import { formatFaults, progress } from './progress.svelte.ts';

  interface Props {
    chapter: Chapter;
    number: number;
  }

  const { chapter, number }: Props = $props();
  const headingId = $props.id();
</script>

{#snippet check(testid: string)}
  <span class="done" role="img" aria-label="Finished" data-testid={testid}><CircleCheck /></span>
{/snippet}

<section class="card" aria-labelledby={headingId}>
  <header>
    <p class="small muted">Chapter {number} · {chapter.minutes} min</p>
    <h2 id={headingId}>{chapter.title}</h2>
    <p class="muted">{chapter.description}</p>
  </header>
  <div>
    <ol>
      {#each chapter.lessons as { id, lesson, minutes } (id)}
        <li>
          <a class="pick" href={lessonFragment(id)} title={lesson.description}>
            {#if progress.isFinished(id)}{@render check('lesson-finished')}{:else}<Circle />{/if}
            <span class="grow">{lesson.title}</span>
            <span class="minutes small muted">{minutes} min</span>
          </a>
        </li>
      {/each}
    </ol>
    {#if chapter.quizzes.length + chapter.challenges.length > 0}
      <ul class="row" aria-label="Challenges" data-testid="challenges">
        {#each chapter.quizzes as { id, lesson } (id)}
          <li>
            <a class="button small" href={lessonFragment(id)} title={lesson.description}>
              {#if progress.isFinished(id)}
                {@render check('lesson-finished')}
              {:else}
                <ListChecks />
              {/if}
              {lesson.title}
            </a>
          </li>
        {/each}
        {#each chapter.challenges as { id, name, task } (id)}
          {const score = $derived(progress.getScore(id))}
          <li>
            <a class="button small" href={challengeFragment(id)} title={task}>
              {#if score === null}<Flag />{:else}{@render check('challenge-solved')}{/if}
              {name}
              {#if score !== null}<span class="muted">{formatFaults(score)}</span>{/if}
            </a>
          </li>
        {/each}
      </ul>
    {/if}
    <CodeExerciseLinks lessons={chapter.lessons} />
  </div>
</section>

<style>
  section {
    display: grid;
    grid-template-columns: 14rem minmax(0, 1fr);
    gap: var(--space-3) var(--space-8);
    padding: var(--space-6);
  }

  header {
    display: grid;
    gap: var(--space-1);
    align-content: start;
  }

  h2 {
    font-size: var(--text-lg);
    letter-spacing: -0.01em;
  }

  ol,
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }

  ol {
    margin: -0.375rem -0.5rem;
  }

  ul {
    margin-top: var(--space-4);
    padding-top: var(--space-3);
    border-top: 1px solid var(--border);
  }

  ul + :global(.row) {
    margin-top: var(--space-3);
  }

  .pick {
    display: flex;
    gap: 0.625rem;
    align-items: center;
    padding: 0.375rem 0.5rem;
    color: inherit;
    font-size: var(--text-prose);
    text-decoration: none;
  }

  a > :global(svg) {
    color: var(--wire);
  }

  .button > :global(svg) {
    color: var(--text-muted);
  }

  .minutes {
    white-space: nowrap;
  }

  .done {
    display: flex;
    color: var(--follower);
  }

  @container (max-width: 42rem) {
    section {
      grid-template-columns: minmax(0, 1fr);
      gap: var(--space-4);
      padding: var(--space-4);
    }
  }
</style>
