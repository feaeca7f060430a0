<!--
  A name or path on one line of a flex row. If it does not fit, the parts that do not identify it
  are shortened with an ellipsis.
-->
<script lang="ts">
  import type { NamePart } from './nameParts.ts';

  interface Props {
    parts: readonly NamePart[];
    class?: string;
    /**
     * The whole name, for screen readers. Without it, a browser would put spaces between the parts
     * in the row's accessible name.
     */
    'aria-label'?: string | null;
  }

  const { parts, class: className, 'aria-label': label }: Props = $props();

  const columns = $derived(
    parts.map(({ isKept }) => (isKept ? 'max-content' : 'minmax(2em, max-content)')).join(' '),
  );
</script>

<span
  class={['parts', className]}
  style:grid-template-columns={columns}
  title={parts.length > 1 ? parts.map(({ text }) => text).join('') : null}
  aria-label={label}
  translate="no"
>
  {#each parts as { text }, index (index)}<span class="truncate">{text}</span>{/each}
</span>

<style>
  .parts {
    display: grid;
    /*
     * This part shrinks first. If its neighbour lost even a fraction of a pixel, the neighbour
     * would get an ellipsis.
     */
    flex-shrink: 1000000;
  }

  .truncate {
    white-space: pre;
  }
</style>
