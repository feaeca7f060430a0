<!-- Says which of a room's old histories were deleted for lack of space, until the user dismisses it. -->
<script lang="ts">
  import { removeHistory } from '../../../platform/browser/disk/oldHistories.ts';
  import Notice from '../../base/design/Notice.svelte';
  import { describeHistory, watchOldHistories } from './oldHistories.svelte.ts';

  const { room }: { room: string } = $props();

  // svelte-ignore state_referenced_locally (the page's room never changes)
  const stored = watchOldHistories(room);
  const dropped = $derived(stored.value.filter(({ isDropped }) => isDropped));

  const dismiss = (): void => void Promise.all(dropped.map(removeHistory)).catch(reportError);
</script>

{#if dropped.length > 0}
  <Notice ondismiss={dismiss} data-testid="history-dropped">
    <strong>The browser’s storage was full.</strong>
    To make room for a running server, these old histories were deleted:
    {dropped.map(describeHistory).join('; ')}.
  </Notice>
{/if}
