<!-- A dialog whose code loads when it is opened. -->
<script lang="ts" generics="Part">
  import type { Snippet } from 'svelte';
  import { loadWhenOpened } from '../util/firstOpening.svelte.ts';

  interface Props {
    load: () => Promise<Part>;
    /** Called if the user moves on before the dialog appears. */
    oncancel: () => void;
    children: Snippet<[Part]>;
  }

  const { load, oncancel, children }: Props = $props();

  const part = loadWhenOpened({
    name: 'the dialog',
    load: () => load(),
    isOpen: () => true,
    close: () => oncancel(),
  });
</script>

{#if part.value !== null}{@render children(part.value)}{/if}
