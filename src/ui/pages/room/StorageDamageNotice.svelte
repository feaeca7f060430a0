<!-- Says which of this room's stored data is lost or out of use, and offers what is left of it as a new room. -->
<script lang="ts">
  import { errorMessage } from '../../../core/base/errors.ts';
  import Notice from '../../base/design/Notice.svelte';
  import { loadPart } from '../../base/util/loadPart.ts';
  import type { Damage } from './storageDamage.svelte.ts';

  interface Props {
    damage: Damage;
    ondismiss?: () => void;
  }

  const { damage, ondismiss }: Props = $props();

  let isCopying = $state(false);
  let error: string | null = $state(null);
  /** Names the damaged disks that the new room would skip. */
  let warning: string | null = $state(null);
  const problem = $derived(error ?? warning);

  async function copy(sids: readonly number[]): Promise<void> {
    isCopying = true;
    error = null;
    try {
      const { openStrandedDisks } = await loadPart(
        'the storage tools',
        () => import('./continueInNewRoom.ts'),
        { isAction: true },
      );
      warning = await openStrandedDisks(damage.link, sids, warning);
      isCopying = warning === null;
    } catch (caught) {
      error = errorMessage(caught);
      warning = null;
      isCopying = false;
    }
  }
</script>

<Notice
  tone={damage.kind === 'viewersCopy' && problem === null ? 'info' : 'danger'}
  isOpen
  {ondismiss}
  data-testid="storage-damaged"
  data-kind={damage.kind}
>
  {#if damage.kind === 'lostRecord'}
    <strong>The browser has lost its record of this room.</strong>
    Its servers’ data is still here, but cannot vote in this room without that record.
  {:else if damage.kind === 'viewersCopy'}
    <strong>This browser has an earlier copy of this room’s data.</strong>
    A viewer no longer updates it.
  {:else}
    <strong>The browser found its storage damaged, and deleted this room’s data.</strong>
    Only other browsers of the room, or a backup, still have it.
  {/if}
  {#if problem !== null}<strong>{problem}</strong>{/if}
  {#snippet actions()}
    {#if damage.kind !== 'deleted'}
      <button
        class="small primary"
        disabled={isCopying}
        onclick={() => copy(damage.sids)}
        data-testid="open-stranded-data"
      >
        {warning === null ? 'Open the data as a new room' : 'Continue anyway'}
      </button>
    {/if}
  {/snippet}
</Notice>
