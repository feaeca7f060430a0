<!-- Shows the unsaved texts that the editor cannot show, such as those of deleted znodes. -->
<script lang="ts">
  import { pathText } from '../../../../events/narration/index.ts';
  import Dialog from '../../../base/design/Dialog.svelte';
  import type { UnsavedTexts } from '../editor/unsavedTexts.ts';

  interface Props {
    drafts: UnsavedTexts;
    paths: readonly string[];
    onclose: () => void;
  }

  const { drafts, paths, onclose }: Props = $props();

  function discard(path: string): void {
    drafts.discard(path);
    if (paths.length === 0) onclose();
  }
</script>

<Dialog title="Unsaved text" {onclose} testid="unsaved-texts">
  <p class="muted">
    These znodes are deleted, unreadable or under a collapsed row. You can copy the text from here.
  </p>
  {#each paths as path (path)}
    <label class="field">
      <code translate="no">{pathText(path)}</code>
      <textarea
        class="mono"
        rows="4"
        readonly
        translate="no"
        value={drafts.all.get(path)?.text}
      ></textarea>
    </label>
    <div class="row">
      <button onclick={() => discard(path)} data-destructive>Discard this text</button>
    </div>
  {/each}
</Dialog>
