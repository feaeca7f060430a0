<!-- The course at a glance: its chapters, their durations and the reader's progress. -->
<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import ErrorText from '../../../../ui/base/design/ErrorText.svelte';
  import FileButton from '../../../../ui/base/design/FileButton.svelte';
  import AppShell from '../../../../ui/base/shell/AppShell.svelte';
  import { docsUrl } from '../../../../ui/base/util/pageUrl.ts';
  import { sumCourseMinutes } from '../../lessons/course.ts';
  import ChapterCard from './ChapterCard.svelte';
  import { CHAPTERS } from './course.ts';
  import { lessonFragment } from '../../../../ui/base/util/learnLinks.ts';
  import { progress } from './progress.svelte.ts';

  interface Props {
    /** Why a link or a file could not be opened. */
    error: string | null;
    onfile: (file: File | undefined) => void;
  }

  const { error, onfile }: Props = $props();

  const lessons = CHAPTERS.flatMap((chapter) => chapter.lessons);
  const finishedCount = $derived(lessons.filter(({ id }) => progress.isFinished(id)).length);
  const next = $derived(lessons.find(({ id }) => !progress.isFinished(id)));
</script>

<svelte:head>
  <title>Learn · Tabkeeper</title>
</svelte:head>

<AppShell page="learn">
  <div class="course">
    {#if error !== null}<ErrorText testid="lesson-problem">{error}</ErrorText>{/if}
    <header>
      <h1>Learn ZooKeeper</h1>
      <p class="lead muted">
        The basics take {CHAPTERS[0]?.minutes} minutes, and all lessons with the quiz about
        {sumCourseMinutes(CHAPTERS)}, plus the challenges. Predict what a cluster will do, then
        watch it happen, even when your answer is wrong.
      </p>
      <div class="row">
        <a
          class="button primary large"
          href={next === undefined ? '#start' : lessonFragment(next.id)}
          data-testid="continue-course"
        >
          {#if finishedCount === 0}Start{:else if next === undefined}Start again{:else}Continue{/if}
          <ArrowRight />
        </a>
        <p class="muted" data-testid="course-progress">
          {#if finishedCount === 0}
            No ZooKeeper knowledge needed.
          {:else if next === undefined}
            You have finished all {lessons.length} lessons.
          {:else}
            {finishedCount} of {lessons.length} lessons finished. Next: {next.lesson.title}
          {/if}
        </p>
      </div>
    </header>
    <div class="stack" data-testid="lessons">
      {#each CHAPTERS as chapter, index (chapter.title)}
        <ChapterCard {chapter} number={index + 1} />
      {/each}
    </div>
    <footer class="row">
      <FileButton
        label="Open your own lesson…"
        accept=".txt"
        testid="own-lesson"
        onchoose={([file]) => onfile(file)}
      />
      <p class="muted">
        Or drop its file on this page. <a href={docsUrl('lessons')}>How to write a lesson</a>
      </p>
    </footer>
  </div>
</AppShell>

<style>
  .course {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-8);
    width: min(58rem, 100%);
    margin-inline: auto;
    padding: clamp(1.5rem, 5vw, 3rem) var(--space-4) 3rem;
    container-type: inline-size;
  }

  header {
    display: grid;
    gap: var(--space-3);
  }

  h1 {
    font-size: clamp(1.875rem, 6cqi, 2.5rem);
    font-weight: 700;
    letter-spacing: -0.03em;
    line-height: 1.1;
  }

  .lead {
    max-width: 36rem;
    margin-bottom: var(--space-2);
    font-size: 1.0625rem;
  }

  .row {
    gap: var(--space-2) var(--space-4);
  }
</style>
