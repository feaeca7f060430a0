<!-- Shown while a quorum needs servers of other browsers. Names the likely cause, and offers a way to go on without them. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { errorMessage } from '../../../core/base/errors.ts';
  import Notice from '../../base/design/Notice.svelte';
  import { describeBlockedWebSocket } from '../../base/util/blockedWebSocket.ts';
  import { isQuickTunnelHost } from '../../base/util/localNetwork.ts';
  import { FRONT_URL, NEW_ROOM_HASH } from '../../base/util/pageUrl.ts';
  import { SharingState } from '../../panels/invite/sharingState.svelte.ts';
  import { describeAwaited } from './awaitedText.ts';
  import type { RoomState } from './roomState.svelte.ts';
  import { loadPart } from '../../base/util/loadPart.ts';

  interface Props {
    room: RoomState;
    /** Names the cause, and whom the room waits for. */
    text: string;
  }

  const { room, text }: Props = $props();

  let isCopying = $state(false);
  let error: string | null = $state(null);
  /** Names the damaged disks that the new room would skip. */
  let warning: string | null = $state(null);
  const problem = $derived(error ?? warning);

  const cause = $derived(room.health.kind === 'lostData' ? room.health.cause.kind : null);
  /**
   * Viewers are told to wait, and not urged to leave, because a speaker often breaks the quorum on
   * purpose.
   */
  const isWaiting = $derived(room.server.right === 'watch' && cause !== 'wiped');
  /**
   * If the room's address has changed, say so instead of advising to reopen the servers, which
   * would not work.
   */
  const addressChange = $derived(cause === 'wiped' ? null : room.addressChange);
  /**
   * Do not promise that the room will resume. If the host opens a new tunnel, it has a different
   * address.
   */
  const endedTunnelText = $derived(
    cause === 'noRoomServer' && isQuickTunnelHost(location.hostname)
      ? 'This tab cannot reach the host. It keeps trying, but if they have stopped sharing and share the room again, you need their new link.'
      : null,
  );
  const unreachableText = $derived(
    (cause === 'noRoomServer' ? describeBlockedWebSocket(room.roomServerProblem) : null) ??
      endedTunnelText,
  );
  /**
   * Name the awaited servers only if they are merely away. For the other causes, waiting alone
   * would not help, so their texts begin with what is wrong.
   */
  const awaited = $derived(
    room.health.kind === 'lostData' &&
      cause === 'away' &&
      addressChange === null &&
      room.addressProblem === null
      ? describeAwaited(room.health, room.status.servers.length)
      : null,
  );
  const ownServer = $derived(room.server.withServer);
  const hasData = $derived(
    ownServer !== null && (room.status.zxid > 0n || ownServer.storedSids.length > 1),
  );

  const sharing = new SharingState();
  const hasRoomServer = $derived(room.roomServerProblem === null);
  $effect(() => (hasRoomServer ? sharing.connect(room.server.shareUrl) : undefined));
  $effect(() => {
    room.isSharingOff = sharing.status !== null && sharing.guestUrl === null;
    untrack(room.update);
  });

  async function copy(): Promise<void> {
    if (ownServer === null) return;
    isCopying = true;
    error = null;
    try {
      const { continueInNewRoom } = await loadPart(
        'the storage tools',
        () => import('./continueInNewRoom.ts'),
        { isAction: true },
      );
      warning = await continueInNewRoom(ownServer, warning);
      isCopying = warning === null;
    } catch (caught) {
      error = errorMessage(caught);
      warning = null;
      isCopying = false;
    }
  }
</script>

<Notice
  tone={cause === 'wiped' || problem !== null ? 'danger' : 'info'}
  isOpen={problem !== null}
  data-testid="missing-servers"
>
  {#if awaited !== null}<strong>{awaited}</strong>{/if}
  {#if !isWaiting}
    {room.addressProblem ?? ''}
    {unreachableText ?? addressChange ?? text}
    {#if problem !== null}
      <strong>{problem}</strong>
    {:else if hasData}
      If the others are gone for good, continue with this browser’s copy. The latest writes may be
      missing from it.
      {#if cause !== 'wiped'}
        To start without data, <a href={FRONT_URL + NEW_ROOM_HASH}>open a new room</a>.
      {/if}
    {/if}
  {:else if unreachableText !== null}
    {unreachableText}
  {:else}
    {#if cause === 'noRoomServer'}
      This tab cannot reach the host. Check your network, and that they still share the room.
    {:else if cause === 'silent'}
      Check your network.
    {/if}
    This page resumes by itself when enough of the room’s servers are back.
  {/if}
  {#snippet actions()}
    {#if !isWaiting}
      {#if cause === 'sharingStopped' && addressChange === null}
        <button
          class="small primary"
          onclick={() => (room.isInviting = room.isSharingAgain = true)}
        >
          Share again…
        </button>
      {/if}
      {#if hasData}
        <button class="link" disabled={isCopying} onclick={copy} data-testid="continue-in-new-room">
          {warning === null ? 'Continue in a new room with this data' : 'Continue anyway'}
        </button>
      {/if}
      {#if cause === 'wiped' || !hasData}
        <a href={FRONT_URL + NEW_ROOM_HASH}>Open a new room</a>
      {/if}
    {/if}
  {/snippet}
</Notice>
