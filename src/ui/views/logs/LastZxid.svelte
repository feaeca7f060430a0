<!-- The end of a row of the logs. -->
<script module lang="ts">
  /** The width of one character. */
  export const DIGIT_REM = 0.395;
</script>

<script lang="ts">
  import type { RowEnd } from './logRows.ts';

  const { end }: { end: RowEnd } = $props();
</script>

<span
  class={['zxid', { muted: !end.isCurrent }]}
  title={end.title}
  translate="no"
  data-testid="last-zxid"
>
  {end.text}
</span>
{#if !end.isCurrent}<span class="visually-hidden">{end.title}</span>{/if}

<style>
  .zxid {
    margin-left: var(--space-1);
    font: 600 0.6875rem var(--font-mono);
    letter-spacing: -0.03em;
  }

  .muted {
    font-style: italic;
    font-weight: 400;
  }
</style>
