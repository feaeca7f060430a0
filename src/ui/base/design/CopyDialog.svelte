<!-- Copies a link or a piece of code, and shows it so that it can be copied by hand if the browser refuses. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { copyText } from '../util/copyText.ts';
  import Dialog from './Dialog.svelte';

  interface Props {
    title: string;
    text: string;
    testid: string;
    onclose: () => void;
    children?: Snippet | undefined;
  }

  const { title, text, testid, onclose, children }: Props = $props();

  let copying = $derived(copyText(text));
  /**
   * Whether to show a Copy button. It appears if copying fails, as in Safari when the text was not
   * ready during the click. It is never removed again, because it would lose the focus.
   */
  let hasButton = $state(false);

  $effect(() => void copying.catch(() => (hasButton = true)));
</script>

<Dialog {title} {onclose}>
  <textarea
    class="mono"
    readonly
    rows="4"
    value={text}
    aria-label={title}
    translate="no"
    data-testid={testid}
    onfocus={({ currentTarget }) => currentTarget.select()}
  ></textarea>
  <div class="row">
    <p class="grow" role="status">
      {#await copying then}
        Copied to the clipboard.
      {:catch}
        Press Copy, or select the text and copy it.
      {/await}
    </p>
    {#if hasButton}<button onclick={() => (copying = copyText(text))}>Copy</button>{/if}
  </div>
  {@render children?.()}
</Dialog>
