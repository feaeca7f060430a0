<!-- A part of the page whose code loads when it is first shown. -->
<script lang="ts" generics="Part">
  import { onDestroy, type Snippet } from 'svelte';
  import { LazyPart } from '../util/lazyPart.svelte.ts';
  import LoadError from './LoadError.svelte';

  interface Props {
    /** A noun phrase for the notice about a stalled download. */
    name: string;
    load: () => Promise<Part>;
    pending?: Snippet;
    children: Snippet<[Part]>;
  }

  const { name, load, pending, children }: Props = $props();

  let isShown = true;
  // svelte-ignore state_referenced_locally
  const part = new LazyPart(name, async () => (isShown ? load() : null));
  part.load();
  onDestroy(() => (isShown = false));
</script>

{#if part.value !== null}
  {@render children(part.value)}
{:else if part.hasFailed}
  <LoadError />
{:else}
  {@render pending?.()}
{/if}
