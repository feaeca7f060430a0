<!-- The progress of a long task, and a button to cancel it. -->
<script lang="ts">
  import type { RunningWork, WorkState } from './work.svelte.ts';

  interface Props {
    work: WorkState;
    /** Formats a count. */
    countText?: (count: number) => string;
    /** The counts are percentages. */
    percent?: boolean;
    /**
     * Called when Cancel is pressed. The button disappears with the task, so the caller must move
     * the focus.
     */
    oncancel?: () => void;
  }

  const { work, countText = String, percent = false, oncancel }: Props = $props();

  const running = $derived(work.running);

  /** Empty until something is counted. */
  function progressText({ doneCount, totalCount }: RunningWork): string {
    if (percent) return `${doneCount} %`;
    if (totalCount !== null) return `${countText(doneCount)}/${countText(totalCount)}`;
    return doneCount === 0 ? '' : countText(doneCount);
  }

  function cancel(): void {
    work.cancel();
    oncancel?.();
  }
</script>

{#if running !== null}
  <div class="row" role="status" data-testid="work">
    <span>{running.label}</span>
    <progress
      aria-label={running.label}
      max={running.totalCount ?? undefined}
      value={running.totalCount === null ? undefined : running.doneCount}
    ></progress>
    <span class="mono muted">{progressText(running)}</span>
    <button type="button" onclick={cancel}>Cancel</button>
  </div>
{/if}

<style>
  progress {
    flex: 1 1 6rem;
    accent-color: var(--accent);
  }
</style>
