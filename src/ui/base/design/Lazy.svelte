<!-- A part of the page whose code loads when it is first wanted. -->
<script lang="ts" generics="Part">
  import { type Snippet, untrack } from 'svelte';
  import { loadPart } from '../util/loadPart.ts';
  import { markOpenerBusy } from '../util/openerBusy.ts';
  import LoadError from './LoadError.svelte';

  interface Props {
    /** A noun phrase for the notice about a stalled download. */
    name: string;
    load: () => Promise<Part>;
    /** Nothing is loaded while this is false. A part that has loaded stays. */
    isWanted?: boolean;
    /**
     * Given for a dialog, menu or popover. The control that opened it is busy until it appears, and this is called if the
     * user moves on before that. Such a part has no place in the page, so the watchdog's notice reports a failure.
     */
    oncancel?: () => void;
    pending?: Snippet;
    children: Snippet<[Part]>;
  }

  const { name, load, isWanted = true, oncancel, pending, children }: Props = $props();

  let part: Part | null = $state.raw(null);
  let hasFailed = $state(false);
  const isAwaited = $derived(part === null && isWanted);

  /** Returns a function that stops waiting. A failed download is retried only while someone waits for it. */
  function startLoading(): () => void {
    let isWaiting = true;
    const unmark = oncancel && markOpenerBusy(() => oncancel());
    const onfailure = (): void => void (hasFailed = true);
    const options = oncancel ? {} : { onfailure };
    loadPart(name, async () => (isWaiting ? load() : null), options).then(
      (loaded) => isWaiting && (part = loaded),
      (error: unknown) => {
        (oncancel ?? onfailure)();
        reportError(error);
      },
    );
    return () => {
      isWaiting = false;
      unmark?.();
    };
  }

  $effect(() => (isAwaited ? untrack(startLoading) : undefined));
</script>

{#if part !== null}
  {@render children(part)}
{:else if hasFailed}
  <LoadError />
{:else}
  {@render pending?.()}
{/if}
