<!-- Says before a change whether it can stop halfway, what its Undo would not restore, and which older Undos it would cost. -->
<script lang="ts">
  import ErrorText from '../../../base/design/ErrorText.svelte';
  import { sizeText } from '../../../base/util/sizeText.ts';
  import type { Preview } from '../change/planChange.ts';
  import { describeDelay } from '../change/sequenceCounters.ts';
  import type { Action } from '../state/undo.ts';
  import type { UndoList } from '../state/undoList.svelte.ts';
  import ErrorList from './ErrorList.svelte';

  interface Props {
    undos: UndoList;
    action: Action;
    preview: Preview;
    testid: string;
  }

  const { undos, action, preview, testid }: Props = $props();

  const delay = $derived(describeDelay(preview.undoCounters));
  const { isTooLarge, dropped, unstored } = $derived(undos.foresee(action, preview.undoBytes));
</script>

<ErrorList
  title="Undo could not restore everything. Once this change is made:"
  reasons={preview.undoLosses}
  {testid}
/>
{#if isTooLarge}
  <ErrorText testid="undo-too-large">
    Its Undo needs more than {sizeText(undos.maxStoredBytes)}, so it lasts only until a reload.
  </ErrorText>
{/if}
<ErrorList
  title="The list of Undos is full, so you can no longer undo:"
  reasons={dropped.map(({ description }) => description)}
  testid="undo-dropped"
/>
<ErrorList
  title="Its Undo takes the space of older ones. After a reload, you can no longer undo:"
  reasons={unstored.map(({ description }) => description)}
  testid="undo-unstored"
/>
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
