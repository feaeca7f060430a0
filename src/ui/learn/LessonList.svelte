<!-- The lessons with the minutes they take. Those that were finished in this browser have a mark. -->
<script lang="ts">
  import { lessonFragment } from './openLesson.ts';
  import { finishedLessons } from './progress.ts';
  import { SHELF } from './shelf.ts';

  interface Props {
    /** The address of the lab. */
    labUrl: string;
  }

  const { labUrl }: Props = $props();

  const finished = finishedLessons();
</script>

<ol data-testid="lessons">
  {#each SHELF as { id, title, minutes } (id)}
    <li>
      <a href="{labUrl}{lessonFragment(id)}">{title}</a>
      <span class="muted">
        {minutes} min{#if finished.has(id)}
          <span data-testid="lesson-finished">✓ done</span>{/if}
      </span>
    </li>
  {/each}
</ol>

<style>
  ol {
    display: grid;
    gap: var(--space-1);
    margin: 0;
    padding-inline-start: 1.6rem;
  }

  span {
    white-space: nowrap;
    font-size: var(--text-sm);
  }
</style>
