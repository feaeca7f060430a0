<!-- The page of a room. A placeholder stands in for the live views until their code has loaded. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import LoadError from '../../base/design/LoadError.svelte';
  import type { MenuItem } from '../../base/design/menuItems.ts';
  import type { JoinedRoom } from '../../pageState.svelte.ts';
  import AppShell from '../../base/shell/AppShell.svelte';
  import { forgetRoom } from '../../base/util/recentRooms.ts';
  import OwnServer from './OwnServer.svelte';
  import { showRoleIcon } from './roleIcon.ts';
  import { listNeededGuests } from './roomHealth.ts';
  import RoomNotice from './RoomNotice.svelte';
  import RoomPlaceholder from './RoomPlaceholder.svelte';
  import { RoomState } from './roomState.svelte.ts';
  import { viewsLoader } from './viewsLoader.svelte.ts';

  const { server, signallingUrl, isFirstVisit, isNewRoom }: JoinedRoom = $props();

  // The page's server never changes.
  // svelte-ignore state_referenced_locally
  const room = new RoomState(server, signallingUrl !== null);

  const { views, hasFailed: hasLoadFailed } = $derived(viewsLoader);

  const role = $derived(room.ownRole);
  const hints = $derived(views === null ? null : new views.Hints(server));
  const menuItems: readonly MenuItem[] = $derived(
    views === null || hints === null
      ? []
      : [hints.menuItem, views.quizMenuItem, views.autoplayMenuItem, 'separator'],
  );
  const isDataDeleted = $derived(
    room.health.kind === 'stopped' &&
      room.health.deletedData === 'lost' &&
      room.present.ownHalt === null,
  );

  $effect(() => showRoleIcon(server.sid, role));
  $effect(() => {
    if (isDataDeleted) forgetRoom(server.shareUrl);
  });

  onMount(() => {
    // Frames take voting seats.
    if (server.right !== 'watch') room.frames.restore();
    viewsLoader.load();
    return room.listen();
  });
</script>

<svelte:head>
  <title>{room.title} · Tabkeeper</title>
</svelte:head>

{#snippet notice()}<RoomNotice {room} {signallingUrl} {isFirstVisit} />{/snippet}

<AppShell page="room" heading="Room" keepsOpen fillsWindow {menuItems}>
  {#snippet status()}<OwnServer
      present={room.present}
      status={room.status}
      {role}
      isPastShown={room.isPastShown}
    />{/snippet}
  {#snippet actions()}
    <!-- The free seats are the primary action without a quorum, and the guide's button while it shows. -->
    <button
      class={{ primary: room.message === null && !room.isPastShown && hints?.current === null }}
      onclick={() => (room.isInviting = true)}
      data-testid="share"
    >
      Invite
    </button>
  {/snippet}
  {#if views !== null && hints !== null}
    <views.RoomWorkspace {room} {hints} {isFirstVisit} {isNewRoom} {notice} />
  {:else}
    <RoomPlaceholder
      message={room.message ?? { title: `This tab is server ${server.sid}.` }}
      health={room.health.kind}
      voterCount={server.voterCount}
      members={room.present.members}
    >
      {@render notice()}
      {#if hasLoadFailed}<LoadError />{/if}
    </RoomPlaceholder>
  {/if}
</AppShell>
{#if room.isInviting && views !== null}
  <views.InviteDialog
    {server}
    isRoomServerAway={room.roomServerProblem !== null}
    neededGuests={listNeededGuests(room.members)}
    hasPolls={room.hasPolls || room.isInvitingAudience}
    onstartpolls={server.right === 'watch' ? null : () => (room.isInvitingAudience = true)}
    role={room.isInvitingPhones ? 'audience' : null}
    onclose={() => (room.isInviting = room.isInvitingPhones = false)}
  />
{/if}

<style>
  /* A swipe to go back, or a pull to reload, would stop this tab's server. */
  :global(html),
  :global(body) {
    overscroll-behavior: none;
  }
</style>
