<!-- Says before a change whether it can stop halfway, what its Undo would not restore, and whether that would be slow. -->
<script lang="ts">
  import ErrorText from '../../../base/design/ErrorText.svelte';
  import { sizeText } from '../../../base/util/sizeText.ts';
  import type { Preview } from '../change/planChange.ts';
  import { describeDelay } from '../change/sequenceCounters.ts';
  import { MAX_STORED_UNDO_BYTES } from '../state/undo.ts';
  import ErrorList from './ErrorList.svelte';

  const { preview, testid }: { preview: Preview; testid: string } = $props();

  const delay = $derived(describeDelay(preview.undoCounters));
</script>

<ErrorList
  title="Undo could not restore everything. Once this change is made:"
  reasons={preview.undoLosses}
  {testid}
/>
{#if preview.undoBytes > MAX_STORED_UNDO_BYTES}
  <ErrorText testid="undo-too-large">
    Its Undo needs more than {sizeText(MAX_STORED_UNDO_BYTES)}, so it lasts only until a reload.
  </ErrorText>
{/if}
{#if preview.isSplit}
  <p class="muted small" data-testid="several-requests">
    This needs several requests, because a <code>multi</code> holds 1 MiB and cannot set an ACL. A
    conflict or a lost connection can stop it halfway.
  </p>
{/if}
{#if delay !== null}<p class="muted small">Undo would be slow. {delay}</p>{/if}
{#if preview.change.some(({ kind }) => kind === 'delete')}
  <p class="muted small">
    Undo does not restore ephemeral znodes. Container and TTL znodes come back as persistent ones,
    because clients cannot read a znode’s mode.
  </p>
{/if}
