<!-- Links to the exercises of the Code page that belong to some lessons. Renders nothing if there are none. -->
<script lang="ts">
  import CircleCheck from '@lucide/svelte/icons/circle-check';
  import Code from '@lucide/svelte/icons/code';
  import { findCodeExercises } from './codeExercises.ts';
  import { progress } from './progress.svelte.ts';

  interface Props {
    lessons: readonly { readonly id: string }[];
  }

  const { lessons }: Props = $props();
  const exercises = $derived(findCodeExercises(lessons));
</script>

{#if exercises.length > 0}
  <div class="row" data-testid="code-exercises">
    <p class="small muted">Find and fix a bug in client code</p>
    {#each exercises as { id, title, href } (id)}
      <a class="button small" {href}>
        {#if progress.isSolved(id)}
          <span class="solved" role="img" aria-label="Solved"><CircleCheck /></span>
        {:else}
          <Code />
        {/if}
        {title}
      </a>
    {/each}
  </div>
{/if}

<style>
  p {
    flex-basis: 100%;
  }

  a > :global(svg) {
    color: var(--text-muted);
  }

  .solved {
    display: flex;
    color: var(--follower);
  }
</style>
