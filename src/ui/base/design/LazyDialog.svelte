<!-- A dialog whose code loads when it is opened. -->
<script lang="ts" generics="Part">
  import type { Snippet } from 'svelte';
  import Lazy from './Lazy.svelte';

  interface Props {
    load: () => Promise<Part>;
    oncancel: () => void;
    children: Snippet<[Part]>;
  }

  const { load, oncancel, children }: Props = $props();
</script>

<Lazy name="the dialog" {load} {oncancel} {children} />
