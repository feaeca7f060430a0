<!-- Shown while a quorum needs servers of other browsers. Names the likely cause, and offers a way to go on without them. -->
<script lang="ts">
  import { errorMessage } from '../../core/base/errors.ts';
  import Notice from '../design/Notice.svelte';
  import { FRONT_URL, NEW_ROOM_HASH } from '../util/pageUrl.ts';
  import type { RoomState } from './roomState.svelte.ts';

  interface Props {
    room: RoomState;
    signallingUrl: string | null;
    /** Says whose data is missing. */
    text: string;
  }

  const { room, signallingUrl, text }: Props = $props();

  let isCopying = $state(false);
  let error: string | null = $state(null);
  let hasAskedToLeave = $state(false);

  /** A speaker often loses the quorum on purpose, so viewers are not urged to leave. */
  const isWaiting = $derived(room.server.right === 'watch' && !hasAskedToLeave);
  const hasData = $derived(room.status.zxid > 0n || room.server.storedSids.length > 1);

  async function copy(): Promise<void> {
    isCopying = true;
    try {
      const { continueInNewRoom } = await import('./continueInNewRoom.ts');
      await continueInNewRoom(room.server);
    } catch (caught) {
      error = errorMessage(caught);
      isCopying = false;
    }
  }
</script>

{#if isWaiting}
  <Notice data-testid="missing-servers">
    The room resumes by itself when this tab can reach enough of its servers again.
    <button class="link" onclick={() => (hasAskedToLeave = true)}>Gone for good?</button>
  </Notice>
{:else}
  <Notice tone="danger" data-testid="missing-servers">
    {#if room.roomServerProblem !== null && signallingUrl !== null}
      This tab needs the room server to reach the other browsers, but {room.roomServerProblem}.
      Start it again or check the network, and the room resumes by itself.
    {:else}
      {text}
    {/if}
    {#if error !== null}
      <strong>{error}</strong>
    {:else if hasData}
      If the others are gone for good, continue with this browser’s copy. The latest writes may be
      missing from it.
    {/if}
    {#snippet actions()}
      {#if hasData}
        <button
          class="small"
          disabled={isCopying}
          onclick={copy}
          data-testid="continue-in-new-room"
        >
          Continue in a new room with this data
        </button>
      {/if}
      <a class="button small" href={FRONT_URL + NEW_ROOM_HASH}>Open a new room</a>
    {/snippet}
  </Notice>
{/if}
