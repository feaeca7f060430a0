<!-- Shown while a server is kept stopped because the rest of its room went back to a backup. -->
<script lang="ts">
  import { errorMessage } from '../../../core/base/errors.ts';
  import type { TabServer } from '../../../platform/browser/tabServer.ts';
  import Notice from '../../base/design/Notice.svelte';
  import DownloadCopy from './DownloadCopy.svelte';

  interface Props {
    server: TabServer;
    /** Why the server has stopped. */
    text: string;
    isDownloaded: boolean;
  }

  const { server, text, isDownloaded }: Props = $props();

  let isConfirming = $state(false);
  let error: string | null = $state(null);

  function wipe(): void {
    server.wipeAndRejoin().catch((caught: unknown) => (error = errorMessage(caught)));
  }
</script>

<Notice tone="danger" isOpen={isConfirming || error !== null} data-testid="other-copy">
  {#if isConfirming}
    <strong>Wipe this server?</strong>
    It then copies the room’s data from the leader.
    {#if !isDownloaded}Its later writes are lost, unless you download them first.{/if}
  {:else}
    {text}
  {/if}
  {#if error !== null}<strong>{error}</strong>{/if}
  {#snippet actions()}
    <DownloadCopy {server} onerror={(message) => (error = message)} />
    {#if isConfirming}
      <button class="small primary" onclick={wipe} data-destructive>Wipe it and rejoin</button>
    {:else if isDownloaded}
      <button class="small" onclick={() => server.start()}>Start it again</button>
    {/if}
    <button class="small" onclick={() => (isConfirming = !isConfirming)}>
      {isConfirming ? 'Cancel' : 'Wipe and rejoin…'}
    </button>
  {/snippet}
</Notice>
