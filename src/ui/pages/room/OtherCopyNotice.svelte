<!--
  Shown when two different copies of a room's data meet. Offers to download this browser's copy, or
  to discard it in favour of the other copy.
-->
<script lang="ts">
  import { errorMessage } from '../../../core/base/errors.ts';
  import type { Sid } from '../../../core/wire/ids.ts';
  import type { TabServer } from '../../../platform/browser/tabServer.ts';
  import Notice from '../../base/design/Notice.svelte';
  import DownloadCopy from './DownloadCopy.svelte';
  import { serverList } from '../../../events/narration/index.ts';

  interface Props {
    server: TabServer;
    /** The servers whose tree differs from their leader's. Empty if the copies are separate histories. */
    divergedSids: readonly Sid[];
    /** Whether another browser has the other copy. */
    canJoin: boolean;
  }

  const { server, divergedSids, canJoin }: Props = $props();

  let isConfirming = $state(false);
  let error: string | null = $state(null);

  function join(): void {
    server.joinOtherHistory().catch((caught: unknown) => (error = errorMessage(caught)));
  }
</script>

<Notice isOpen={isConfirming || error !== null} data-testid="other-copy">
  {#if isConfirming && canJoin}
    <strong>Join the other copy?</strong>
    All servers of this browser leave this copy and lose their data. Download it first if you still
    need it.
  {:else if divergedSids.length === 0}
    <strong>This room was started twice.</strong>
    Other browsers have a separate copy with different data. Both are kept, and they do not merge.
  {:else}
    <strong>The data of {serverList(divergedSids)} differs from the leader’s.</strong>
    This happens when a browser profile or data folder is copied and both are written to. The copies
    do not merge.
    {#if !canJoin}To keep the leader’s, wipe the disk of each such server from its ⋯ menu.{/if}
  {/if}
  {#if error !== null}<strong>{error}</strong>{/if}
  {#snippet actions()}
    <DownloadCopy {server} onerror={(message) => (error = message)} />
    {#if canJoin}
      {#if isConfirming}
        <button class="small primary" onclick={join} data-destructive data-testid="join-other-copy">
          Discard it and join
        </button>
      {/if}
      <button class="small" onclick={() => (isConfirming = !isConfirming)}>
        {isConfirming ? 'Cancel' : 'Join the other copy…'}
      </button>
    {/if}
  {/snippet}
</Notice>
