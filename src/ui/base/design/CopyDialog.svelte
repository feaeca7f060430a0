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

  const copying = $derived(copyText(text));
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
  <p role="status">
    {#await copying then}Copied to the clipboard.{:catch}Select the text and copy it.{/await}
  </p>
  {@render children?.()}
</Dialog>
