<!-- Lists the ephemeral znodes that were deleted with their sessions, and why each session ended. -->
<script lang="ts">
  import { pathText } from '../../../../events/narration/index.ts';
  import Dialog from '../../../base/design/Dialog.svelte';
  import GlossaryText from '../../../base/design/GlossaryText.svelte';
  import { endingText, type SessionEnding } from '../../../state/sessionEndings.ts';
  import { timeOfDay } from '../../../base/util/timeText.ts';

  interface Props {
    endings: readonly SessionEnding[];
    onclose: () => void;
  }

  const { endings, onclose }: Props = $props();

  /** A session can own thousands. */
  const MAX_LISTED_COUNT = 100;
</script>

<Dialog title="Deleted ephemeral znodes" {onclose} testid="deleted-ephemerals">
  <p class="muted">
    <GlossaryText text="An ephemeral znode is deleted when the session that created it ends." />
    {#if endings.length === 0}That has not happened since this tab was opened.{/if}
  </p>
  {#each endings as ending (ending.sessionId)}
    {const { paths, wallTimeMs } = $derived(ending)}
    <div class="ending">
      <time class="mono muted">{timeOfDay(wallTimeMs)}</time>
      <div class="field">
        <p>
          <code translate="no">{paths.slice(0, MAX_LISTED_COUNT).map(pathText).join(', ')}</code>
          {#if paths.length > MAX_LISTED_COUNT}… and {paths.length - MAX_LISTED_COUNT} more{/if}
        </p>
        <p class="muted small">{endingText(ending)}</p>
      </div>
    </div>
  {/each}
</Dialog>

<style>
  .ending {
    display: flex;
    gap: var(--space-3);
    align-items: baseline;
    padding-top: var(--space-3);
    border-top: 1px solid var(--border);
  }
</style>
