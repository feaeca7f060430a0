<!-- Shown when two histories of a room meet. Offers to download this browser's copy, or to give it up for the other. -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import { errorMessage } from '../../core/base/errors.ts';
  import type { TabServer } from '../../platform/browser/tabServer.ts';
  import Dialog from '../design/Dialog.svelte';
  import Notice from '../design/Notice.svelte';
  import { makeStorageWorker } from '../storage/makeStorageWorker.ts';
  import { StorageState } from '../storage/storageState.svelte.ts';

  interface Props {
    server: TabServer;
  }

  const { server }: Props = $props();

  let storage = $state.raw<StorageState | null>(null);
  let isConfirming = $state(false);
  let joinError: string | null = $state(null);

  const error = $derived(joinError ?? storage?.error ?? null);

  function download(): void {
    storage ??= new StorageState(server, makeStorageWorker);
    void storage.download();
  }

  function join(): void {
    server.joinOtherHistory().catch((caught: unknown) => (joinError = errorMessage(caught)));
  }

  onDestroy(() => storage?.close());
</script>

<Notice data-testid="other-copy">
  <strong>This room was started twice.</strong>
  Other browsers have a separate copy with different data. Both are intact, and they do not merge.
  {#if error !== null}<strong>{error}</strong>{/if}
  {#snippet actions()}
    <button class="small" onclick={download}>Download this copy</button>
    <button class="small" onclick={() => (isConfirming = true)}>Join the other copy…</button>
  {/snippet}
</Notice>
{#if isConfirming}
  <Dialog title="Join the other copy?" onclose={() => (isConfirming = false)}>
    <p>
      All servers of this browser leave this copy and lose their data. Download it first if you
      still need it.
    </p>
    {#if error !== null}<Notice tone="danger">{error}</Notice>{/if}
    {#snippet footer()}
      <button onclick={download}>Download this copy</button>
      <button class="primary" onclick={join} data-testid="join-other-copy">
        Discard it and join
      </button>
    {/snippet}
  </Dialog>
{/if}
