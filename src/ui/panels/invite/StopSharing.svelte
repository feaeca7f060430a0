<!--
  The button that stops sharing. It asks for confirmation if the room would lose its quorum, and
  afterwards says what happened to the guests.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Sid } from '../../../core/wire/ids.ts';
  import { serverList } from '../../../events/narration/index.ts';
  import Notice from '../../base/design/Notice.svelte';
  import type { SharingState } from './sharingState.svelte.ts';

  interface Props {
    sharing: SharingState;
    /** The voters of other browsers without which there would be no quorum. */
    neededGuests: readonly Sid[];
    /** The running servers of other browsers whose links may vote. */
    votingGuests: readonly Sid[];
    /** Shuts out the viewers. Null if this tab may not. */
    onstop: (() => Promise<void>) | null;
    /** Content on the same line as the button. */
    children: Snippet;
  }

  const { sharing, neededGuests, votingGuests, onstop, children }: Props = $props();

  const STOPPED = {
    lan: 'Sharing has stopped.',
    tunnel: 'The tunnel has ended, and its address is gone for good.',
    public: 'Links no longer use the public address. Stop your tunnel to keep new voters out.',
  };

  let isConfirming = $state(false);
  let stopText = $state('');

  const { status } = $derived(sharing);
  const isPublic = $derived(status !== null && status.publicUrl !== null);
  const hasTunnel = $derived(status?.tunnel?.state === 'connected');
  const hasListener = $derived(status?.isAlwaysOnLan === false && status.lanUrl !== null);
  const isShared = $derived(sharing.isStoppable);

  $effect(() => {
    if (isShared || sharing.isOpeningTunnel) stopText = '';
  });

  function askToStop(): void {
    if (neededGuests.length > 0) isConfirming = true;
    else void stop();
  }

  async function stop(): Promise<void> {
    isConfirming = false;
    const text = [
      hasListener ? STOPPED.lan : '',
      isPublic ? STOPPED[hasTunnel ? 'tunnel' : 'public'] : '',
      onstop === null
        ? 'Only a tab with full control can disconnect the viewers.'
        : 'Viewers in other browsers are disconnected.',
      votingGuests.length === 0
        ? ''
        : `Voting guests stay while they have a direct connection: ${serverList(votingGuests)}.`,
    ].join(' ');
    // Shut out the viewers before sharing stops, because that command reaches the other voters
    // through the room server.
    await onstop?.();
    if (await sharing.change({ kind: 'stop' })) stopText = text;
  }
</script>

{#if stopText !== ''}<Notice>{stopText}</Notice>{/if}
{#if isShared && isConfirming && neededGuests.length > 0}
  <Notice tone="danger">
    <strong>The room may lose its quorum.</strong>
    It has no majority without {serverList(neededGuests)}.
    {hasTunnel
      ? 'The next tunnel has another address, at which their browsers will not have their data.'
      : 'Servers on other devices cannot reconnect until you share again.'}
    {#snippet actions()}
      <button
        class="small"
        onclick={() => (isConfirming = false)}
        {@attach (button) => button.focus()}
      >
        Keep sharing
      </button>
      <button class="small" onclick={stop} data-destructive>Stop anyway</button>
    {/snippet}
  </Notice>
{/if}
<div class="line">
  {@render children()}
  {#if isShared}
    <button class="ghost" onclick={askToStop} data-destructive>Stop sharing</button>
  {/if}
</div>

<style>
  .line {
    position: relative;
  }

  .line > button {
    position: absolute;
    top: 0;
    right: 0;
  }
</style>
